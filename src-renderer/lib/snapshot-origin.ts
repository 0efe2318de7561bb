/** The evidence of which cluster a snapshot belongs to. */
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SnapshotInfo } from '#contract/snapshots/info.ts';
import { displayText } from './bytes.ts';
import { storageIdOf } from './workspace/storage-id.ts';

type Evidence = Pick<SnapshotInfo, 'backupOf' | 'likelyClusterId'>;

/**
 * Returns the cluster whose backup record names the file, or else the connections with the snapshot's ID. A different ID
 * proves nothing, because a snapshot reveals its cluster's ID only until the members change.
 */
function originsOf(snapshot: Evidence, all: readonly ClusterSummary[]): ClusterSummary[] {
  const recorded = all.filter((cluster) => storageIdOf(cluster) === snapshot.backupOf);
  if (recorded.length > 0) return recorded;
  return all.filter((one) => can(one, 'write') && one.etcdClusterId === snapshot.likelyClusterId);
}

/** Returns the names of the clusters that the snapshot came from, or null if it may be of `target`. */
export function otherOrigin(
  snapshot: Evidence,
  target: ClusterSummary,
  all: readonly ClusterSummary[],
): string | null {
  const origins = originsOf(snapshot, all);
  if (origins.length === 0 || origins.some(({ id }) => id === target.id)) return null;
  return origins.map(({ name }) => displayText(name)).join(' / ');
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
