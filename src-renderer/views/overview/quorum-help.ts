/** What works while a cluster serves no requests, and the steps that restore its service. */

import { asSentence, localize } from '#api/errors.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { withSymptoms } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { joinSentences } from '#lib/format.ts';
import { recoveryAction } from './node-state.ts';
import { isAlive, isUp, type OverviewLookup, refusalOf, upNodes } from './overview-model.ts';

export interface OperationStatus {
  name: string;
  works: boolean;
  text: string;
}

export interface RecoveryStep {
  title: string;
  text: string;
  /** The nodes that the step's button starts. */
  start: readonly string[];
  /** Whether the step links to the logs. */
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
  return [
    {
      name: w('wkSerializable'),
      works: up.length > 0,
      text:
        up.length > 0 ? w('wkSerializableYes', { nodes: up.join(', ') }) : w('wkSerializableNo'),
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

function startTitle(nodes: readonly NodeView[], w: OverviewLookup): string {
  const paused = names(nodes.filter((node) => recoveryAction(node) === 'resume'));
  const ended = names(nodes.filter((node) => recoveryAction(node) === 'start'));
  if (paused === '') return w('stepStart', { nodes: ended });
  return ended === ''
    ? w('stepResume', { nodes: paused })
    : w('stepBoth', { paused, nodes: ended });
}

function step(title: string, text: string): RecoveryStep {
  return { title, text, start: [], logs: false };
}

/** Returns the steps that restore service, in order. There are none if the advice of the findings is all there is. */
export function recoverySteps(
  cluster: ClusterSummary,
  overview: ClusterOverview,
  w: OverviewLookup,
): RecoveryStep[] {
  if (cluster.health !== 'unreachable' && !isOutOfService(overview)) return [];
  if (refusalOf(overview) !== null) return [step(w('stepUser'), w('stepUserText'))];
  if (cluster.health === 'noDatabase') return [];
  if (overview.nodes.some(({ isDefragmenting }) => isDefragmenting)) {
    return [step(w('stepDefragment'), w('stepDefragmentText'))];
  }
  if (can(cluster, 'database') && can(cluster, 'processes')) return databaseSteps(overview, w);
  return can(cluster, 'processes') ? localSteps(overview, w) : remoteSteps(cluster, overview, w);
}

/** Stateless nodes need no quorum: each serves requests as soon as it connects to the database. */
function databaseSteps(overview: ClusterOverview, w: OverviewLookup): RecoveryStep[] {
  const order = startOrder(overview);
  const exits = order.map(({ process }) => process?.lastExit ?? '');
  if (exits.some((exit) => /password/.test(exit))) {
    return [step(w('stepPassword'), w('stepPasswordText'))];
  }
  const ended = order.find(({ process }) => process?.lastExit != null);
  const why = ended && { node: ended.name, exit: localize(ended.process?.lastExit ?? '') };
  const title = startTitle(order, w);
  const text = why === undefined ? w('stepStartDatabase') : w('stepStartCrashed', why);
  return [{ title, text, start: order.map(({ name }) => name), logs: why !== undefined }];
}

function localSteps(overview: ClusterOverview, w: OverviewLookup): RecoveryStep[] {
  const { quorum, nodes } = overview;
  const alive = nodes.filter((node) => isAlive(node) && !node.isLearner).length;
  const missing = quorum - alive;
  const order = startOrder(overview);
  if (missing <= 0) return [];
  const first = order.slice(0, missing);
  const rest = order.slice(missing);
  const crashed = first.find((node) => node.process?.state === 'crashed');
  const why =
    crashed === undefined
      ? ''
      : ` ${w('stepStartCrashed', { node: crashed.name, exit: localize(crashed.process?.lastExit ?? '?') })}`;
  const steps: RecoveryStep[] = [
    {
      title: startTitle(first, w),
      text: w('stepStartText', { quorum, n: nodes.length }) + why,
      start: first.map((node) => node.name),
      logs: crashed !== undefined,
    },
  ];
  if (rest.length > 0) {
    steps.push({
      title: w('stepRest', { nodes: names(rest) }),
      text: w('stepRestText', { n: rest.length, spare: nodes.length - quorum }),
      start: [],
      logs: false,
    });
  }
  return steps;
}

/** No step assumes that a member's data is lost, because that can only be verified on its host. */
function remoteSteps(
  { health, missingKey }: ClusterSummary,
  { nodes, diagnosis }: ClusterOverview,
  w: OverviewLookup,
): RecoveryStep[] {
  if (missingKey === 'locked') return [step(w('stepUnlock'), w('stepUnlockText'))];
  if (missingKey === 'lost') return [step(w('stepPaste'), w('stepPasteText'))];
  if (health === 'unreachable') {
    const errors = new Set(
      nodes.flatMap(({ error }) => (error === null ? [] : [asSentence(error)])),
    );
    return [step(w('stepNetwork'), joinSentences(...errors, w('stepNetworkText')))];
  }
  const isSlow = withSymptoms(diagnosis.findings).some(
    ({ id }) => id === 'slow-disk' || id === 'member-stalled',
  );
  return isSlow || nodes.every(isUp) ? [] : [step(w('stepBack'), w('stepBackText'))];
}

function names(nodes: readonly NodeView[]): string {
  return nodes.map((node) => node.name).join(', ');
}
