/** The evidence of which cluster a snapshot belongs to. */
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SnapshotInfo } from '#contract/snapshots/info.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';

/**
 * Returns the cluster whose backup record names the file, or else the connections with the snapshot's ID. A different ID
 * proves nothing, because a snapshot reveals its cluster's ID only until the members change.
 */
export function originsOf(
  snapshot: SnapshotInfo,
  all: readonly ClusterSummary[],
): ClusterSummary[] {
  const recorded = all.filter((cluster) => storageIdOf(cluster) === snapshot.backupOf);
  if (recorded.length > 0) return recorded;
  return all.filter((one) => can(one, 'write') && one.etcdClusterId === snapshot.likelyClusterId);
}

/** Returns the cluster for which the user opened the snapshot, or else its origin if only one cluster can be that. */
export function ownerOf(
  snapshot: SnapshotInfo,
  all: readonly ClusterSummary[],
): ClusterSummary | undefined {
  const chosen = all.find((cluster) => storageIdOf(cluster) === snapshot.openedFrom);
  const [origin, ...others] = originsOf(snapshot, all);
  return chosen ?? (others.length === 0 ? origin : undefined);
}
