/** Pure functions that derive the leader, the roles and the cluster's availability from the members' Status responses. */
import { idToHex } from '#base/bytes.ts';
import { quorumOf, type Voter } from '#common/members/quorum.ts';
import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { Quorum } from '#contract/members/quorum.ts';
import type { NodeProcessState, NodeRole, NodeView } from '#contract/overview/overview.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import { describeExit, type NodeSnapshot } from '#supervisor/node-state.ts';
import type { MemberAssessment } from '../diagnosis/rules/diagnose.ts';
import type { Alarm, Availability } from '../diagnosis/rules/observations.ts';
import type { MemberStatus } from './member-statuses.ts';

/** The state of one member at one moment. */
export interface MemberFacts extends Omit<MemberStatus, 'url'> {
  name: string;
  clientUrl: string;
  peerUrl: string | null;
  isLearner: boolean;
  /** The member was added, but has never joined. */
  isUnstarted?: boolean;
  advertisedUrls?: string[];
  /** This app has started a defragmentation of the member, which has not finished. */
  isDefragmenting?: boolean;
  /** Local clusters only. */
  process: NodeSnapshot | null;
}

export interface Leadership {
  name: string;
  /** Hex. */
  memberId: string | null;
  term: number;
}

/** Returns whether the member may be able to respond. */
export function isAlive(member: MemberFacts): boolean {
  const { process } = member;
  if (process === null) return member.reach !== 'silent' || member.isSlow;
  return process.pid !== null && !process.paused && process.state !== 'stopping';
}

/**
 * Returns the member that reports itself as leader in the highest term. A leader that does not respond still counts
 * while a quorum may follow it and it is not known to be down, so that a busy or unroutable leader does not look lost.
 * A learner is no evidence: it has no vote, and keeps naming its last leader because it never campaigns.
 */
export function findLeader(members: readonly MemberFacts[]): Leadership | null {
  let found: Leadership | null = null;
  const followers = new Map<string, { count: number; term: number }>();
  for (const { name, status, memberId } of members) {
    if (status === null || status.leader === 0n || status.isLearner) continue;
    const leader = idToHex(status.leader);
    const term = status.raftTerm;
    if (leader === memberId && term > (found?.term ?? -1)) found = { name, memberId, term };
    const known = followers.get(leader) ?? { count: 0, term: 0 };
    followers.set(leader, { count: known.count + 1, term: Math.max(known.term, term) });
  }
  const quorum = quorumSize(members);
  const unseen = members.filter((m) => !m.isLearner && m.reach === 'unseen').length;
  for (const [leader, { count, term }] of followers) {
    if (found !== null && term <= found.term) continue;
    const member = members.find((m) => m.memberId === leader);
    // The leader may be a local node that has not reported its ID yet. The next poll will name it.
    if (member === undefined && members.some(isNameless)) continue;
    const isSilent = member?.reach === 'silent' && !member.isSlow;
    if (isSilent || (member !== undefined && !isAlive(member))) continue;
    // The leader's own vote counts towards the quorum, and members that cannot be polled may follow it too.
    const isFollowed = count + 1 + (member?.reach === 'unseen' ? unseen - 1 : unseen) >= quorum;
    if (isFollowed) found = { name: member?.name ?? leader, memberId: leader, term };
  }
  return found;
}

function isNameless({ process, memberId }: MemberFacts): boolean {
  return process !== null && process.pid !== null && memberId === null;
}

export function quorumSize(members: readonly MemberFacts[]): number {
  return Math.floor(members.filter(({ isLearner }) => !isLearner).length / 2) + 1;
}

/** A member that responds but has no leader, or an outdated one, does not count towards the quorum. */
export function follows({ status, memberId }: MemberFacts, leader: Leadership | null): boolean {
  if (status === null || status.leader === 0n) return false;
  if (leader === null) return true;
  if (leader.memberId === null) return status.raftTerm === leader.term;
  return idToHex(status.leader) === leader.memberId || memberId === leader.memberId;
}

