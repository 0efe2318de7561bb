import type { ClusterSummary } from '#contract/clusters/summary.ts';

/** Changes when the same connection leads to other data: a remote cluster was replaced, or a local one was reset. */
export function storeIdOf(cluster: ClusterSummary | null): string | undefined {
  return cluster?.dataId ?? cluster?.etcdClusterId;
}
