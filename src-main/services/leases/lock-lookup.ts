/** Finds the leases of a lock from the start of its name, so that the other leases need not be read. */
import { isLockKey } from '#common/leases/lock-keys.ts';
import { type RangeReader, scanPages } from '../keys/paged-scan.ts';
import { leaseToHex } from '../shared/ids.ts';
import { isDenied } from './lease-reader.ts';

/** The number of keys with the prefix that are checked. */
export const MAX_LOOKED_UP_KEYS = 500;

export interface LockLookup {
  /** The leases of the keys that may belong to a lock. */
  leases: Set<bigint>;
  /** False if the prefix has more keys than were checked, or the user may not read them all. */
  isComplete: boolean;
}

export async function lookUpLocks(etcd: RangeReader, prefix: Uint8Array): Promise<LockLookup> {
  const found = await checkKeys(etcd, prefix);
  if (found.isComplete) return found;
  // The prefix may be a complete name, whose keys sort after those of `NAME-1`, or are all that the user may read.
  const named = await checkKeys(etcd, Buffer.concat([prefix, Buffer.from('/')]));
  return { leases: new Set([...named.leases, ...found.leases]), isComplete: false };
}

async function checkKeys(etcd: RangeReader, prefix: Uint8Array): Promise<LockLookup> {
  const scan = { prefix, keysOnly: true, withLeases: true, revision: 0, mayMix: true };
  const { signal } = new AbortController();
  const leases = new Set<bigint>();
  let left = MAX_LOOKED_UP_KEYS;
  try {
    for await (const { rows, isLast } of scanPages(etcd, { ...scan, limit: left }, signal)) {
      for (const { key, lease } of rows.slice(0, left)) {
        if (isLockKey(key, leaseToHex(lease))) leases.add(lease);
      }
      left -= rows.length;
      if (isLast || left <= 0) return { leases, isComplete: isLast && left >= 0 };
    }
  } catch (error) {
    if (!isDenied(error)) throw error;
  }
  return { leases, isComplete: false };
}
