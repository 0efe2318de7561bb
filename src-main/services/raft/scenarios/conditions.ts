/** The conditions that a scenario can wait for, evaluated on the members' Raft state. */
import type { RaftEventView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { leaderIn } from '../leader.ts';

export function votersOf({ members }: RaftView): RaftMemberView[] {
  return members.filter(({ role }) => role !== 'learner');
}

/** A follower still names a dead leader until its election timeout has passed. */
export function isLeaderless(view: RaftView): boolean {
  const inspected = view.members.filter(({ source }) => source === 'inspect');
  return inspected.length > 0 && inspected.every(({ leader }) => leader === null);
}

/** Returns the leader if its term is newer than the old leader's and a quorum follows it. */
export function successorOf(view: RaftView, old: { name: string; term: number }) {
  const leader = leaderIn(view);
  if (leader === null || (leader.term ?? 0) <= old.term) return null;
  const followers = votersOf(view).filter(
    (member) => member.leader === leader.name && member.term === leader.term,
  );
  return followers.length >= view.quorum ? leader : null;
}

/** Returns whether all members respond and follow the same leader. */
export function allFollow(view: RaftView): boolean {
  const leader = leaderIn(view);
  if (leader === null) return false;
  return view.members.every(
    (member) => member.leader === leader.name && member.term === leader.term,
  );
}

/**
 * Returns whether any member has responded to Inspect, which shows if it supports faults. Status may arrive earlier.
 */
export function hasInspectedMember({ members }: RaftView): boolean {
  return members.some(({ source }) => source === 'inspect');
}

/** Returns the number of committed entries that a member lacks. */
export function lagOf(view: RaftView, name: string): number {
  const leader = leaderIn(view);
  // For a member that does not respond, use the leader's match index.
  const match = leader?.followers.find((one) => one.name === name)?.match;
  const applied = view.members.find((one) => one.name === name)?.applied ?? match;
  if (leader === null || applied === undefined) return 0;
  return Math.max(0, (leader.commit ?? 0) - applied);
}

export function caughtUp(view: RaftView): boolean {
  return allFollow(view) && view.members.every(({ name }) => lagOf(view, name) === 0);
}

/**
 * Returns the term and the candidates of a split vote since `sinceMs`, or null if there was none. With one member down,
 * a quorum of candidates leaves too few voters for any of them to win later in that term.
 */
export function splitVote(
  { events, quorum }: Pick<RaftView, 'events' | 'quorum'>,
  sinceMs: number,
): { term: number; candidates: string[] } | null {
  const roles = events.filter(({ kind, atMs }) => kind === 'role' && atMs >= sinceMs);
  const won = new Set(roles.filter(({ role }) => role === 'leader').map(({ term }) => term));
  const stood = new Map<number, Set<string>>();
  for (const { role, term, node } of roles) {
    if (role !== 'candidate') continue;
    stood.getOrInsertComputed(term, () => new Set()).add(node);
  }
  for (const [term, nodes] of stood) {
    if (nodes.size >= quorum && !won.has(term)) return { term, candidates: [...nodes].sort() };
  }
  return null;
}

export function snapshotInstalled(
  events: readonly RaftEventView[],
  node: string,
  sinceMs: number,
): RaftEventView | null {
  const isIt = (event: RaftEventView) =>
    event.kind === 'snapshotInstalled' && event.node === node && event.atMs >= sinceMs;
  return events.find(isIt) ?? null;
}

/** Returns a member that has refused to vote for a candidate since `sinceMs`, or null if none has. */
export function refuserOf(
  events: readonly RaftEventView[],
  candidate: string,
  sinceMs: number,
): string | null {
  const isIt = ({ kind, member, atMs }: RaftEventView) =>
    kind === 'voteRefused' && member === candidate && atMs >= sinceMs;
  return events.find(isIt)?.node ?? null;
}
