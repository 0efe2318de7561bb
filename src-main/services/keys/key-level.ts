/**
 * Lists one level of the key space as a tree. etcd has no folders, so the listing skips from the end of each folder to
 * the next key. Its cost depends on the number of entries in the level, not on the number of keys below them.
 */

import { prefixEnd } from '#base/bytes.ts';
import { type Clock, systemClock } from '#base/clock.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { KeyLevel, KeyLevelEntry } from '#contract/keys/level.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { type Distance, isDistant } from '../shared/distance.ts';
import { inParallel } from '../shared/parallel.ts';
import { rowsPerChunk } from './key-chunks.ts';
import { type LeaseReader, withLeases } from './key-leases.ts';
import { listedRange } from './key-list.ts';
import { countAll } from './key-seek.ts';
import { toRow } from './keys.ts';
import { RangeCursor } from './range-cursor.ts';

/** Row limit of the first request, and of a request after a skipped folder. */
const LEAP_ROWS = 16;
/** Row limit where most keys belong to the level itself. */
const MAX_ROWS = 1_000;
/** A page is returned early after this time. The UI requests the rest when it scrolls into view. */
const PAGE_MS = 80;
/** About as many names as a link of 20 Mbit/s carries in a millisecond. */
const DISTANT_ROWS_PER_MS = 20;
const MAX_DISTANT_ROWS = 2_000;
const CONCURRENT_LEASE_READS = 32;

type LevelReader = LeaseReader<CallOptions> & Distance;

/** Returns the entries directly below a prefix, in byte order. */
export async function keyLevel(
  etcd: LevelReader,
  input: CallParsed<'keys.level'>,
  options: CallOptions,
  clock: Clock = systemClock,
): Promise<KeyLevel> {
  const { limit } = input;
  const prefix = Buffer.from(input.prefix);
  const separator = Buffer.from(input.separator);
  const { key, end } = listedRange(input);
  // On a distant cluster, reading through small folders is faster than skipping each with a request.
  const isWide = input.mayCount === true && isDistant(etcd);
  const wideRows = Math.min(
    MAX_DISTANT_ROWS,
    Math.round(etcd.roundTripMs ?? 0) * DISTANT_ROWS_PER_MS,
  );
  const cursor = new RangeCursor((request) => etcd.range({ ...request, keysOnly: true }, options), {
    key: input.from === undefined ? key : Buffer.from(input.from),
    end,
    revision: input.revision ?? 0,
    // The next entry of a level usually differs only in the last byte.
    suffixBytes: input.from === undefined || isWide ? undefined : 1,
  });
  const until = clock.nowMs() + PAGE_MS;
  let rows = LEAP_ROWS;
  const entries: KeyLevelEntry[] = [];
  /** The first key that was read but did not fit. */
  let overflow: Buffer | undefined;
  while (!cursor.hasEnded && entries.length < limit) {
    const room = limit - entries.length;
    const rowLimit = isWide ? wideRows : Math.min(rows, room);
    const kvs = await cursor.read(rowLimit);
    const found = firstKeysOfEntries(kvs, prefix.length, separator);
    overflow = found[room]?.kv.key;
    entries.push(...(await toEntries(etcd, found.slice(0, room), cursor.revision, options)));
    const folder = found.at(-1)?.folder ?? null;
    if (folder !== null) cursor.skipTo(prefixEnd(folder));
    const isDense = found.length > rowLimit / 2;
    rows = isDense ? Math.min(MAX_ROWS, rows * 4, rowsPerChunk(kvs)) : LEAP_ROWS;
    if (entries.length > 0 && clock.nowMs() > until) break;
  }
  const { revision, count } = cursor;
  const next = overflow ?? (cursor.hasEnded ? null : cursor.key);
  return { entries, revision, next, ...(isWide && count !== null && { count }) };
}

/** A key of the level itself, or the first key of `folder`. */
interface EntryStart {
  kv: KeyValue;
  folder: Buffer | null;
}

function firstKeysOfEntries(
  kvs: readonly KeyValue[],
  prefixBytes: number,
  separator: Buffer,
): EntryStart[] {
  const found: EntryStart[] = [];
  let folder: Buffer | null = null;
  for (const kv of kvs) {
    if (folder !== null && kv.key.subarray(0, folder.length).equals(folder)) continue;
    folder = folderOf(kv.key, prefixBytes, separator);
    found.push({ kv, folder });
  }
  return found;
}

/** Reads the leases for each run of adjacent keys, so that the server loads no value of the folders between them. */
async function toEntries(
  etcd: LevelReader,
  found: readonly EntryStart[],
  revision: number,
  options: CallOptions,
): Promise<KeyLevelEntry[]> {
  const runs: { kvs: readonly KeyValue[] }[] = [];
  let run: KeyValue[] = [];
  for (const { kv, folder } of found) {
    if (folder !== null) run = [];
    else if (run.push(kv) === 1) runs.push({ kvs: run });
  }
  await inParallel(runs, CONCURRENT_LEASE_READS, async (one) => {
    one.kvs = await withLeases(etcd, one.kvs, { revision }, options);
  });
  const leased = runs.flatMap(({ kvs }) => kvs).values();
  return found.map(({ kv, folder }) =>
    folder === null
      ? { kind: 'key', row: toRow(leased.next().value ?? kv, null) }
      : { kind: 'folder', prefix: folder, first: kv.key },
  );
}

export async function countFolders(
  etcd: Pick<EtcdConnection, 'txn'>,
  { prefixes, revision }: CallParsed<'keys.countFolders'>,
  options: CallOptions,
): Promise<{ counts: number[] }> {
  const folders = prefixes.map((prefix) => {
    const { key, end } = listedRange({ prefix });
    return { from: key, until: end };
  });
  return { counts: await countAll(etcd, folders, revision, options) };
}

/** Returns the subfolder that contains a key, including its separator, or null for a key directly in the level. */
function folderOf(key: Buffer, from: number, separator: Buffer): Buffer | null {
  const at = key.indexOf(separator, from);
  return at < 0 ? null : key.subarray(0, at + separator.length);
}
