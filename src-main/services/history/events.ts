/** Reads the changes in a span of revisions, by replaying the server's history to a watch. */
import { equalBytes, type KeyRange, startsWith } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { HistoryFilter, KeyChange, RevisionSpan } from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type ReplayEnd, type ReplayPlan, replay } from '../keys/revisions/replay.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import type { KeyRanges, RangeSource } from './listed-ranges.ts';
import type { ListCache } from './net/list-cache.ts';
import type { RecentGrowth } from './recent-growth.ts';

const REPLAY_TIMEOUT_MS = 30_000;
/** etcd reads its history once for all watches that are behind, so the ranges are replayed together. */
const CONCURRENT_RANGES = 32;

export interface HistorySource extends RangeSource {
  etcd: EtcdConnection;
  values: Pick<ValueDecoder, 'decode' | 'decrypt'>;
  times: { clock: Clock };
  growth: RecentGrowth;
  lists: ListCache;
}

interface ChangeQuery
  extends RevisionSpan,
    Pick<ReplayPlan, 'policy' | 'accepts' | 'meter' | 'receivesPuts'> {
  filter: HistoryFilter;
  ranges: KeyRanges;
}

interface ChangeCollector {
  /** Receives the changes of each range oldest first. The key and the value are views into an entire response. */
  add(change: KeyChange, kv: KeyValue): void;
}

type ReplaySource = Pick<HistorySource, 'etcd' | 'times'>;

/** Returns the least complete end among the ranges. Throws like `replay`. */
export async function replayChanges(
  source: ReplaySource,
  { ranges, ...query }: ChangeQuery,
  collector: ChangeCollector,
  signal: AbortSignal,
): Promise<ReplayEnd> {
  const failed = new AbortController();
  const shared = AbortSignal.any([signal, failed.signal]);
  const ends = await mapInParallel(ranges, CONCURRENT_RANGES, (range) =>
    replayRange(source, range, query, collector, shared),
  ).finally(() => failed.abort());
  const endOf = (wanted: ReplayEnd['kind']) => ends.find(({ kind }) => kind === wanted);
  return endOf('compacted') ?? endOf('late') ?? endOf('quiet') ?? { kind: 'done' };
}

function replayRange(
  { etcd, times: { clock } }: ReplaySource,
  { key, end: rangeEnd }: KeyRange,
  { filter, after, upTo, ...rules }: Omit<ChangeQuery, 'ranges'>,
  collector: ChangeCollector,
  signal: AbortSignal,
): Promise<ReplayEnd> {
  return replay(etcd, {
    ...rules,
    range: filter.isKey ? { key } : { key, rangeEnd },
    from: after + 1,
    last: upTo,
    only: filter.onlyDeletions ? 'delete' : undefined,
    timeoutMs: REPLAY_TIMEOUT_MS,
    timeoutHint: historyMessage('timeoutHint'),
    clock,
    signal,
    onEvent: (kv, isDeletion) => {
      const { key, createRevision, modRevision: revision } = kv;
      const putKind = createRevision === revision ? 'created' : 'changed';
      collector.add({ key, kind: isDeletion ? 'deleted' : putKind, revision }, kv);
    },
  });
}

export function passes({ key, kind }: KeyChange, filter: HistoryFilter): boolean {
  if (filter.onlyDeletions && kind !== 'deleted') return false;
  return filter.isKey ? equalBytes(key, filter.prefix) : startsWith(key, filter.prefix);
}