export function roleOf(member: MemberFacts, leader: Leadership | null): NodeRole {
  if (member.name === leader?.name && isAlive(member)) return 'leader';
  if (member.status === null) {
    const isGone = member.reach === 'silent' && !isAlive(member);
    return isGone ? 'down' : 'unknown';
  }
  if (member.status.isLearner || member.isLearner) return 'learner';
  // A member without a leader is campaigning or about to.
  return member.status.leader === 0n ? 'candidate' : 'follower';
}

/** etcd reports alarms and the like in free text, e.g. "memberID:123 alarm:NOSPACE ". */
export function warningsOf(status: StatusResponse | null): string[] {
  const warnings = new Set<string>();
  for (const error of status?.errors ?? []) {
    const alarm = /alarm:\s*(\w+)/i.exec(error)?.[1];
    // The role already shows that there is no leader.
    if (/no leader/i.test(error)) continue;
    warnings.add(alarm ?? error.trim());
  }
  return [...warnings];
}

/**
 * Parses the alarms in the errors of Status. The Alarm RPC is avoided because it goes through etcd's log, after which a
 * member of 3.5.0 to 3.5.4 may fail to restart.
 */
export function alarmsIn(errors: readonly string[]): Alarm[] {
  return errors.flatMap((error) => {
    const type = /alarm:\s*(NOSPACE|CORRUPT)\b/.exec(error)?.[1] as Alarm['type'] | undefined;
    // The ID may be missing, because etcd does not always know which member's data is corrupt.
    const memberId = idToHex(BigInt(/memberID:\s*(\d+)/.exec(error)?.[1] ?? 0));
    return type === undefined ? [] : [{ type, memberId }];
  });
}

/** The cluster-wide inputs to the availability. */
export interface Service {
  /** Whether a linearizable read succeeded; null if unknown. */
  isServed: boolean | null;
  noLeaderForMs: number;
  /** Only missing responses suggest that there is no leader. */
  isLeaderUnknown?: boolean;
}

/** Returns the member's own alarms. Status lists those of all members. */
export function ownWarnings({ status, memberId }: MemberFacts): string[] {
  if (status === null) return [];
  const errors = status.errors.filter((error) => {
    const id = BigInt(/memberID:\s*(\d+)/.exec(error)?.[1] ?? 0);
    return id === 0n || memberId === null || idToHex(id) === memberId;
  });
  return warningsOf({ ...status, errors });
}

/** Returns whether the cluster serves this app. The diagnosis decides whether it is healthy. */
export function availabilityOf(
  connection: ConnectionType,
  members: readonly MemberFacts[],
  leader: Leadership | null,
  service: Service,
): Availability {
  const isElecting = service.noLeaderForMs < ELECTION_GRACE_MS;
  if (members.some(({ reach, error }) => reach === 'refuses' && error !== null)) {
    return 'unreachable';
  }
  if (!can(connection, 'processes')) {
    // A learner serves neither linearizable reads nor writes.
    const responding = members.filter(({ reach }) => reach === 'answers');
    const isOnlyLearner =
      responding.length > 0 && responding.every(({ status }) => status?.isLearner);
    if (isOnlyLearner && !service.isServed) return 'unreachable';
    if (service.isServed) return 'served';
    if (members.every(({ reach }) => reach === 'silent' || reach === 'unseen'))
      return 'unreachable';
    if (leader !== null && service.isServed === null) return 'served';
    return isElecting ? 'interrupted' : 'noQuorum';
  }
  const alive = members.filter((m) => m.process?.pid != null);
  if (alive.length === 0) {
    // A cluster whose nodes crashed must not look as if the user had stopped it.
    const isStopped = members.every(({ process }) => (process?.state ?? 'stopped') === 'stopped');
    return isStopped ? 'stopped' : 'noQuorum';
  }
  if (leader !== null || service.isServed) return 'served';
  if (alive.every(({ process }) => process?.paused)) return 'noQuorum';
  const quorum = quorumSize(members);
  // One restarting node does not make the whole cluster "starting".
  const responding = members.filter(
    ({ isLearner, status }) => !isLearner && status !== null,
  ).length;
  // A node can respond before its supervisor has noticed that it listens.
  const starting =
    responding < quorum &&
    members.some(({ process, status }) => process?.state === 'starting' && status === null);
  if (starting || members.every(({ status }) => status === null)) {
    if (!isElecting) return 'noQuorum';
    return service.isLeaderUnknown && !starting ? 'interrupted' : 'starting';
  }
  return canElect(members) && isElecting ? 'interrupted' : 'noQuorum';
}

