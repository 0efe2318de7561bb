/** Finds leases without keys, either by scanning all keys or by querying each lease, whichever is cheaper. */

import { setImmediate } from 'node:timers/promises';
import { crosses } from '#base/threshold.ts';
import type { OrphanCheck } from '#contract/leases/leases.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { scanPages } from '../keys/paged-scan.ts';
import { pausable } from '../session/pausable.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { commonFolderOf } from './cached-lease.ts';
import { isDenied } from './lease-reader.ts';
import type { LeaseKeys, LeaseRegister } from './lease-register.ts';

/** Leases queried between two progress reports. */
const PAGE = 256;
/** Leases updated with the scan's result per event-loop tick. */
const UPDATES_PER_TICK = 5_000;
/** This many leases are quick to query individually. */
const FEW_LEASES = 500;
/** Querying one lease costs about as much as reading this many keys. */
const KEYS_PER_LEASE = 30;
const ALL_KEYS = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };

/**
 * Reads the keys of every lease, until it finishes or the stream is closed. `onPage` is called after each update of the
 * register, so that the changed rows can be sent too.
 */
export function checkOrphans(
  etcd: EtcdConnection,
  register: LeaseRegister,
  sink: StreamSink<OrphanCheck>,
  onPage: () => void,
): StreamSource {
  return pausable(sink, async function* (signal) {
    const ids = await register.reloadIds();
    for await (const progress of findOrphans(etcd, register, ids, signal)) {
      onPage();
      yield progress;
    }
  });
}

async function* findOrphans(
  etcd: EtcdConnection,
  register: LeaseRegister,
  ids: readonly bigint[],
  signal: AbortSignal,
): AsyncGenerator<OrphanCheck, undefined> {
  try {
    if (await areKeysQuicker(etcd, ids.length, signal)) {
      yield* scanKeys(etcd, register, ids, signal);
      return;
    }
  } catch (error) {
    // A user who may not read all keys may still list the keys of a lease.
    if (!isDenied(error)) throw error;
  }
  yield* queryEachLease(register, signal);
}

/** Returns whether scanning all keys is cheaper than querying this many leases. */
export async function areKeysQuicker(
  etcd: EtcdConnection,
  leases: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (!crosses('leases: scan instead of queries', leases > FEW_LEASES)) return false;
  const { count } = await etcd.range({ ...ALL_KEYS, countOnly: true }, { signal });
  return count < leases * KEYS_PER_LEASE;
}

/** Scans the keys with a prefix. Yields those of each page that have a lease, and the progress among all keys. */
export async function* leasedKeys(
  etcd: EtcdConnection,
  prefix: Uint8Array,
  signal: AbortSignal,
): AsyncGenerator<{ rows: KeyValue[]; scanned: number; total: number }, undefined> {
  const scan = { prefix, keysOnly: true, withLeases: true, revision: 0, mayMix: true };
  let scanned = 0;
  for await (const { rows, remaining } of scanPages(etcd, scan, signal)) {
    const total = scanned + remaining;
    scanned += rows.length;
    yield { rows: rows.filter(({ lease }) => lease !== 0n), scanned, total };
  }
}

async function* scanKeys(
  etcd: EtcdConnection,
  register: LeaseRegister,
  ids: readonly bigint[],
  signal: AbortSignal,
): AsyncGenerator<OrphanCheck, undefined> {
  const total = ids.length;
  const found = new Map<bigint, LeaseKeys>();
  for await (const { rows, ...keys } of leasedKeys(etcd, new Uint8Array(), signal)) {
    for (const { key, lease } of rows) {
      const known = found.get(lease);
      // Copy the key, because a slice would keep the whole response in memory.
      if (known === undefined) found.set(lease, { keyCount: 1, firstKey: new Uint8Array(key) });
      else {
        known.keyCount += 1;
        known.folder = known.firstKey && commonFolderOf([known.firstKey, key]);
      }
    }
    yield { checked: 0, total, orphans: 0, isDone: false, keys };
  }
  let orphans = 0;
  for (let at = 0; at < total; at += UPDATES_PER_TICK) {
    const some = ids.slice(at, at + UPDATES_PER_TICK);
    orphans += some.filter((id) => !found.has(id)).length;
    register.takeKeys(some, found);
    const checked = at + some.length;
    yield { checked, total, orphans, isDone: checked === total };
    await setImmediate();
  }
}

async function* queryEachLease(
  register: LeaseRegister,
  signal: AbortSignal,
): AsyncGenerator<OrphanCheck, undefined> {
  const ids = register.ids();
  let orphans = 0;
  // Leases that were revoked or have expired since the list was read count neither as checked nor as orphans.
  let gone = 0;
  for (let from = 0; from < ids.length && !signal.aborted; from += PAGE) {
    const page = ids.slice(from, from + PAGE);
    await register.read(page, 'always');
    const left = page.filter((id) => !register.isGone(id));
    gone += page.length - left.length;
    orphans += left.filter((id) => register.keyCount(id) === 0).length;
    const seen = from + page.length;
    const isDone = seen === ids.length;
    yield { checked: seen - gone, total: ids.length - gone, orphans, isDone };
  }
  if (ids.length === 0) yield { checked: 0, total: 0, orphans: 0, isDone: true };
}
