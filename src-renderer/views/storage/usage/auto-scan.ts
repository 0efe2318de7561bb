/** Decides when the view scans without a click. */
import { futileBytes, isCurrent } from '#common/storage/futile-reclaim.ts';
import type { UsagePlan, UsageScan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { formatBytes } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { largestBytes } from '../quota.ts';
import type { usageMessages } from './messages.ts';

const MIB = 1024 * 1024;

/** A scan at any of these limits costs etcd at most about half a second of CPU time. */
const AUTO_SCAN_LIMITS = { bytes: 64 * MIB, keys: 100_000, revisions: 20_000 } as const;
/** An automatic scan that takes longer is stopped, because the link or the cluster is slow. */
export const AUTO_SCAN_TIMEOUT_MS = 10_000;
/** The pause between automatic scans for each MiB, which limits them to about 200 KiB per second on average. */
const PAUSE_MS_PER_MIB = 5_000;

export interface LastScan {
  scan: UsageScan | null;
  /** The scan ran during this visit. */
  isOwnScan: boolean;
  /** The user has compacted or defragmented since, and expects to see the effect. */
  isInvalidated: boolean;
}

/** Returns the sentence that states the limits. */
export function autoScanLimits(w: MessageLookup<typeof usageMessages.en>): string {
  const { bytes, keys, revisions } = AUTO_SCAN_LIMITS;
  return w('autoLimit', { size: formatBytes(bytes), keys, revisions });
}

export function isCheap(plan: UsagePlan, view: StorageView): boolean {
  const { bytes, keys, revisions } = AUTO_SCAN_LIMITS;
  if (plan.isHeavy) return false;
  return scannedBytes(plan, view) <= bytes && plan.keys <= keys && plan.revisions <= revisions;
}

export function isScanDue(plan: UsagePlan, view: StorageView, last: LastScan): boolean {
  const { scan, isOwnScan, isInvalidated } = last;
  if (!isCheap(plan, view)) return false;
  if (scan === null || isInvalidated) return true;
  // Any write may refute "will not help", because a smaller value changes neither the file nor the number of keys.
  const mayLag = isOwnScan && futileBytes(view, scan, isOwnScan) === null;
  if (isCurrent(scan, view, mayLag)) return false;
  // The pause pays for the last scan, so a database that has grown since does not wait longer.
  const bytes = Math.min(
    scannedBytes(plan, view),
    scan.file?.totalBytes ?? Number.POSITIVE_INFINITY,
  );
  // During an alarm the user needs current figures, and the database cannot grow.
  const mib = view.alarms.length > 0 ? 1 : Math.max(1, bytes / MIB);
  return view.atMs - scan.atMs >= PAUSE_MS_PER_MIB * mib;
}

function scannedBytes({ maxBytes }: UsagePlan, view: StorageView): number {
  return maxBytes ?? largestBytes(view);
}
