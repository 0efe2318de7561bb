/** Judges a cluster's health for `status`, `clusters status` and `doctor`, and describes it in one sentence. */
import { shownName } from '#common/escapes.ts';
import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterHealth, ClusterSummary } from '#contract/clusters/summary.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { isLockedOut } from '../clusters/cluster-state.ts';
import { isRefusingLearner, lacksLeader } from './member-rows.ts';

interface Health {
  sentence: string;
  /** Null if that is unknown, as when this user may not read the alarms. */
  servesWrites: boolean | null;
  /** Null if no member has reported them. */
  alarms: string[] | null;
}

/** `hasGaps` means that a check was left out, without which the caller does not call a cluster healthy. */
export function healthOf(overview: ClusterOverview, hasGaps = false): Health {
  const { cluster } = overview;
  const alarms = alarmsOf(overview);
  const [state, servesWrites] = stateOf(overview, alarms, hasGaps);
  // An unsaved cluster is named after its addresses, which the rows show.
  const name = cluster.name.includes('://') ? 'The cluster' : shownName(cluster.name);
  const facts = cluster.upCount === 0 ? '' : `: ${countMembers(overview)}`;
  return { sentence: `${name}${tlsNote(cluster)} ${state}${facts}.`, servesWrites, alarms };
}

/** Returns whether a status command fails. It also fails if nothing was examined, which a monitoring script must notice. */
export function failsHealthCheck(overview: ClusterOverview): boolean {
  return healthOf(overview).servesWrites === false || overview.cluster.health === 'unreachable';
}

/** Returns the health for JSON and tables. It is unknown if members respond, but do not show it or not in time. */
export function reportedHealth(overview: ClusterOverview): ClusterHealth | 'unknown' {
  const { health, upCount } = overview.cluster;
  if (health === 'unreachable' && upCount > 0) return 'unknown';
  return health === 'starting' && overview.hasServedRead ? 'unknown' : health;
}

export function tlsNote({ skipsTlsVerification }: ClusterSummary): string {
  return skipsTlsVerification ? ' (TLS not verified)' : '';
}

/** Returns the alarms, the findings, and what is unknown. */
export function problemLines(overview: ClusterOverview): string[] {
  const { diagnosis, nodes, cluster } = overview;
  const alarms = alarmsOf(overview)?.map((alarm) => {
    const members = nodes.filter(({ warnings }) => warnings.includes(alarm));
    return members.length === 0 ? alarm : `${alarm} on ${namesOf(members)}`;
  });
  const findings = Map.groupBy(diagnosis.findings.filter(isProblem), ({ title }) => title.text);
  const unseen = nodes.filter(({ reach }) => reach === 'unseen');
  const refusing = nodes.filter(({ reach, error }) => reach === 'refuses' && error === null);
  return [
    `Alarms: ${alarms === undefined ? 'unknown' : alarms.join('; ') || 'none'}`,
    ...[...findings].map(([title, group]) => {
      const members = group.flatMap(({ member }) => member ?? []);
      return `Problem: ${title}${members.length === 0 ? '' : ` (${members.join(', ')})`}`;
    }),
    ...errorLines(overview),
    ...(unseen.length === 0 || cluster.health === 'stopped'
      ? []
      : [`Unknown: this machine got no response from ${namesOf(unseen)}`]),
    ...(refusing.length === 0
      ? []
      : [`Unknown: this user may not read the status of ${namesOf(refusing)}`]),
  ];
}

/** Returns each error of the members once, with their names. */
export function errorLines({ nodes }: ClusterOverview): string[] {
  const errors = Map.groupBy(nodes, ({ error }) => error);
  return [...errors].flatMap(([error, members]) => {
    if (error === null) return [];
    return error.includes(namesOf(members)) ? error : `${namesOf(members)}: ${error}`;
  });
}

function alarmsOf({ cluster, nodes }: ClusterOverview): string[] | null {
  return nodes.some(({ reach }) => reach === 'answers') ? cluster.alarms : null;
}

