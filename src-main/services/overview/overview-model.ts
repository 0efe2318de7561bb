/** What follows from what the members said: pure, so that every case can be tested. */
import { idToHex } from '../../base/bytes.ts';
import type {
  ClusterHealth,
  ClusterKind,
  ClusterSummary,
} from '../../contract/clusters/summary.ts';
import { type Quorum, quorumOf } from '../../contract/members/quorum.ts';
import type {
  MemberReach,
  NodeProcessState,
  NodeRole,
  NodeView,
} from '../../contract/overview/overview.ts';
import type { StatusResponse } from '../../proto/etcd/rpc.ts';
import { describeExit, type NodeSnapshot } from '../../supervisor/node-state.ts';

/** All that is known of one member at one moment. */
export interface MemberFacts {
  name: string;
  /** Hex; null until it was seen. */
  memberId: string | null;
  reach: MemberReach;
  clientUrl: string;
  peerUrl: string | null;
  isLearner: boolean;
  /** Its last answer, if the last question was answered. */
  status: StatusResponse | null;
  latencyMs: number | null;
  error: string | null;
  /** The last question timed out: it may merely be slow. */
  isSlow: boolean;
  /** It answered at some time: that it does not now is news. */
  wasHeard: boolean;
  /** When its last answer came, by performance.now(); null if the last question had none. */
  saidAtMs: number | null;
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

/** Whether its process, as far as we know, can answer at all. */
export function isAlive(member: MemberFacts): boolean {
  const { process } = member;
  if (process === null) return member.reach !== 'silent' || member.isSlow;
  return process.pid !== null && !process.paused && process.state !== 'stopping';
}

/**
 * The member that says of itself that it leads, in the highest term. One that says nothing just now
 * counts while a quorum of those who can be asked follows it and it is not known to be gone: a busy
 * leader must not look like a lost one, nor one that cannot be reached from here.
 */
export function findLeader(members: readonly MemberFacts[]): Leadership | null {
  let found: Leadership | null = null;
  const followers = new Map<string, { count: number; term: number }>();
  for (const { name, status, memberId } of members) {
    if (status === null || status.leader === 0n) continue;
    const leader = idToHex(status.leader);
    const term = status.raftTerm;
    if (leader === memberId && term > (found?.term ?? -1)) found = { name, memberId, term };
    const known = followers.get(leader) ?? { count: 0, term: 0 };
    followers.set(leader, { count: known.count + 1, term: Math.max(known.term, term) });
  }
  const { quorum } = votersOf(members);
  const unseen = members.filter((m) => !m.isLearner && m.reach === 'unseen').length;
  for (const [leader, { count, term }] of followers) {
    if (found !== null && term <= found.term) continue;
    const member = members.find((m) => m.memberId === leader);
    // It is a node of ours that has yet to say its id: a moment later it has a name.
    if (member === undefined && members.some(isNameless)) continue;
    const isSilent = member?.reach === 'silent' && !member.isSlow;
    if (isSilent || (member !== undefined && !isAlive(member))) continue;
    // Its own vote counts towards the quorum, and whoever cannot be asked may follow it as well.
    const isFollowed = count + 1 + (member?.reach === 'unseen' ? unseen - 1 : unseen) >= quorum;
    if (isFollowed) found = { name: member?.name ?? leader, memberId: leader, term };
  }
  return found;
}

function isNameless({ process, memberId }: MemberFacts): boolean {
  return process !== null && process.pid !== null && memberId === null;
}

/** How many of the voters a quorum can count on: those that follow the leader, or lead. */
export function votersOf(
  members: readonly MemberFacts[],
  leader: Leadership | null = null,
): Quorum {
  return quorumOf(
    members.map((member) => ({
      isLearner: member.isLearner,
      isUp: follows(member, leader),
      isUnseen: member.reach === 'unseen' || member.reach === 'refuses',
    })),
  );
}

/** One that answers and hears nobody, or an old leader, is of no use to a quorum. */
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
  // A member that knows of no leader stands for election, or is about to.
  return member.status.leader === 0n ? 'candidate' : 'follower';
}

/** etcd reports alarms and the like in free text, e.g. "memberID:123 alarm:NOSPACE ". */
export function warningsOf(status: StatusResponse | null): string[] {
  const warnings = new Set<string>();
  for (const error of status?.errors ?? []) {
    const alarm = /alarm:\s*(\w+)/i.exec(error)?.[1];
    // That there is no leader shows in the role.
    if (/no leader/i.test(error)) continue;
    warnings.add(alarm ?? error.trim());
  }
  return [...warnings];
}

