import type { StateStore } from '../storage/types.ts';

/** etcd's default for --quota-backend-bytes. */
export const DEFAULT_QUOTA_BYTES: number = 2 * 1024 * 1024 * 1024;

/** Resolves --quota-backend-bytes: 0 gives the default, and a negative value gives Infinity. */
export function effectiveQuotaBytes(quotaBytes: number): number {
  if (quotaBytes === 0) return DEFAULT_QUOTA_BYTES;
  return quotaBytes < 0 ? Number.POSITIVE_INFINITY : quotaBytes;
}

/** Status and the metrics report a disabled quota as a negative number, as etcd does. */
export function reportedQuotaBytes(quotaBytes: number): number {
  return Number.isFinite(quotaBytes) ? quotaBytes : -1;
}

/**
 * Returns true if `extraBytes` more would reach the quota. Only the proposer may call this, because file sizes differ
 * between members. Apply checks the replicated NOSPACE alarm instead.
 */
export function quotaExceeded(store: StateStore, quotaBytes: number, extraBytes: number): boolean {
  return (
    quotaBytes !== Number.POSITIVE_INFINITY && store.size().fileBytes + extraBytes >= quotaBytes
  );
}
