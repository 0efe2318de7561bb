/** Lists keys page by page, without their values. */
import { compareBytes, prefixEnd, successor } from '#base/bytes.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { KeyPage, KeyRow } from '#contract/keys/rows.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { rowsPerChunk } from './key-chunks.ts';
import { type LeaseReader, withLeases } from './key-leases.ts';
import { seekOffset } from './key-seek.ts';
import { FIRST_KEY, toRow } from './keys.ts';
import { PageEnds } from './page-ends.ts';
import { NO_END, RangeCursor, ROW_REACH_BYTES } from './range-cursor.ts';

/** Row limit of a page's first request. Later limits depend on the length of the returned keys. */
const FIRST_CHUNK_ROWS = 1_000;

export async function listKeys(
  etcd: Pick<EtcdConnection, 'range' | 'txn'> & LeaseReader<CallOptions>,
  input: CallParsed<'keys.list'>,
  options: CallOptions,
  ends: PageEnds = new PageEnds(),
): Promise<KeyPage> {
  const { skip, limit } = input;
  // `withLeases` needs the server's version, which is requested now so that it arrives with the first rows.
  if (!input.mayOmitLeases) etcd.mayBe?.('keysOnlyWithoutLease').catch(() => {});
  const { key: first, end } = listedRange(input);
  const key = input.after === undefined ? first : successor(input.after);
  const revision = input.revision ?? 0;
  const position =
    skip === 0 ? { key, left: 0 } : await seekOffset(etcd, { key, end, revision }, skip, options);
  const isFirst = input.after === undefined && skip === 0;
  const firstUntil = isFirst && input.mayCountLater ? endWithin(ends.after(key), end) : undefined;
  const suffixBytes =
    isFirst && firstUntil === undefined
      ? undefined
      : (ends.suffixBytesAt(position.key) ?? ROW_REACH_BYTES);
  const cursor = new RangeCursor((request) => etcd.range({ ...request, keysOnly: true }, options), {
    key: position.key,
    end,
    revision,
    suffixBytes,
    firstUntil,
  });
  let chunkRows = FIRST_CHUNK_ROWS;
  let { left } = position;
  const rows: KeyRow[] = [];
  while (!cursor.hasEnded && rows.length < limit) {
    const wanted = left + limit - rows.length;
    const kvs = await cursor.read(Math.min(chunkRows, wanted));
    const { revision: at } = cursor;
    const shown = kvs.slice(left);
    const wantedKvs = input.mayOmitLeases
      ? shown
      : await withLeases(etcd, shown, { revision: at }, options);
    for (const kv of wantedKvs) rows.push(toRow(kv, null));
    left = Math.max(0, left - kvs.length);
    if (kvs.length > 0) chunkRows = rowsPerChunk(kvs);
  }
  const next = cursor.hasEnded ? null : (rows.at(-1)?.key ?? null);
  if (isFirst && next !== null) ends.learn(key, successor(next), rows.length);
  if (next !== null) ends.learnContinuation(successor(next), cursor.sharedBytes);
  const count = isFirst && next === null ? rows.length : cursor.count;
  return { rows, count, revision: cursor.revision, next };
}

function endWithin(until: Buffer | undefined, end: Buffer): Buffer | undefined {
  if (until === undefined || end.equals(NO_END)) return until;
  return compareBytes(until, end) < 0 ? until : undefined;
}

/** Converts a prefix or a half-open range to etcd's form. etcd rejects an empty key, so it becomes the smallest key. */
export function listedRange(input: { prefix: Uint8Array; rangeEnd?: Uint8Array | undefined }): {
  key: Buffer;
  end: Buffer;
} {
  const { prefix, rangeEnd } = input;
  const key = prefix.length === 0 ? FIRST_KEY : Buffer.from(prefix);
  if (rangeEnd === undefined) return { key, end: prefixEnd(prefix) };
  return { key, end: Buffer.from(rangeEnd) };
}