function stateOf(
  overview: ClusterOverview,
  alarms: readonly string[] | null,
  hasGaps: boolean,
): [state: string, servesWrites: boolean | null] {
  const { cluster, nodes } = overview;
  const { health } = cluster;
  if (health === 'stopped') return ['is stopped', false];
  if (health === 'noDatabase') return ['cannot serve writes without its database', false];
  if (alarms?.length) return [`cannot serve writes because of ${alarms.join(' and ')}`, false];
  if (health === 'noQuorum') return ['has no quorum, and cannot serve writes', false];
  if (isSeenThroughLearners(overview)) return ['cannot be examined through a learner', null];
  const isStarting = nodes.some(({ process }) => process?.state === 'starting');
  if (health === 'starting' && isStarting && !hasProvenQuorum(overview))
    return ['is starting', false];
  if (cluster.upCount === 0) {
    if (nodes.some(lacksLeader)) return ['has no leader, and cannot serve writes', false];
    // A login needs a quorum, so a member without one can look the same as one that hangs.
    const isRefused = nodes.every(({ role }) => role === 'down');
    return [isRefused ? 'cannot be reached' : 'does not respond, or has no quorum', false];
  }
  if (isLockedOut(cluster)) return ['cannot be examined without a valid login', null];
  if (!can(cluster, 'maintenance')) return ['responds', null];
  if (!hasProvenQuorum(overview)) {
    // A leader that has lost its followers still calls itself the leader until an election timeout has passed.
    return isServed(overview) && overview.voting.spare >= 0
      ? ['has a leader, but has not served a read yet', false]
      : ['has no working quorum, and cannot serve writes', false];
  }
  if (alarms === null) return [hasProblem(overview) ? 'is degraded' : 'has a quorum', null];
  if (hasProblem(overview)) return ['is degraded, but serves writes', true];
  const isComplete = knowsMembers(cluster) && cluster.unseenCount === 0 && !hasGaps;
  return [health === 'healthy' && isComplete ? 'is healthy' : 'serves writes', true];
}

/** A learner serves neither a login nor a linearizable read, and does not notice that the voters have lost their quorum. */
export function isSeenThroughLearners({ cluster, nodes }: ClusterOverview): boolean {
  const seen = nodes.filter((node) => node.reach !== 'unseen');
  const isLearner = (node: NodeView) => node.role === 'learner' || isRefusingLearner(node);
  return cluster.health === 'unreachable' && seen.length > 0 && seen.every(isLearner);
}

/** A member that denies this user its status is running too. */
export function responds({ reach }: NodeView): boolean {
  return reach === 'answers' || reach === 'refuses';
}

/** Returns whether the rows of an overview are all members, and not only the addresses of a connection. */
export function knowsMembers({ isMemberListKnown, kind }: ClusterSummary): boolean {
  return isMemberListKnown || kind === 'local';
}

export function hasProblem({ cluster, diagnosis, nodes }: ClusterOverview): boolean {
  return (
    cluster.alarms.length > 0 ||
    diagnosis.findings.some(isProblem) ||
    nodes.some(({ isWorking, isStale }) => isWorking === false && !isStale)
  );
}

/** Returns whether a linearizable read has succeeded. */
export function hasProvenQuorum({ cluster, nodes, hasServedRead }: ClusterOverview): boolean {
  if (cluster.health === 'healthy' || hasServedRead) return true;
  return nodes.some(({ isWorking, isLearner }) => isWorking && !isLearner);
}

function countMembers({ cluster, leader }: ClusterOverview): string {
  const { upCount, nodeCount } = cluster;
  const noun = knowsMembers(cluster) ? ['member', 'members'] : ['address', 'addresses'];
  const count = `${upCount} of ${nodeCount} ${noun[nodeCount === 1 ? 0 : 1]}`;
  const respond = `${count} ${upCount === 1 ? 'responds' : 'respond'}`;
  return leader === null ? respond : `${respond}, and ${leader} leads`;
}

export function namesOf(members: readonly { name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}
