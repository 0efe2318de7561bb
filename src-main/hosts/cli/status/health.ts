/** Describes a cluster's health in one sentence, and decides whether it serves writes. */
import { shownName } from '#common/escapes.ts';
import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { tlsNote } from '../clusters/cluster-report.ts';
import { isLockedOut } from '../clusters/cluster-state.ts';
import { isRefusingLearner, lacksLeader } from './member-rows.ts';

interface Health {
  sentence: string;
  /** Null if that is unknown, as when this user may not read the alarms. */
  servesWrites: boolean | null;
  /** Null if no member has reported them. */
  alarms: string[] | null;
}

export function healthOf(overview: ClusterOverview): Health {
  const { cluster } = overview;
  const alarms = alarmsOf(overview);
  const [state, servesWrites] = stateOf(overview, alarms);
  // An unsaved cluster is named after its addresses, which the rows show.
  const name = cluster.name.includes('://') ? 'The cluster' : shownName(cluster.name);
  const facts = cluster.upCount === 0 ? '' : `: ${countMembers(overview)}`;
  return { sentence: `${name}${tlsNote(cluster)} ${state}${facts}.`, servesWrites, alarms };
}

/** Returns the alarms, the findings, and what is unknown. */
export function problemLines(overview: ClusterOverview): string[] {
  const { diagnosis, nodes, cluster } = overview;
  const alarms = alarmsOf(overview)?.map((alarm) => {
    const members = nodes.filter(({ warnings }) => warnings.includes(alarm));
    return members.length === 0 ? alarm : `${alarm} on ${namesOf(members)}`;
  });
  const findings = Map.groupBy(diagnosis.findings.filter(isProblem), ({ title }) => title.text);
  const errors = Map.groupBy(
    nodes.filter(({ error }) => error !== null),
    ({ error }) => error,
  );
  const unseen = nodes.filter(({ reach }) => reach === 'unseen');
  const refusing = nodes.filter(({ reach, error }) => reach === 'refuses' && error === null);
  return [
    `Alarms: ${alarms === undefined ? 'unknown' : alarms.join('; ') || 'none'}`,
    ...[...findings].map(([title, group]) => {
      const members = group.flatMap(({ member }) => member ?? []);
      return `Problem: ${title}${members.length === 0 ? '' : ` (${members.join(', ')})`}`;
    }),
    ...[...errors].map(([error, members]) =>
      error?.includes(namesOf(members)) ? error : `${namesOf(members)}: ${error}`,
    ),
    ...(unseen.length === 0 || cluster.health === 'stopped'
      ? []
      : [`Unknown: this machine got no response from ${namesOf(unseen)}`]),
    ...(refusing.length === 0
      ? []
      : [`Unknown: this user may not read the status of ${namesOf(refusing)}`]),
  ];
}

function alarmsOf({ cluster, nodes }: ClusterOverview): string[] | null {
  return nodes.some(({ reach }) => reach === 'answers') ? cluster.alarms : null;
}

function stateOf(
  overview: ClusterOverview,
  alarms: readonly string[] | null,
): [state: string, servesWrites: boolean | null] {
  const { cluster, nodes } = overview;
  const { health } = cluster;
  if (health === 'stopped') return ['is stopped', false];
  if (health === 'noDatabase') return ['cannot serve writes without its database', false];
  if (alarms?.length) return [`cannot serve writes because of ${alarms.join(' and ')}`, false];
  if (health === 'noQuorum') return ['has no quorum, and cannot serve writes', false];
  if (nodes.every(isRefusingLearner)) return ['cannot be logged in to through a learner', null];
  if (cluster.upCount === 0) {
    if (nodes.some(lacksLeader)) return ['has no leader, and cannot serve writes', false];
    // A login needs a quorum, so a member without one can look the same as one that hangs.
    const isRefused = nodes.every(({ role }) => role === 'down');
    return [isRefused ? 'cannot be reached' : 'does not respond, or has no quorum', false];
  }
  if (isLockedOut(cluster)) return ['cannot be examined without a valid login', null];
  // A learner serves no writes itself, but it knows whether the voters have a leader.
  if (health === 'unreachable' && isServed(overview))
    return ['is seen only through a learner', null];
  if (!can(cluster, 'maintenance')) return ['responds', null];
  if (!hasProvenQuorum(overview)) {
    // A leader that has lost its followers still calls itself the leader until an election timeout has passed.
    return isServed(overview) && overview.voting.spare >= 0
      ? ['has a leader, but did not serve a read in time', false]
      : ['has no working quorum, and cannot serve writes', false];
  }
  if (alarms === null) return [hasProblem(overview) ? 'is degraded' : 'has a quorum', null];
  if (hasProblem(overview)) return ['is degraded, but serves writes', true];
  const isComplete = cluster.isMemberListKnown && cluster.unseenCount === 0;
  return [health === 'healthy' && isComplete ? 'is healthy' : 'serves writes', true];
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
  const { upCount, nodeCount, isMemberListKnown } = cluster;
  const noun = isMemberListKnown ? ['member', 'members'] : ['address', 'addresses'];
  const count = `${upCount} of ${nodeCount} ${noun[nodeCount === 1 ? 0 : 1]}`;
  const respond = `${count} ${upCount === 1 ? 'responds' : 'respond'}`;
  return leader === null ? respond : `${respond}, and ${leader} leads`;
}

function namesOf(members: readonly { name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}
