// The error of a `Call` or `Task`, and the rule that a failed write is either displayed or reported.
import { untrack } from 'svelte';
import type { Toast } from '#lib/toasts.svelte.ts';
import { type ContractCallError, errorText, writeErrorText } from './errors.ts';
import type { WriteAction } from './write-actions.ts';

/** Describes a write for the toast that reports its failure. */
export interface Write {
  action: WriteAction;
  /** Null if the write concerns no existing cluster. */
  clusterId: string | null;
  /** The key, or the name of the lease, user or member. */
  subject?: Uint8Array | string | undefined;
  /** Returns the toast's button. */
  offer?: ((error: ContractCallError) => Toast['action']) | undefined;
}

export interface FailedWrite {
  write: Write;
  error: ContractCallError;
}

let reporter: ((failed: FailedWrite) => void) | null = null;

/** Sets the receiver of the failed writes that nothing displays. Returns a function that removes it. */
export function reportFailedWrites(report: (failed: FailedWrite) => void): () => void {
  reporter = report;
  return () => {
    if (reporter === report) reporter = null;
  };
}

export class Failure {
  #current = $state.raw<{ error: ContractCallError; isWrite: boolean } | null>(null);
  /** The number of mounted elements that display the error. */
  #displays = 0;

  get error(): ContractCallError | null {
    return this.#current?.error ?? null;
  }

  get isOfWrite(): boolean {
    return this.#current?.isWrite === true;
  }

  get text(): string {
    if (this.#current === null) return '';
    const { error, isWrite } = this.#current;
    return isWrite ? writeErrorText(error) : errorText(error);
  }

  /** An attachment for the element that displays the error. */
  readonly shown = (): (() => void) => {
    this.#displays++;
    return () => void this.#displays--;
  };

  /** Sets the error. If it belongs to a write and is not displayed as a result, it is reported and cleared. */
  set(error: ContractCallError, write?: Write): void {
    const current = { error, isWrite: write !== undefined };
    this.#current = current;
    if (write === undefined || reporter === null) return;
    // The caller's continuation and Svelte's rendering are microtasks, so both have finished when the timer fires.
    setTimeout(() => {
      const isCurrent = this.#current === current;
      if (isCurrent && this.#displays > 0) return;
      if (isCurrent) this.clear();
      report({ write, error });
    });
  }

  clear(): void {
    this.#current = null;
  }
}

/** Reports a failed write that no component can display. */
export function report(failed: FailedWrite): void {
  untrack(() => reporter?.(failed));
}
