/** The types of the write sample, which shows what is growing. The renderer can load this file. */

/** A sample watches for this long, unless its caller chooses a shorter period. */
export const SAMPLE_MS = 10_000;
/** An older sample no longer describes the present. */
const STALE_MS = 90_000;

/** Sizes count the bytes of keys and values, without the storage engine's overhead. */
export interface WriteRate {
  bytesPerSecond: number;
  /** Puts and deletions. */
  writesPerSecond: number;
}

export interface WriteTarget extends WriteRate {
  /** A complete key, or a prefix. */
  key: Uint8Array;
  /** rest: the keys with this prefix that no other target covers. The prefix may then be empty. */
  kind: 'key' | 'prefix' | 'rest';
  /** The number of different keys that the sample saw, and the one with the most bytes. */
  keys: number;
  topKey: Uint8Array;
  /** The share of the bytes that created keys, from 0 to 1. Compaction does not free those while the keys exist. */
  createdShare: number;
}

/** etcd records no times, so past writes have a share instead of a rate. */
export interface PastTarget extends Omit<WriteTarget, keyof WriteRate> {
  /** Its share of the bytes, from 0 to 1. */
  share: number;
}

/**
 * Why a sample lacks writes.
 * - 'estimated': there were more than it could receive, so the rates are extrapolated from a part.
 * - 'restricted': it covers only keys that the user may read.
 * - 'interrupted': it ended early, because the connection was lost or the computer slept.
 */
export type SampleGap = 'estimated' | 'restricted' | 'interrupted';

export interface WriteSample extends WriteRate {
  /** The end of the period so far, in Unix milliseconds. */
  atMs: number;
  periodMs: number;
  /** The writes that were received, and their bytes. */
  writes: number;
  bytes: number;
  /** The most bytes first. */
  targets: WriteTarget[];
  /** The top target of a recent sample, if it wrote more than all of this one. It may write in bursts, or have stopped. */
  earlier: (WriteTarget & { atMs: number }) | null;
  /** Set during a NOSPACE alarm, which rejects all puts: the targets of the last writes, or null if they are unknown. */
  beforeAlarm?: PastTarget[] | null;
  /** Empty if the sample has every write of its period. */
  gaps: SampleGap[];
  isDone: boolean;
}

export function isStale({ atMs }: WriteSample, nowMs: number): boolean {
  return nowMs - atMs > STALE_MS;
}
