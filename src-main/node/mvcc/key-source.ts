import type { RangeRequest } from '#proto/etcd/rpc.ts';
import type { StateView } from '../storage/types.ts';
import { keyRangeOf } from './key-range.ts';
import type { KvState } from './kv-state.ts';
import type { MvccRange } from './types.ts';

/** What a read needs: either the live KvState, or a view of it that later writes and compactions do not change. */
export interface KeySource {
  readonly store: Pick<StateView, 'get' | 'peek' | 'range'>;
  readonly head: number;
  readonly compactRevision: number;
  /** `count` returns the number of current keys, or undefined if the read must count them itself. */
  readonly counts: { count(range: MvccRange): number | undefined };
}

/** The part of a KeySource that is in memory. It belongs to a view that is opened in the same event-loop tick. */
export type FrozenKeys = Omit<KeySource, 'store'>;

/** Captures the current state for these reads. */
export function freezeKeys(kv: KvState, reads: readonly RangeRequest[]): FrozenKeys {
  const known = new Map<string, number>();
  kv.meter.ifShort(() => {
    for (const { key, rangeEnd } of reads) {
      const range = keyRangeOf(key, rangeEnd);
      known.set(nameOf(range), kv.counts.count(range));
    }
  });
  const { head, compactRevision } = kv;
  return { head, compactRevision, counts: { count: (range) => known.get(nameOf(range)) } };
}

function nameOf({ key, end }: MvccRange): string {
  return [key, end].map((bytes) => bytes && Buffer.from(bytes).toString('hex')).join();
}
