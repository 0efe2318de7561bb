/** What works while a cluster serves no requests, and what keeps this app from diagnosing it. */

import { asSentence, localize } from '#api/errors.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { joinSentences } from '#lib/format.ts';
import { recoveryAction } from './node-state.ts';
import { isAlive, type OverviewLookup, refusalOf, upNodes } from './overview-model.ts';

export interface OperationStatus {
  name: string;
  works: boolean;
  text: string;
}

export interface ConnectionHelp {
  title: string;
  text: string;
  /** The nodes that its button starts. */
  start: readonly string[];
  /** Whether it links to the logs. */
  logs: boolean;
}

/** Returns whether the cluster as a whole has lost its quorum or its database. A slow cluster has not. */
export function isOutOfService({ diagnosis }: ClusterOverview): boolean {
  return diagnosis.findings.some(
    ({ id, member }) => member === null && (id === 'no-quorum' || id === 'no-database'),
  );
}

/** Lists which operations still work without quorum (per etcd's API guarantees) or without the SQL database. */
export function operationStatuses(overview: ClusterOverview, w: OverviewLookup): OperationStatus[] {
  if (can(overview.cluster, 'database')) {
    return [
      { name: w('wkReads'), works: false, text: w('wkWait') },
      { name: w('wkWrites'), works: false, text: w('wkWait') },
      { name: w('wkWatches'), works: false, text: w('wkWatchesWait') },
      { name: w('wkLeases'), works: false, text: w('wkLeasesWait') },
    ];
  }
  const up = upNodes(overview).map((node) => node.name);
  const { user, needsLogin, certificates } = overview.cluster;
  const hasLogin = user !== undefined || needsLogin === true || certificates !== undefined;
  const readable = w(hasLogin ? 'wkSerializableLogin' : 'wkSerializableYes', {
    nodes: up.join(', '),
  });
  return [
    {
      name: w('wkSerializable'),
      works: up.length > 0,
      text: up.length > 0 ? readable : w('wkSerializableNo'),
    },
    { name: w('wkLinearizable'), works: false, text: w('wkLinearizableNo') },
    { name: w('wkWrites'), works: false, text: w('wkWritesNo') },
    { name: w('wkWatches'), works: false, text: w('wkWatchesNo') },
    { name: w('wkLeases'), works: false, text: w('wkLeasesNo') },
  ];
}

/** Returns the nodes that are not running, with cleanly stopped nodes before crashed ones. */
export function startOrder(overview: ClusterOverview): NodeView[] {
  const rank = (node: NodeView) => (node.process?.state === 'stopped' ? 0 : 1);
  return overview.nodes
    .filter((node) => node.process !== null && !isAlive(node))
    .sort((a, b) => rank(a) - rank(b));
}

function help(title: string, text: string): ConnectionHelp {
  return { title, text, start: [], logs: false };
}

/** Returns what the user must do in this app before the cluster can be diagnosed, or null. The plan covers the rest. */
export function connectionHelp(
  cluster: ClusterSummary,
  overview: ClusterOverview,
  w: OverviewLookup,
): ConnectionHelp | null {
  if (cluster.health !== 'unreachable' && !isOutOfService(overview)) return null;
  if (refusalOf(overview) !== null) return help(w('stepUser'), w('stepUserText'));
  if (cluster.health === 'noDatabase') return null;
  if (cluster.missingKey === 'locked') return help(w('stepUnlock'), w('stepUnlockText'));
  if (cluster.missingKey === 'lost') return help(w('stepPaste'), w('stepPasteText'));
  const isOwnDatabase = can(cluster, 'database') && can(cluster, 'processes');
  const exits = startOrder(overview).map(({ process }) => process?.lastExit ?? '');
  if (isOwnDatabase && exits.some((exit) => /password/.test(exit))) {
    return help(w('stepPassword'), w('stepPasswordText'));
  }
  // A lesser finding does not explain why a remote cluster is unreachable.
  const isExplained = overview.diagnosis.findings.some((finding) =>
    can(cluster, 'processes') ? isProblem(finding) : finding.severity === 'critical',
  );
  if (isExplained) return null;
  if (overview.nodes.some(({ isDefragmenting }) => isDefragmenting)) {
    return help(w('stepDefragment'), w('stepDefragmentText'));
  }
  if (isOwnDatabase) return startHelp(overview, w);
  if (can(cluster, 'processes') || cluster.health !== 'unreachable') return null;
  const errors = overview.nodes.flatMap(({ error }) => (error === null ? [] : [asSentence(error)]));
  return help(w('stepNetwork'), joinSentences(...new Set(errors), w('stepNetworkText')));
}

/** Stateless nodes need no quorum: each serves requests as soon as it connects to the database. */
function startHelp(overview: ClusterOverview, w: OverviewLookup): ConnectionHelp | null {
  const order = startOrder(overview).filter((node) => recoveryAction(node) === 'start');
  if (order.length === 0) return null;
  const ended = order.find(({ process }) => process?.lastExit != null);
  const why = ended && { node: ended.name, exit: localize(ended.process?.lastExit ?? '') };
  const start = order.map(({ name }) => name);
  const text = why === undefined ? w('stepStartDatabase') : w('stepStartCrashed', why);
  return {
    title: w('stepStart', { nodes: start.join(', ') }),
    text,
    start,
    logs: why !== undefined,
  };
}
