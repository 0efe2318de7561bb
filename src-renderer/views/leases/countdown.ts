import type { LeaseTime } from '#contract/leases/lease-time.ts';

/** Below this remaining time a lease counts as expiring, and its meter turns red. */
export const EXPIRING_MS = 5_000;
/**
 * How long a reading of an expiring lease is trusted. Expiring leases are polled every second unless there are too
 * many, in which case they may have been renewed since the last poll.
 */
export const RECENT_MS = 3_000;
/** A lease that had more time left at its last reading may have been renewed since. */
export const NEAR_END_MS = EXPIRING_MS + 1_500;
/** Servers report whole seconds, so a reading is accurate to one second. */
const READING_ERROR_MS = 1_000;

/**
 * Returns the expiry time of a lease on the local clock. Readings are in whole seconds and following each one would
 * make the countdown stutter, so the previous estimate is kept unless a reading contradicts it.
 */
export function estimateEnd(
  previousEndMs: number | null,
  ttlSeconds: number,
  nowMs: number,
): number {
  const readEndMs = nowMs + ttlSeconds * 1_000;
  if (previousEndMs === null) return readEndMs;
  return Math.abs(previousEndMs - readEndMs) <= READING_ERROR_MS ? previousEndMs : readEndMs;
}

/** Returns the time left in seconds, which is negative for an overdue lease. */
export function signedSeconds({ ttl, overdueSeconds = 0 }: LeaseTime): number {
  return ttl - overdueSeconds;
}

/** Returns the whole seconds since the expiry of a lease that the server has reported as overdue. */
export function secondsOverdue(endMs: number, nowMs: number): number {
  return Math.max(1, Math.floor((nowMs - endMs) / 1_000));
}

/** Returns the remaining time, which is never negative. */
export function remainingMs(endMs: number, nowMs: number): number {
  return Math.max(0, endMs - nowMs);
}

/** Returns the remaining fraction of the granted TTL, from 0 to 1. */
export function remainingShare(leftMs: number, grantedTtlSeconds: number): number {
  if (grantedTtlSeconds <= 0) return 0;
  return Math.min(1, Math.max(0, leftMs / (grantedTtlSeconds * 1_000)));
}

/** Rounds up to whole seconds, as a countdown does: 4.2 s is shown as 5. */
export function wholeSeconds(leftMs: number): number {
  return Math.ceil(leftMs / 1_000);
}
