/** Ranks the last writes of a full database, whose writers a watch can no longer see. */
import { type KeyRange, keyOf } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { Span } from '#common/users/spans.ts';
import type { PastTarget } from '#contract/storage/writes.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { FIRST_KEY } from '../../keys/keys.ts';
import { historyBounds } from '../../keys/revisions/history-bounds.ts';
import { KeyListing } from '../../keys/revisions/key-listing.ts';
import { replay } from '../../keys/revisions/replay.ts';
import { CHEAP_REVISIONS } from '../../keys/revisions/replay-cost.ts';
import { inParallel } from '../../shared/parallel.ts';
import { MAX_SAMPLED_BYTES } from './bounded-watch.ts';
import { WriteTally } from './write-tally.ts';

/** With fewer bytes, the newest revisions may be only heartbeats, or leases that have expired since the alarm. */
const MIN_REPLAYED_BYTES = 512 * 1024;
/** The list of keys then shows the writes of this many revisions before the last put. */
const LISTED_REVISIONS = 1_000;
const MAX_READ_KEYS = 1_000;
const CONCURRENT_READS = 32;

interface Search {
  etcd: EtcdConnection;
  clock: Clock;
  ranges: KeyRange[];
  compactedAt: number;
  newest: number;
  signal: AbortSignal;
}

/** Returns the targets with the most bytes first. */
export async function rankLastWrites(
  etcd: EtcdConnection,
  spans: readonly Span[],
  clock: Clock,
  signal: AbortSignal,
): Promise<PastTarget[]> {
  const ranges = spans.map(({ start, end }) => ({
    key: Buffer.from(start),
    end: Buffer.from(end ?? FIRST_KEY),
  }));
  const bounds = await historyBounds(etcd, null, { signal }, ranges[0]?.key);
  const search = { ...bounds, etcd, clock, ranges, signal };
  const replayed = await replayNewest(search);
  const tally = replayed.bytes >= MIN_REPLAYED_BYTES ? replayed : await readLastWritten(search);
  return tally
    .targets(1 / tally.bytes)
    .map(({ bytesPerSecond: share, writesPerSecond: _, ...target }) => ({ ...target, share }));
}

async function replayNewest({
  etcd,
  ranges,
  compactedAt,
  newest,
  ...limits
}: Search): Promise<WriteTally> {
  const tally = new WriteTally();
  await inParallel(ranges, ranges.length, async ({ key, end: rangeEnd }) => {
    await replay(etcd, {
      ...limits,
      range: { key, rangeEnd },
      from: Math.max(compactedAt, newest - CHEAP_REVISIONS) + 1,
      last: newest,
      accepts: ['quiet', 'compacted'],
      policy: { stopsIfCut: true },
      onEvent: (kv, isDeletion) => {
        if (!isDeletion) tally.add(kv);
      },
    });
  });
  return tally;
}

/** Assumes that the recent versions of a key had the size of its last one. */
async function readLastWritten({
  etcd,
  ranges,
  compactedAt,
  newest,
  signal,
}: Search): Promise<WriteTally> {
  const listing = new KeyListing(etcd, ranges, signal);
  const keys = await listing.list({ key: FIRST_KEY, end: FIRST_KEY }, newest);
  keys.sort((a, b) => b.modRevision - a.modRevision);
  const after = (keys[0]?.modRevision ?? 0) - LISTED_REVISIONS;
  const recent = keys.slice(0, MAX_READ_KEYS).filter(({ modRevision }) => modRevision > after);
  const tally = new WriteTally();
  let readBytes = 0;
  await inParallel(recent, CONCURRENT_READS, async (key) => {
    if (readBytes > MAX_SAMPLED_BYTES) return;
    const [
      {
        kvs: [kv],
      },
      earlier,
    ] = await Promise.all([
      etcd.range({ key: keyOf(key.name), revision: newest }, { signal }),
      key.createRevision > after ? undefined : listing.versionAt(key, Math.max(after, compactedAt)),
    ]);
    if (kv === undefined) return;
    readBytes += kv.value.length;
    const writes = Math.max(1, key.version - (earlier?.version ?? 0));
    for (let i = 0; i < writes; i++) tally.add(kv);
  });
  return tally;
}
