import type { IconName } from '#components/icons.ts';
import { type Capability, can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ViewName } from '#stores/router.svelte.ts';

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

/** The groups of the sidebar, in its order. Compare is an action of Keys and History, and `notes` is at the bottom. */
const GROUPS = {
  data: ['overview', 'keys', 'watch', 'leases', 'storage', 'history', 'kubernetes'],
  cluster: ['raft', 'database', 'clients', 'users', 'logs'],
} as const satisfies Record<string, readonly ViewName[]>;

function supported(cluster: ClusterSummary, views: readonly ViewName[]): ViewName[] {
  return views.filter((view) => REQUIRES[view] === undefined || can(cluster, REQUIRES[view]));
}

/** Returns the views of a group of the sidebar that a cluster supports. */
export function groupSections(cluster: ClusterSummary, group: keyof typeof GROUPS): ViewName[] {
  return supported(cluster, GROUPS[group]);
}

/** Returns all views that a cluster supports, in the order of the palette. */
export function sectionsOf(cluster: ClusterSummary | null): ViewName[] {
  if (cluster === null) return ['notes'];
  return supported(cluster, [...GROUPS.data, ...GROUPS.cluster, 'diff', 'notes']);
}

/** Returns the views that have a digit shortcut: the first nine of the sidebar. */
export function numberedSections(cluster: ClusterSummary | null): ViewName[] {
  return sectionsOf(cluster)
    .filter((view) => view !== 'diff')
    .slice(0, 9);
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
