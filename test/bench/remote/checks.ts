/** Checks that a command's result is complete, so that a fast but partial one is never timed. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { EtcdConnection } from '#remote/connection.ts';
import type { Pair } from '../put-pairs.ts';
import { type KeySet, rangeOf } from './data.ts';

const SHA256_BYTES = 32;

/** Throws unless both lists have the same keys or pairs, in the same order. */
export function checkSame<T extends string | Pair>(
  found: readonly T[],
  expected: readonly T[],
): void {
  if (found.length !== expected.length) {
    throw new Error(`the result has ${found.length} entries instead of ${expected.length}`);
  }
  const wrong = expected.findIndex((entry, i) => String(entry) !== String(found[i]));
  if (wrong >= 0) throw new Error(`entry ${wrong + 1} of the result is wrong`);
}

export function parseJsonLines<T>(text: string): T[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line): T => JSON.parse(line));
}

export function parseExport(text: string): Pair[] {
  return parseJsonLines<{ key: string; value: string }>(text).map(({ key, value }) => [key, value]);
}

/** Parses the keys that `etcdctl -w json` prints for a get, or for a deletion with --prev-kv. */
export function parseEtcdctlJson(text: string): Pair[] {
  const response: Partial<Record<'kvs' | 'prev_kvs', { key: string; value: string }[]>> =
    JSON.parse(text);
  const decode = (base64: string) => Buffer.from(base64, 'base64').toString();
  const rows = response.kvs ?? response.prev_kvs ?? [];
  return rows.map(({ key, value }) => [decode(key), decode(value)]);
}

/** Parses the puts that either watch command prints, and sorts them, because the store was filled concurrently. */
export function parseEvents(text: string): Pair[] {
  const events = [...text.matchAll(/^PUT\n(.*)\n(.*)$/gm)];
  return events
    .map(([, key = '', value = '']): Pair => [key, value])
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

export async function readStored(etcd: EtcdConnection, set: KeySet): Promise<Pair[]> {
  const { kvs } = await etcd.range(rangeOf(set));
  return kvs.map(({ key, value }) => [Buffer.from(key).toString(), Buffer.from(value).toString()]);
}

/** Throws unless the snapshot ends with the checksum that etcd sends after the last page. */
export function checkSnapshot(file: string): void {
  const bytes = readFileSync(file);
  const checksum = createHash('sha256').update(bytes.subarray(0, -SHA256_BYTES)).digest();
  if (!checksum.equals(bytes.subarray(-SHA256_BYTES))) throw new Error(`${file} is incomplete`);
}
