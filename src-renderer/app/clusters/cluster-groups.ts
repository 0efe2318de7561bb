import type { ClusterSummary } from '#contract/clusters/summary.ts';

export interface ClusterGroup {
  /** Null for the sections of ungrouped clusters: local, remote, snapshots and test clusters. */
  name: string | null;
  clusters: readonly ClusterSummary[];
}

/** Temporary clusters come and go while the user works, so the sidebar lists them apart, below the sections. */
export function isTemporary({ kind, throwAway }: ClusterSummary): boolean {
  return kind === 'test' || throwAway;
}

/**
 * Groups the clusters for the sidebar, keeping their order within each group. The named groups precede the ungrouped
 * connections, which may be many and cannot be folded.
 */
export function clusterGroups(list: readonly ClusterSummary[]): ClusterGroup[] {
  const free = list.filter((cluster) => cluster.group === null);
  const names = [...new Set(list.flatMap((cluster) => cluster.group ?? []))];
  names.sort((a, b) => a.localeCompare(b));
  return [
    { name: null, clusters: free.filter((cluster) => cluster.kind === 'local') },
    ...names.map((name) => ({ name, clusters: list.filter((one) => one.group === name) })),
    { name: null, clusters: free.filter((cluster) => cluster.kind === 'remote') },
    { name: null, clusters: free.filter((cluster) => cluster.kind === 'snapshot') },
    { name: null, clusters: free.filter((cluster) => cluster.kind === 'test') },
  ].filter(({ clusters }) => clusters.length > 0);
}

/**
 * Returns the order of all clusters after swapping one with its neighbour in the sidebar, or null if it has no such
 * neighbour.
 */
export function movedOrder(
  list: readonly ClusterSummary[],
  clusterId: string,
  by: 1 | -1,
): string[] | null {
  const ids = list.map((cluster) => cluster.id);
  const isApart = list.some((cluster) => cluster.id === clusterId && isTemporary(cluster));
  const group = clusterGroups(list.filter((cluster) => isTemporary(cluster) === isApart)).find(
    ({ clusters }) => clusters.some((c) => c.id === clusterId),
  );
  const neighbours = group?.clusters.map((cluster) => cluster.id) ?? [];
  const neighbour = neighbours[neighbours.indexOf(clusterId) + by];
  if (neighbour === undefined) return null;
  return ids.map((id) => (id === clusterId ? neighbour : id === neighbour ? clusterId : id));
}