/** What is known of a cluster beside its members. */
export interface Service {
  /** A linearizable read was answered; null: not known. */
  isServed: boolean | null;
  noLeaderForMs: number;
  /** Nothing but silence suggests that the leader is missing. */
  isLeaderUnknown?: boolean;
}

/** Every member tells the alarms of all: those that are its own. */
export function ownWarnings({ status, memberId }: MemberFacts): string[] {
  if (status === null) return [];
  const errors = status.errors.filter((error) => {
    const id = BigInt(/memberID:\s*(\d+)/.exec(error)?.[1] ?? 0);
    return id === 0n || memberId === null || idToHex(id) === memberId;
  });
  return warningsOf({ ...status, errors });
}

export function healthOf(
  kind: ClusterKind,
  members: readonly MemberFacts[],
  leader: Leadership | null,
  service: Service,
): ClusterHealth {
  const isWhole = members.every(({ reach }) => reach !== 'silent');
  const hasAlarm = members.some((member) => warningsOf(member.status).length > 0);
  const whenServed = isWhole && !hasAlarm ? 'healthy' : 'degraded';
  const isElecting = service.noLeaderForMs < PATIENCE_MS;
  if (members.some(({ reach, error }) => reach === 'refuses' && error !== null)) {
    return 'unreachable';
  }
  if (kind === 'remote') {
    // A learner takes neither reads nor writes.
    const heard = members.filter(({ reach }) => reach === 'answers');
    const isOnlyLearner = heard.length > 0 && heard.every(({ status }) => status?.isLearner);
    if (isOnlyLearner && !service.isServed) return 'unreachable';
    if (service.isServed) return whenServed;
    if (members.every(({ reach }) => reach === 'silent' || reach === 'unseen'))
      return 'unreachable';
    if (leader !== null && service.isServed === null) return whenServed;
    return isElecting ? 'degraded' : 'noQuorum';
  }
  const alive = members.filter((m) => m.process?.pid != null);
  if (alive.length === 0) {
    // Nodes that fell are not a cluster that somebody stopped.
    const isStopped = members.every(({ process }) => (process?.state ?? 'stopped') === 'stopped');
    return isStopped ? 'stopped' : 'noQuorum';
  }
  if (leader !== null) return whenServed;
  const { quorum } = votersOf(members);
  // One that is started again does not make the others begin anew.
  const heard = members.filter(({ isLearner, status }) => !isLearner && status !== null).length;
  const starting = heard < quorum && members.some((m) => m.process?.state === 'starting');
  if (starting || members.every(({ status }) => status === null)) {
    if (!isElecting) return 'noQuorum';
    return service.isLeaderUnknown && !starting ? 'degraded' : 'starting';
  }
  return canElect(members) && isElecting ? 'degraded' : 'noQuorum';
}

/** Enough voters of a local cluster run. */
export function canElect(members: readonly MemberFacts[]): boolean {
  const { quorum } = votersOf(members);
  return members.filter((m) => !m.isLearner && isAlive(m)).length >= quorum;
}

/** An election that takes longer than this is none: members cannot reach each other. */
export const PATIENCE_MS = 5_000;

/** How a cluster is judged by what its members say. */
export interface Judge {
  roleOf(member: MemberFacts, leader: Leadership | null): NodeRole;
  votersOf(members: readonly MemberFacts[], leader: Leadership | null): Quorum;
  healthOf(
    kind: ClusterKind,
    members: readonly MemberFacts[],
    leader: Leadership | null,
    service: Service,
  ): ClusterHealth;
}

export const raftJudge: Judge = { roleOf, votersOf, healthOf };

export function toNodeView(member: MemberFacts, role: NodeRole): NodeView {
  const { status, process } = member;
  // Nodes on a database have no log in which one could be behind.
  const log = role === 'serving' || role === 'waiting' ? null : status;
  return {
    name: member.name,
    memberId: member.memberId,
    role,
    reach: member.reach,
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
          },
  };
}

/** Nothing where none is known: what its nodes did before this app, say. */
export function lastCrashOf(members: readonly MemberFacts[]): Pick<ClusterSummary, 'lastCrash'> {
  let lastCrash: ClusterSummary['lastCrash'];
  for (const { name, process } of members) {
    const exit = process?.lastExit;
    if (exit?.cause !== 'crash' || exit.atMs <= (lastCrash?.atMs ?? 0)) continue;
    lastCrash = { node: name, atMs: exit.atMs };
  }
  return lastCrash === undefined ? {} : { lastCrash };
}

function processState(process: NodeSnapshot): NodeProcessState {
  if (process.paused && process.state === 'running') return 'paused';
  return process.state === 'orphaned' ? 'running' : process.state;
}
