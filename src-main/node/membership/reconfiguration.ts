import type { Member } from '#proto/etcd/rpc.ts';
import type { NodeErrorCode } from '../errors.ts';

/**
 * Returns how long a connection must be up to count as healthy. etcd uses five seconds, which is five of its election
 * timeouts, so a shorter timeout shortens this in proportion.
 */
export function healthIntervalMs(electionTimeoutMs: number): number {
  return Math.min(5_000, 5 * electionTimeoutMs);
}
/** A learner can be promoted once it has this share of the leader's log (etcd's readyPercent). */
const READY_SHARE = 0.9;

/** A member's view of the cluster before it proposes a change. */
export interface ReconfigurationView {
  self: bigint;
  members: Member[];
  electionTimeoutMs: number;
  /** Returns how long the connection to a member has been up, or undefined if there is none. */
  connectedForMs(id: bigint): number | undefined;
  /** Set on the leader: its last log index, and each member's match index. */
  progress: { lastIndex: number; match: ReadonlyMap<bigint, number> } | undefined;
}

type Refusal = NodeErrorCode | undefined;

/** A member that has not published its name has never started. */
function isStarted({ name }: Member): boolean {
  return name !== '';
}

function votersOf(view: ReconfigurationView): Member[] {
  return view.members.filter(({ isLearner }) => !isLearner);
}

function isHealthy(view: ReconfigurationView, id: bigint): boolean {
  if (id === view.self) return true;
  return (view.connectedForMs(id) ?? 0) >= healthIntervalMs(view.electionTimeoutMs);
}

/**
 * Checks that the started voters, and the connected ones, still form a quorum after an addition (etcd's mayAddMember).
 * The new member counts as a voter that is down, even if it starts as a learner.
 */
export function mayAddVoter(view: ReconfigurationView, isLearner: boolean): Refusal {
  const voters = votersOf(view);
  if (!isLearner && !readyFor(voters.length + 1, voters)) return 'MemberNotEnoughStarted';
  const healthy = voters.filter(({ ID }) => isHealthy(view, ID)).length;
  return voters.length === 1 || healthy >= quorumOf(voters.length + 1) ? undefined : 'Unhealthy';
}

/** Growing from one member to two is always allowed, because a cluster could not grow otherwise. */
function readyFor(size: number, voters: readonly Member[]): boolean {
  const started = voters.filter(isStarted).length;
  if (started === 1 && size === 2) return true;
  return started >= quorumOf(size);
}

function quorumOf(size: number): number {
  return Math.floor(size / 2) + 1;
}

/**
 * Checks that the healthy members still form a quorum after a removal (etcd's mayRemoveMember). Removing a member that
 * is already down skips the health check.
 */
export function mayRemove(view: ReconfigurationView, id: bigint): Refusal {
  if (view.members.some(({ ID, isLearner }) => ID === id && isLearner)) return undefined;
  const voters = votersOf(view);
  const left = voters.filter(({ ID }) => ID !== id);
  if (left.filter(isStarted).length < quorumOf(left.length)) return 'MemberNotEnoughStarted';
  if (id !== view.self && view.connectedForMs(id) === undefined) return undefined;
  const active = voters.filter(({ ID }) => isHealthy(view, ID)).length;
  return active - 1 < 1 + Math.floor((voters.length - 1) / 2) ? 'Unhealthy' : undefined;
}

/** Checks that a learner can vote without delaying commits. Only the leader can decide this. */
export function mayPromote(view: ReconfigurationView, id: bigint, strict: boolean): Refusal {
  const { progress, members } = view;
  if (progress === undefined) return 'NotLeader';
  const member = members.find(({ ID }) => ID === id);
  if (member === undefined) return 'MemberNotFound';
  if (!member.isLearner) return 'MemberNotLearner';
  if ((progress.match.get(id) ?? 0) < READY_SHARE * progress.lastIndex) return 'LearnerNotReady';
  const voters = votersOf(view);
  const started = voters.filter(isStarted).length + 1;
  if (strict && started < quorumOf(voters.length + 1)) return 'MemberNotEnoughStarted';
  return undefined;
}
