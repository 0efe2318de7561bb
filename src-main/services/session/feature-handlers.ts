// Types and helpers for the handler table that each feature exports from its handlers.ts.
import type { CALLS, CallName } from '#contract/calls.ts';
import type { STREAMS, StreamName } from '#contract/streams.ts';
import type { CallHandlers, StreamHandlers } from './dispatcher.ts';

/** The handlers of all calls and streams that match `Names`, a union of names or a pattern. */
export interface FeatureHandlers<Names extends string> {
  /** Their entries in the contract, so that the schemas of a feature load with its handlers. */
  declared: Pick<typeof CALLS & typeof STREAMS, Extract<CallName | StreamName, Names>>;
  calls: Pick<CallHandlers, Extract<CallName, Names>>;
  streams: Pick<StreamHandlers, Extract<StreamName, Names>>;
}

/** Returns the part of a cluster that a feature needs. Throws NotFound for an unknown cluster. */
export type ClusterLookup<Part> = (input: { clusterId: string }) => Part;

/** Waits for `work` and returns the empty output of a call that has no result. */
export async function done(work: Promise<void>): Promise<Record<string, never>> {
  await work;
  return {};
}
