/** Derives the compaction revision and the need for consent from a reclaim's plan. */

import type { ReclaimPlan } from '#contract/storage/reclaim.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { WARN_SHARE } from './quota-warning.ts';

/** etcd's default, for a member that does not report its quota. */
const ASSUMED_QUOTA_BYTES = 2 * 1024 ** 3;

/** Returns the revision to compact to, or null if the history is already compacted that far. */
export function reclaimTarget(
  { revision, compactRevision }: Pick<StorageView, 'revision' | 'compactRevision'>,
  keepRevisions: number,
): number | null {
  const target = revision - keepRevisions;
  return target > Math.max(1, compactRevision ?? 0) ? target : null;
}

/** Returns whether a reclaim is refused unless the user accepts that writes stop during a defragmentation. */
export function needsConsent({ skipped, outage }: ReclaimPlan): boolean {
  return skipped.length > 0 && outage !== null;
}

/** Returns whether Kubernetes compacts the store, and a defragmentation alone leaves enough space. */
export function needsOnlyDefragmentation({
  isCompactedByKubernetes,
  isFull,
  members,
}: ReclaimPlan): boolean {
  if (!isCompactedByKubernetes || isFull || members.length === 0) return false;
  return members.every(
    ({ dbSizeInUseBytes, quotaBytes }) =>
      dbSizeInUseBytes < WARN_SHARE * (quotaBytes ?? ASSUMED_QUOTA_BYTES),
  );
}

/** Returns the number of readable revisions, or null if the compact revision is unknown. */
export function readableRevisions({
  revision,
  compactRevision,
}: Pick<StorageView, 'revision' | 'compactRevision'>): number | null {
  return compactRevision === null ? null : revision - Math.max(1, compactRevision) + 1;
}