/** Returns whether enough voters of a local cluster are running to elect a leader. */
export function canElect(members: readonly MemberFacts[]): boolean {
  const quorum = quorumSize(members);
  return members.filter((m) => !m.isLearner && isAlive(m)).length >= quorum;
}

/** After this long without a leader, the cluster is considered to have lost its quorum. */
export const ELECTION_GRACE_MS = 5_000;

/** Derives roles, quorum and availability. Raft clusters and nodes on a database have different rules. */
export interface ClusterRules {
  roleOf(member: MemberFacts, leader: Leadership | null): NodeRole;
  quorumOf(members: readonly Voter[]): Quorum;
  availabilityOf(
    connection: ConnectionType,
    members: readonly MemberFacts[],
    leader: Leadership | null,
    service: Service,
  ): Availability;
}

export const raftRules: ClusterRules = { roleOf, quorumOf, availabilityOf };

export function toNodeView(
  member: MemberFacts,
  role: NodeRole,
  assessment: MemberAssessment,
): NodeView {
  const { status, process } = member;
  // Nodes on a database have no Raft log.
  const log = role === 'serving' || role === 'waiting' ? null : status;
  return {
    name: member.name,
    memberId: member.memberId,
    role: assessment.isStale ? 'unknown' : role,
    reach: member.reach,
    isLearner: member.isLearner,
    ...assessment,
    clientUrl: member.clientUrl,
    peerUrl: member.peerUrl,
    term: status?.raftTerm ?? null,
    commitIndex: log?.raftIndex ?? null,
    appliedIndex: log?.raftAppliedIndex ?? null,
    dbSizeBytes: status?.dbSize ?? null,
    dbSizeInUseBytes: status?.dbSizeInUse ?? null,
    version: status?.version ?? null,
    latencyMs: member.latencyMs,
    error: member.error,
    warnings: ownWarnings(member),
    ...(member.isDefragmenting ? { isDefragmenting: true } : {}),
    process:
      process === null
        ? null
        : {
            state: processState(process),
            pid: process.pid,
            startedAtMs: process.startedAtMs,
            restarts: process.restarts,
            nextRestartAtMs: process.nextRestartAtMs,
            lastExit: process.lastExit === null ? null : describeExit(process.lastExit),
            ...(process.lastExit?.knownCause && { exitCause: process.lastExit.knownCause }),
            ...(process.hasOtherServer && { hasOtherServer: true }),
          },
  };
}

/** Returns the most recent crash. Crashes from before the app started are unknown. */
export function lastCrashOf(members: readonly MemberFacts[]): Pick<ClusterSummary, 'lastCrash'> {
  let lastCrash: ClusterSummary['lastCrash'];
  for (const { name, process } of members) {
    const exit = process?.lastExit;
    if (exit?.cause !== 'crash' || exit.atMs <= (lastCrash?.atMs ?? 0)) continue;
    lastCrash = { node: name, atMs: exit.atMs };
  }
  return lastCrash === undefined ? {} : { lastCrash };
}

export function processState(process: NodeSnapshot): NodeProcessState {
  if (process.paused && process.state === 'running') return 'paused';
  return process.state === 'orphaned' ? 'running' : process.state;
}
