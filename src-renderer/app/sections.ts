import type { IconName } from '#components/icons.ts';
import { type Capability, can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { VIEWS, type ViewName } from '#stores/router.svelte.ts';

export const SECTION_ICONS: Readonly<Record<ViewName, IconName>> = {
  overview: 'overview',
  keys: 'key',
  history: 'history',
  diff: 'diff',
  watch: 'activity',
  clients: 'swap',
  kubernetes: 'cube',
  leases: 'clock',
  storage: 'database',
  raft: 'server',
  database: 'server',
  users: 'user',
  logs: 'log',
  notes: 'book',
};

const REQUIRES: Readonly<Partial<Record<ViewName, Capability>>> = {
  overview: 'overview',
  history: 'history',
  watch: 'watch',
  clients: 'clients',
  kubernetes: 'kubernetes',
  leases: 'leases',
  storage: 'usage',
  raft: 'raft',
  database: 'database',
  users: 'users',
  logs: 'processes',
};

/** Returns the views that a cluster supports, in navigation order. */
export function sectionsOf(cluster: ClusterSummary | null): ViewName[] {
  if (cluster === null) return ['notes'];
  return VIEWS.filter((view) => REQUIRES[view] === undefined || can(cluster, REQUIRES[view]));
}

/** Returns the views that have a digit shortcut, in its order. Newer views have none, so that the digits stay put. */
export function numberedSections(cluster: ClusterSummary | null): ViewName[] {
  const isNumbered = (view: string) => !['history', 'diff', 'kubernetes', 'clients'].includes(view);
  return sectionsOf(cluster).filter(isNumbered).slice(0, 9);
}

/** Returns the requested view, or the closest view that this cluster supports. */
export function viewOf(cluster: ClusterSummary | null, wanted: ViewName): ViewName {
  if (cluster === null || sectionsOf(cluster).includes(wanted)) return wanted;
  if (wanted === 'history') return 'diff';
  if (!can(cluster, 'overview')) return 'keys';
  if (wanted === 'raft') return can(cluster, 'database') ? 'database' : 'overview';
  if (wanted !== 'database') return 'overview';
  // Until its nodes have responded, the cluster may still turn out to use a database.
  return cluster.isMemberListKnown ? 'raft' : wanted;
}
