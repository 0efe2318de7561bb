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
import { rowsPerChunk } from './key-chunks.ts';
import { withLeases } from './key-leases.ts';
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

/** Returns the entries directly below a prefix, in byte order. */
export async function keyLevel(
  etcd: Pick<EtcdConnection, 'range'>,
  input: CallParsed<'keys.level'>,
  options: CallOptions,
  clock: Clock = systemClock,
): Promise<KeyLevel> {
  const { limit } = input;
  const prefix = Buffer.from(input.prefix);
  const separator = Buffer.from(input.separator);
  const { key, end } = listedRange(input);
  const cursor = new RangeCursor((request) => etcd.range({ ...request, keysOnly: true }, options), {
    key: input.from === undefined ? key : Buffer.from(input.from),
    end,
    revision: input.revision ?? 0,
    // The next entry of a level usually differs only in the last byte.
    suffixBytes: input.from === undefined ? undefined : 1,
  });
  const until = clock.nowMs() + PAGE_MS;
  let rows = LEAP_ROWS;
  const entries: KeyLevelEntry[] = [];
  while (!cursor.hasEnded && entries.length < limit) {
    const rowLimit = Math.min(rows, limit - entries.length);
    const kvs = await cursor.read(rowLimit);
    const isOwn = ({ key: name }: KeyValue) => folderOf(name, prefix.length, separator) === null;
    const { revision } = cursor;
    const own = (await withLeases(etcd, kvs.filter(isOwn), { revision }, options)).values();
    const before = entries.length;
    let folder: Buffer | null = null;
    for (const kv of kvs) {
      if (folder !== null && kv.key.subarray(0, folder.length).equals(folder)) continue;
      folder = folderOf(kv.key, prefix.length, separator);
      entries.push(
        folder === null
          ? { kind: 'key', row: toRow(own.next().value ?? kv, null) }
          : { kind: 'folder', prefix: folder, first: kv.key },
      );
    }
    if (folder !== null) cursor.skipTo(prefixEnd(folder));
    const isDense = entries.length - before > rowLimit / 2;
    rows = isDense ? Math.min(MAX_ROWS, rows * 4, rowsPerChunk(kvs)) : LEAP_ROWS;
    if (entries.length > 0 && clock.nowMs() > until) break;
  }
  return { entries, revision: cursor.revision, next: cursor.hasEnded ? null : cursor.key };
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
