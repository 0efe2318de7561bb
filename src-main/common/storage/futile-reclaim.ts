/** Decides whether the current values alone fill the database. Storage's banner and the repair plan both follow it. */
import { retainedBytes, type UsageScan } from '#contract/storage/usage.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import { WARN_SHARE } from './quota-warning.ts';
import { readableRevisions } from './reclaim.ts';

/** A database that has changed by more than this fraction of its size since a scan needs a new scan. */
const DRIFT_SHARE = 0.05;

/** Returns whether the scan still describes the database. Only a scan of this visit may be a few writes behind. */
export function isCurrent(scan: UsageScan, view: StorageView, isOwnScan: boolean): boolean {
  if (scan.compactRevision < (view.compactRevision ?? 0)) return false;
  const sizeBytes = Math.max(0, ...view.members.map(({ dbSizeBytes }) => dbSizeBytes));
  const driftBytes = Math.abs(sizeBytes - (scan.file?.totalBytes ?? sizeBytes));
  if (driftBytes > DRIFT_SHARE * sizeBytes) return false;
  if (scan.revision >= view.revision) return true;
  // A deletion does not shrink the file, so only the number of keys reveals it.
  const deleted = scan.totals.keys - (view.keyCount ?? scan.totals.keys);
  return isOwnScan && deleted * scan.maxKeyBytes <= DRIFT_SHARE * sizeBytes;
}

/** Returns a low estimate of the size after a reclaim if that would still be nearly full, and null otherwise. */
export function futileBytes(
  view: StorageView,
  scan: UsageScan | null,
  isOwnScan: boolean,
): number | null {
  const bytes = remainingBytes(
    view,
    scan !== null && isCurrent(scan, view, isOwnScan) ? scan : null,
  );
  return view.quotaBytes !== null && bytes >= WARN_SHARE * view.quotaBytes ? bytes : null;
}

function remainingBytes(view: StorageView, scan: UsageScan | null): number {
  if (readableRevisions(view) === 1 && !view.isInUseStale) {
    const inUse = ({ dbSizeBytes, dbSizeInUseBytes }: StorageMember) =>
      Math.min(dbSizeBytes, dbSizeInUseBytes);
    // All members have the same values, so the smallest size is the closest to them.
    return view.members.length === 0 ? 0 : Math.min(...view.members.map(inUse));
  }
  if (scan?.file == null) return 0;
  const { file, totals } = scan;
  // Overhead grows with both the bytes and the number of versions. The smaller share avoids a false "will not help".
  const currentShare = Math.min(
    totals.currentBytes / (retainedBytes(totals) || 1),
    totals.keys / (totals.versions || 1),
  );
  return file.currentBytes + (file.isStale ? 0 : file.overheadBytes * currentShare);
}
