/** Decides which of the registered views a cluster offers. */
import type { ViewGroup } from '#components/view-entry.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { VIEWS, viewEntry } from './view-registry.ts';

/** Returns all views that a cluster supports, in the order of the palette. */
export function sectionsOf(cluster: ClusterSummary | null): string[] {
  if (cluster === null) return ['store-comparison'];
  return VIEWS.filter(({ needs }) => needs === null || can(cluster, needs)).map(({ name }) => name);
}

/** Returns the views of a group of the sidebar that a cluster supports. */
export function groupSections(cluster: ClusterSummary, group: ViewGroup): string[] {
  return sectionsOf(cluster).filter((view) => viewEntry(view).group === group);
}

/** Returns the views that have a digit shortcut: the first nine of the sidebar. */
export function numberedSections(cluster: ClusterSummary | null): string[] {
  return sectionsOf(cluster)
    .filter((view) => viewEntry(view).group !== 'unlisted')
    .slice(0, 9);
}

/** Returns the requested view, or the closest view that this cluster supports. */
export function viewOf(cluster: ClusterSummary | null, wanted: string): string {
  if (cluster === null || sectionsOf(cluster).includes(wanted)) return wanted;
  if (wanted === 'history') return 'compare';
  if (!can(cluster, 'overview')) return 'keys';
  if (wanted === 'raft') return can(cluster, 'database') ? 'database' : 'overview';
  if (wanted !== 'database') return 'overview';
  // Until its nodes have responded, the cluster may still turn out to use a database.
  return cluster.isMemberListKnown ? 'raft' : wanted;
}
