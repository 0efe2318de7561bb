import type { ClusterSummary } from '#contract/clusters/summary.ts';

/**
 * Returns the id under which the browser stores a cluster's data. Name a Web Storage entry `raftdeck.NAME.ID`, so that
 * it is deleted with the cluster.
 */
export function storageIdOf({ id, storageId }: Pick<ClusterSummary, 'id' | 'storageId'>): string {
  return storageId ?? id;
}
