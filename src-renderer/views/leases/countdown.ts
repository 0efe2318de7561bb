import type { LeaseTime } from '#contract/leases/lease-time.ts';
import { formatTtl, type Language } from '#lib/format.ts';

/** Below this remaining time a lease that is not renewing counts as expiring. */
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

/** Returns the remaining time, which is never negative. */
export function remainingMs(endMs: number, nowMs: number): number {
  return Math.max(0, endMs - nowMs);
}

/** Returns the remaining fraction of the granted TTL, from 0 to 1. */
export function remainingShare(leftMs: number, grantedTtlSeconds: number): number {
  if (grantedTtlSeconds <= 0) return 0;
  return Math.min(1, Math.max(0, leftMs / (grantedTtlSeconds * 1_000)));
}

/** Formats the time left. It rounds up as a countdown does, so 4.2 s is shown as 5 s. */
export function formatLeft(leftMs: number | null, language: Language): string {
  if (leftMs === null) return '–';
  return (leftMs < 0 ? '−' : '') + formatTtl(Math.ceil(Math.abs(leftMs) / 1_000), language);
}
