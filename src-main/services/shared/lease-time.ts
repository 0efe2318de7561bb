import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseTime } from '#contract/leases/lease-time.ts';
import { featuresMessage } from '#messages/features.ts';
import type { LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import { failure } from './errors.ts';

/**
 * Returns the time left on a lease, or null if the lease does not exist. A negative TTL alone does not mean that: etcd
 * keeps an expired lease and its keys until it can commit the revocation, which an alarm or a backlog delays. Only a
 * missing lease has no granted TTL.
 */
export function leaseTimeOf({
  TTL,
  grantedTTL,
}: Pick<LeaseTimeToLiveResponse, 'TTL' | 'grantedTTL'>): LeaseTime | null {
  if (TTL > 0) return { ttl: TTL, grantedTtl: grantedTTL };
  if (grantedTTL === 0) return null;
  return { ttl: 0, grantedTtl: grantedTTL, ...(TTL < 0 && { overdueSeconds: -TTL }) };
}

/** Throws if the lease is overdue, because it can be neither renewed nor relied on for new keys. */
export function rejectOverdue(id: string, time: LeaseTime | null): void {
  if (time?.overdueSeconds === undefined) return;
  const values = { id: formatLeaseId(id), seconds: time.overdueSeconds };
  throw failure(
    'FailedPrecondition',
    featuresMessage('leaseOverdue', values),
    featuresMessage('leaseOverdueHint'),
  );
}

/** Returns the time left on an existing lease, given when it expires on the same clock as `nowMs`. */
export function leaseTimeAt(reading: LeaseReading, nowMs: number): LeaseTime {
  const { expiresAtMs, grantedTtl, isOverdue } = reading;
  const seconds = (expiresAtMs - nowMs) / 1_000;
  if (isOverdue) return { ttl: 0, grantedTtl, overdueSeconds: Math.max(1, -seconds) };
  return { ttl: Math.max(0, seconds), grantedTtl };
}

/** Dates a response, so that `leaseTimeAt` can count down from it. */
export function leaseReadingOf(response: LeaseTimeToLiveResponse, nowMs: number): LeaseReading {
  return {
    expiresAtMs: nowMs + response.TTL * 1_000,
    grantedTtl: response.grantedTTL,
    isOverdue: leaseTimeOf(response)?.overdueSeconds !== undefined,
  };
}

export interface LeaseReading {
  expiresAtMs: number;
  grantedTtl: number;
  /** The server reported the lease as overdue. A local countdown cannot show that, because it misses renewals. */
  isOverdue: boolean;
}
