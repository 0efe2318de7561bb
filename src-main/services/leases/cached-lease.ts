/** What the register knows of one lease, and when that lease needs its next reading. */
import { equalBytes } from '#base/bytes.ts';
import { sharedFolder } from '#common/keys/folders.ts';
import { isLockKey } from '#common/leases/lock-keys.ts';
import type { LeaseState } from '#contract/leases/lease-state.ts';
import { leaseToHex } from '../shared/ids.ts';
import type { LeaseReading } from '../shared/lease-time.ts';

/** A reading newer than this is not repeated. */
export const FRESH_MS = 700;
/**
 * A lease that expires within this time is read in every round, because it is about to be renewed or to expire. This
 * covers the last 5 seconds, which the renderer highlights by its own clock.
 */
export const EXPIRING_MS = 7_000;
/** A lease whose renewal is late is read this often, to notice if its client resumes. */
const LATE_EVERY_MS = 3_000;
/** Only this many keys of a lease are checked for those of a lock. */
const MAX_LOCK_CHECKS = 1_000;

/** A reading that differs only by rounding does not change `expiresAtMs`. */
export interface CachedLease extends LeaseReading {
  keyCount: number | null;
  firstKey: Uint8Array | null;
  /** The key that labels the lease for as long as it stays attached: the oldest, or else the first. */
  steadyKey: Uint8Array | null;
  /** See LeaseRow. */
  folder: Uint8Array | null;
  hasLockKey: boolean;
  state: LeaseState;
  isLate: boolean;
  /** When the lease needs its next reading. */
  dueAtMs: number;
  readAtMs: number;
  keysReadAtMs: number;
  isGone: boolean;
}

export const UNREAD: CachedLease = {
  expiresAtMs: Number.POSITIVE_INFINITY,
  grantedTtl: 0,
  isOverdue: false,
  keyCount: null,
  firstKey: null,
  steadyKey: null,
  folder: null,
  hasLockKey: false,
  state: 'unobserved',
  isLate: false,
  dueAtMs: Number.POSITIVE_INFINITY,
  readAtMs: Number.NEGATIVE_INFINITY,
  keysReadAtMs: Number.NEGATIVE_INFINITY,
  isGone: false,
};

/**
 * Returns when a lease that has just been read needs its next reading. A renewal only postpones the expiry, so a reading
 * before `lateAtMs` could not show that the client has stopped.
 */
export function nextReadingAtMs(lease: CachedLease, lateAtMs: number): number {
  const { isGone, isLate, state, readAtMs, expiresAtMs } = lease;
  if (isGone) return Number.POSITIVE_INFINITY;
  const checkAtMs = isLate || state === 'stopped' ? readAtMs + LATE_EVERY_MS : lateAtMs;
  return Math.max(readAtMs + FRESH_MS, Math.min(checkAtMs, expiresAtMs - EXPIRING_MS));
}

/** Returns a key to label a lease without reading the ages of its keys. The key of a lock is usually short-lived. */
export function firstPlainKey(id: bigint, keys: readonly Uint8Array[]): Uint8Array | null {
  const lease = leaseToHex(id);
  return keys.slice(0, MAX_LOCK_CHECKS).find((key) => !isLockKey(key, lease)) ?? null;
}

export function keyFacts(
  id: bigint,
  keys: readonly Uint8Array[],
  steadyKey: Uint8Array | null,
): Pick<CachedLease, 'keyCount' | 'firstKey' | 'steadyKey' | 'folder' | 'hasLockKey'> {
  const firstKey = keys[0] ?? null;
  const lease = leaseToHex(id);
  return {
    keyCount: keys.length,
    firstKey,
    steadyKey: keys.find((key) => isSameKey(key, steadyKey)) ?? firstKey,
    folder: commonFolderOf(
      keys.length > MAX_LOCK_CHECKS ? keys : keys.filter((key) => !isLockKey(key, lease)),
    ),
    hasLockKey: keys.slice(0, MAX_LOCK_CHECKS).some((key) => isLockKey(key, lease)),
  };
}

/** Returns null for a single key, and for keys that share only the root. */
export function commonFolderOf(keys: readonly Uint8Array[]): Uint8Array | null {
  if (keys.length < 2) return null;
  const folder = keys.reduce(sharedFolder);
  return folder.length > 1 ? folder : null;
}

export function differs(a: CachedLease, b: CachedLease): boolean {
  return (
    a.expiresAtMs !== b.expiresAtMs ||
    a.grantedTtl !== b.grantedTtl ||
    a.keyCount !== b.keyCount ||
    a.isGone !== b.isGone ||
    a.state !== b.state ||
    a.isLate !== b.isLate ||
    a.hasLockKey !== b.hasLockKey ||
    !isSameKey(a.folder, b.folder) ||
    !isSameKey(a.firstKey, b.firstKey) ||
    !isSameKey(a.steadyKey, b.steadyKey)
  );
}

export function isSameKey(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a === null || b === null ? a === b : equalBytes(a, b);
}
