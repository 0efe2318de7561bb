/** The keys and leases of `--window`. Each value names its key's number, so that a wrong value is recognised. */
import { hash } from 'node:crypto';
import type { EtcdConnection } from '#remote/connection.ts';
import { putPairs } from '../put-pairs.ts';
import { type KeySet, pairOf, putLeasedKeys } from '../remote/data.ts';

/** Sorts before the other folders, so Keys starts with it. */
const FOLDER = '/services/';
const LEASED_KEYS: KeySet = { prefix: '/sessions/', count: 2_000, valueBytes: 20 };
const SIGNALS: KeySet = { prefix: '/signals/', count: 40, valueBytes: 20 };
/** Up to this many keys, a value has 1.5 kB. In a larger store it has about 200 bytes. */
const MAX_KEYS_WITH_ROUTES = 100_000;
const ROUTES = Array.from({ length: 18 }, (_, i) => ({
  path: `/api/v1/resource-${i}`,
  timeoutMs: 250 * (i + 1),
  retries: i % 4,
  cached: i % 2 === 0,
}));

export function keyOf(i: number): string {
  return pairOf({ prefix: FOLDER, count: i + 1, valueBytes: 0 }, i)[0];
}

/** Returns the text that only this key's value contains. */
export function markOf(i: number): string {
  return `value-${String(i).padStart(6, '0')}`;
}

/** Real values have IDs, which cost the masks more time than words. */
function idsOf(i: number): { commit: string; job: string } {
  return { commit: hash('sha1', `${i}`), job: hash('md5', `${i}`, 'base64url') };
}

export async function fillStore(etcd: EtcdConnection, keys: number): Promise<void> {
  const routes = keys <= MAX_KEYS_WITH_ROUTES ? ROUTES : ROUTES.slice(0, 1);
  await putPairs(etcd, keys, (i) => [
    keyOf(i),
    JSON.stringify({ id: markOf(i), ...idsOf(i), routes }),
  ]);
  await putLeasedKeys(etcd, LEASED_KEYS);
  await putSignals(etcd);
}

/** Writes enough events to fill the list of a watch. */
export function putSignals(etcd: EtcdConnection): Promise<void> {
  return putPairs(etcd, SIGNALS.count, (i) => pairOf(SIGNALS, i));
}
