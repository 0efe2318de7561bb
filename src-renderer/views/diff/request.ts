/** Reads what to compare from the route. */
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { DIFF_KINDS, type DiffKind } from '#contract/diff/kinds.ts';
import type { ViewParams } from '#lib/view.ts';

/** A side as the user types it. An empty revision is the current one. */
export interface SideForm {
  clusterId: string;
  prefix: string;
  revision: string;
}

export interface DiffRequest {
  left: SideForm;
  right: SideForm;
  /** Each prefix is a full key. */
  isKey: boolean;
  /** A selection of keys on the left side, see lib/scope-param.ts. Empty for all keys. */
  within: string;
  only: DiffKind | 'all';
  /** False while the user has not chosen the second side, or both sides are the same. */
  isReady: boolean;
  /** The user has chosen the same side twice. */
  isSame: boolean;
}

export function requestOf(
  params: ViewParams,
  cluster: ClusterSummary,
  clusters: readonly ClusterSummary[],
): DiffRequest {
  const isFrozen = !can(cluster, 'watch');
  const { from = cluster.id, key, rev = '' } = params;
  const prefix = key ?? params.prefix ?? '';
  const left = { clusterId: from, prefix, revision: rev };
  const only = [...DIFF_KINDS, 'all' as const].find((kind) => kind === params.only);
  const extent = { isKey: key !== undefined, within: params.within ?? '' };
  // A past revision is compared with the present of its own cluster, unless it is to be copied or restored elsewhere.
  const isPast = rev !== '' && !isFrozen && params.copy === undefined;
  const offered = isPast ? from : counterpartOf(cluster, clusters).id;
  const { to = offered, toPrefix = prefix, toRev = '' } = params;
  const right = { clusterId: to, prefix: toPrefix, revision: toRev };
  const isDistinct = from !== to || prefix !== toPrefix || rev !== toRev;
  const isChosen = isFrozen || params.to !== undefined || params.copy !== undefined;
  const isRecovery =
    can(cluster, 'snapshot') && from === cluster.id && key === undefined && !params.copy;
  const shown = only ?? (isRecovery ? 'left' : 'all');
  const isSame = !isDistinct && params.to !== undefined;
  return { ...extent, left, right, only: shown, isReady: isDistinct && isChosen, isSame };
}

export function paramsOf(left: SideForm, right: SideForm, isKey: boolean): ViewParams {
  return {
    mode: 'compare',
    from: left.clusterId,
    [isKey ? 'key' : 'prefix']: left.prefix,
    rev: left.revision,
    to: right.clusterId,
    toPrefix: right.prefix,
    toRev: right.revision,
  };
}

/**
 * Returns the live cluster to offer first, preferably a running one. The same store ranks higher for a snapshot, and
 * lower for a live cluster, where it is usually a second connection. If no other one runs, a live cluster offers itself.
 */
function counterpartOf(cluster: ClusterSummary, all: readonly ClusterSummary[]): ClusterSummary {
  const sameStore = can(cluster, 'write') ? -2 : 2;
  const ownId = cluster.snapshot?.likelyClusterId ?? cluster.etcdClusterId;
  const rank = (other: ClusterSummary) =>
    (isRunning(other) ? 4 : 0) +
    (other.etcdClusterId !== undefined && other.etcdClusterId === ownId ? sameStore : 0) +
    (other.readOnly ? 0 : 1);
  const live = all.filter((other) => other.id !== cluster.id && can(other, 'write'));
  const offered = can(cluster, 'write') ? live.filter(isRunning) : live;
  return offered.toSorted((a, b) => rank(b) - rank(a))[0] ?? cluster;
}

function isRunning({ health }: ClusterSummary): boolean {
  return health !== 'stopped' && health !== 'unreachable';
}

/** Accepts digits with thousands separators, as the UI shows revisions. Returns null for other text. */
export function revisionText(typed: string): string | null {
  const digits = typed.replace(/[,\s]/g, '');
  return /^\d{0,15}$/.test(digits) ? digits : null;
}
