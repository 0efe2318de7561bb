/**
 * Facts that only the application of a request can know, for the request recorder. They are kept beside the response,
 * because they are part of neither the API nor the replicated state.
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { Compare } from '#proto/etcd/rpc.ts';
import type { MvccRange } from '../mvcc/types.ts';

/** The first false comparison of a transaction. */
export interface FalseComparison {
  /** The position of each nested transaction in the branch that ran, and then the position of the comparison. */
  path: number[];
  compare: Compare;
  /** The key that failed the comparison; undefined if there is none. It has a value only if values were compared. */
  found: KeyValue | undefined;
}

/** By the response of a transaction, and by its call once `passFindings` has run. */
export const falseComparisons = new WeakMap<object, FalseComparison[]>();

/** The deleted keys, by the response of a lease revocation, and by its call once `passRevokedKeys` has run. */
export const revokedKeys = new WeakMap<object, Buffer[]>();

/** A write that was applied, although an injected failure reports an error. */
export interface LostWrite {
  revision: number;
  changes: { type: 'put' | 'delete'; range: MvccRange }[];
}

/** By the error that replaces the response. */
export const lostWrites = new WeakMap<object, LostWrite>();

/** Makes the false comparisons of a response available to the recorder, which sees only the call. */
export function passFindings(response: object, call: object): void {
  const comparisons = falseComparisons.get(response);
  if (comparisons !== undefined) falseComparisons.set(call, comparisons);
}

export function passRevokedKeys(response: object, call: object): void {
  const keys = revokedKeys.get(response);
  if (keys !== undefined) revokedKeys.set(call, keys);
}
