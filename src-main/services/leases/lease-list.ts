/** Reads leases once with all their keys, without observing them. */
import { prefixEnd } from '#base/bytes.ts';
import type { ListedLease } from '#contract/leases/leases.ts';
import type { LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { ItemSize } from '../session/stream.ts';
import { concurrencyFor } from '../shared/distance.ts';
import { leaseToHex } from '../shared/ids.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { mapInParallel } from '../shared/parallel.ts';
import { leasedKeys } from './lease-orphans.ts';
import { ALL_KEYS_TIMEOUT_MS, inOrder, isDenied } from './lease-reader.ts';

const CONCURRENCY = 64;
const PAGE = 2_000;
/** Up to this many keys of a prefix are read without comparing their number with that of the leases. */
const FEW_KEYS = 1_000;

export async function* listLeases(
  etcd: EtcdConnection,
  prefix: Uint8Array,
  signal: AbortSignal,
): AsyncGenerator<ListedLease, undefined> {
  const ids = await (prefix.length > 0 ? idsBelow(etcd, prefix, signal) : allIds(etcd, signal));
  for (let from = 0; from < ids.length; from += PAGE) {
    const page = ids.slice(from, from + PAGE);
    const concurrency = concurrencyFor(etcd, CONCURRENCY);
    const responses = await etcd.leaseBurst(page, concurrency, signal);
    const leases = await mapInParallel([...page.entries()], concurrency, async ([index, id]) => {
      const response = responses[index];
      return response ? listed(id, response, true) : readLease(etcd, id, signal);
    });
    yield* leases.filter((lease) => lease !== null);
  }
}

export function sizeOfLease({ keys }: ListedLease): ItemSize {
  return { count: 1, bytes: (keys ?? []).reduce((sum, { length }) => sum + length, 0) };
}

async function allIds(etcd: EtcdConnection, signal: AbortSignal): Promise<bigint[]> {
  return (await etcd.leases({ signal })).leases.map(({ ID }) => ID);
}

/** Returns the leases of the keys with a prefix, or all leases if they are fewer than those keys or the keys are unreadable. */
async function idsBelow(
  etcd: EtcdConnection,
  prefix: Uint8Array,
  signal: AbortSignal,
): Promise<bigint[]> {
  const range = { key: Buffer.from(prefix), rangeEnd: prefixEnd(prefix), countOnly: true };
  const counted = await etcd.range(range, { signal }).catch(nullIfDenied);
  if (counted === null) return allIds(etcd, signal);
  if (counted.count > FEW_KEYS) {
    const all = await allIds(etcd, signal).catch(nullIfDenied);
    if (all !== null && all.length < counted.count) return all;
  }
  const ids = new Set<bigint>();
  for await (const { rows } of leasedKeys(etcd, prefix, signal)) {
    for (const { lease } of rows) ids.add(lease);
  }
  return [...ids];
}

async function readLease(
  etcd: EtcdConnection,
  id: bigint,
  signal: AbortSignal,
): Promise<ListedLease | null> {
  const withKeys = await readWithKeys(etcd, id, signal).catch(nullIfDenied);
  const response = withKeys ?? (await etcd.leaseTimeToLive(id, false, { signal }));
  return listed(id, response, withKeys !== null);
}

/**
 * Followers forward the query, so every member times out while the leader hangs. The second call follows the election,
 * and also has enough time for a lease with very many keys.
 */
async function readWithKeys(
  etcd: EtcdConnection,
  id: bigint,
  signal: AbortSignal,
): Promise<LeaseTimeToLiveResponse> {
  try {
    return await etcd.leaseTimeToLive(id, true, { signal });
  } catch (error) {
    if (!(error instanceof RemoteError) || error.code !== 'Timeout') throw error;
    return etcd.leaseTimeToLive(id, true, { timeoutMs: ALL_KEYS_TIMEOUT_MS, signal });
  }
}

/** Returns null for a lease that no longer exists. */
function listed(
  id: bigint,
  response: LeaseTimeToLiveResponse,
  hasKeys: boolean,
): ListedLease | null {
  const time = leaseTimeOf(response);
  if (time === null) return null;
  return { id: leaseToHex(id) ?? '0', ...time, keys: hasKeys ? inOrder(response).keys : null };
}

function nullIfDenied(error: unknown): null {
  if (isDenied(error)) return null;
  throw error;
}
