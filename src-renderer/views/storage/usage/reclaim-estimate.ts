/** Estimates what a reclaim would achieve, from the sizes and the last scan. */
import { isCurrent } from '#common/storage/futile-reclaim.ts';
import { readableRevisions } from '#common/storage/reclaim.ts';
import type { UsageScan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { fullest, gauges, largestBytes } from '../quota.ts';

/** The view warns if a scan lacks more than this fraction of the file. */
const UNSCANNED_SHARE = 0.2;

/** What a reclaim would free on the fullest member. Each size is null if it is unknown. */
export interface Reclaimable {
  bytes: number | null;
  /** A part is unknown, or more history has been written since the scan. */
  isLowerBound: boolean;
  historyBytes: number | null;
  freeBytes: number | null;
}

/** Returns the growth since the scan if the scan may therefore lack the largest keys, and null otherwise. */
export function unscannedBytes(scan: UsageScan, view: StorageView): number | null {
  const sizeBytes = largestBytes(view);
  const grownBytes = sizeBytes - (scan.file?.totalBytes ?? sizeBytes);
  return grownBytes > UNSCANNED_SHARE * sizeBytes ? grownBytes : null;
}

export function reclaimableOf(view: StorageView, scan: UsageScan | null): Reclaimable {
  const isUsable = scan !== null && scan.compactRevision === view.compactRevision;
  const hasHistory = readableRevisions(view) !== 1;
  const historyBytes = hasHistory ? (isUsable ? scan.totals.historyBytes : null) : 0;
  const isComplete =
    !hasHistory || (isUsable && scan.prefix.length === 0 && isCurrent(scan, view, true));
  const pages = view.isInUseStale ? null : (fullest(gauges(view))?.freeBytes ?? null);
  const freeBytes = view.store === 'database' ? 0 : pages;
  const isLowerBound = !isComplete || freeBytes === null;
  const bytes = (historyBytes ?? 0) + (freeBytes ?? 0);
  // "At least nothing" would read as zero.
  return {
    bytes: isLowerBound && bytes === 0 ? null : bytes,
    isLowerBound,
    historyBytes,
    freeBytes,
  };
}
