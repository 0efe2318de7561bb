import { CodedError } from '#base/errors.ts';

/** Runs a task in a later event-loop tick, after the work that is already queued. */
export type Schedule = (task: () => void) => void;

/** A scheduled task may run after the node has closed its store. That error can be ignored. */
export function isStoreClosed(error: unknown): boolean {
  return error instanceof CodedError && error.code === 'StateClosed';
}
