import { WARN_SHARE } from '#contract/storage/quota-warning.ts';
import { retainedBytes, type UsageScan } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';

/** A file that has changed by more than this fraction since a scan needs a new scan. */
const DRIFT_SHARE = 0.05;

/** What compacting all history and defragmenting would achieve. */
export interface Outlook {
  historyBytes: number;
  /** A low estimate of the size afterwards. */
  remainingBytes: number;
  /** The database would still be nearly full. */
  isFutile: boolean;
}

/** Returns null if the scan does not describe the database as it is now. */
export function outlookOf(scan: UsageScan, view: StorageView, isOwnScan: boolean): Outlook | null {
  const { file, totals } = scan;
  if (file === null || scan.compactRevision !== (view.compactRevision ?? 0)) return null;
  const sizeBytes = Math.max(0, ...view.members.map(({ dbSizeBytes }) => dbSizeBytes));
  if (Math.abs(sizeBytes - file.totalBytes) > DRIFT_SHARE * sizeBytes) return null;
  if (!isOwnScan && scan.revision < view.revision) return null;
  // Overhead grows with both the bytes and the number of versions. The smaller share avoids a false "will not help".
  const currentShare = Math.min(
    totals.currentBytes / (retainedBytes(totals) || 1),
    totals.keys / (totals.versions || 1),
  );
  const remainingBytes = file.currentBytes + (file.isStale ? 0 : file.overheadBytes * currentShare);
  const isFutile = view.quotaBytes !== null && remainingBytes >= view.quotaBytes * WARN_SHARE;
  return { historyBytes: file.historyBytes, remainingBytes, isFutile };
}
