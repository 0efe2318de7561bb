/** Reads what to compare from the route. */
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { COMPARE_KINDS, type CompareKind } from '#contract/compare/kinds.ts';
import { ownerOf } from '#lib/snapshot-origin.ts';
import type { ViewParams } from '#lib/view.ts';

/** A side as the user types it. An empty revision is the current one, and an empty cluster is still to be chosen. */
export interface SideForm {
  clusterId: string;
  prefix: string;
  revision: string;
}

export interface CompareRequest {
  left: SideForm;
  right: SideForm;
  /** Each prefix is a full key. */
  isKey: boolean;
  /** A selection of keys on the left side, see lib/scope-param.ts. Empty for all keys. */
  within: string;
  only: CompareKind | 'all';
  /** False while the user has not chosen the second side, or both sides are the same. */
  isReady: boolean;
  /** The user has chosen the same side twice. */
  isSame: boolean;
}

export function requestOf(
  params: ViewParams,
  cluster: ClusterSummary,
  clusters: readonly ClusterSummary[],
): CompareRequest {
  const isFrozen = !can(cluster, 'watch');
  const { from = cluster.id, key, rev = '' } = params;
  const prefix = key ?? params.prefix ?? '';
  const left = { clusterId: from, prefix, revision: rev };
  const only = [...COMPARE_KINDS, 'all' as const].find((kind) => kind === params.only);
  const extent = { isKey: key !== undefined, within: params.within ?? '' };
  // A past revision is compared with the present of its own cluster, unless it is to be copied or restored elsewhere.
  const isPast = rev !== '' && !isFrozen && params.copy === undefined;
  const source = clusters.find(({ id }) => id === from) ?? cluster;
  const offered = isPast ? from : counterpartOf(source, clusters);
  const { to = offered, toPrefix = prefix, toRev = '' } = params;
  const right = { clusterId: to, prefix: toPrefix, revision: toRev };
  const isDistinct = from !== to || prefix !== toPrefix || rev !== toRev;
  const isRequested = isFrozen || params.to !== undefined || params.copy !== undefined;
  const isChosen = isRequested && to !== '';
  const isRecovery =
    can(cluster, 'snapshot') && from === cluster.id && key === undefined && !params.copy;
  const shown = only ?? (isRecovery ? 'left' : 'all');
  const isSame = !isDistinct && params.to !== undefined;
  return { ...extent, left, right, only: shown, isReady: isDistinct && isChosen, isSame };
}

export function paramsOf(left: SideForm, right: SideForm, isKey: boolean): ViewParams {
  return {
    from: left.clusterId,
    [isKey ? 'key' : 'prefix']: left.prefix,
    rev: left.revision,
    to: right.clusterId,
    toPrefix: right.prefix,
    toRev: right.revision,
  };
}

/**
 * Returns the id of the cluster that the second side starts with, or '' if the user has to choose. A snapshot needs
 * evidence. Any other source gets the only other cluster, or itself if that does not run or does not exist.
 */
function counterpartOf(source: ClusterSummary, all: readonly ClusterSummary[]): string {
  if (source.snapshot !== undefined) return ownerOf(source.snapshot, all)?.id ?? '';
  const [other, ...more] = all.filter((one) => one.id !== source.id && can(one, 'write'));
  if (more.length > 0) return '';
  return other !== undefined && isRunning(other) ? other.id : source.id;
}

function isRunning({ health }: ClusterSummary): boolean {
  return health !== 'stopped' && health !== 'unreachable';
}

/** Accepts digits with thousands separators, as the UI shows revisions. Returns null for other text. */
export function revisionText(typed: string): string | null {
  const digits = typed.replace(/[,\s]/g, '');
  return /^\d{0,15}$/.test(digits) ? digits : null;
}
