/** Decides which members make progress and which links between them are down. The guards rely on both. */
import { isRunning, leaderOf, scrapesOf, spanMs, trailing, votersOf } from './members.ts';
import type { MemberObservations, Observations } from './observations.ts';

type Member = MemberObservations;

/** Every probe makes the leader send a heartbeat, so a running follower is never silent for this long. */
export const MAX_SILENCE_MS = 3_000;

/**
 * Returns whether a member takes part in the cluster; null if that is unknown. A Status response does not show that,
 * because a member whose disk hangs still sends one.
 */
export function isWorking(seen: Observations, member: Member): boolean | null {
  if (member.isUnstarted || member.reach === 'silent' || member.isFollowing === false) return false;
  if (member.reach === 'unseen') return isWorkingForPeers(seen, member);
  const probe = member.probes.at(-1);
  if (probe === undefined) return null;
  if (member.isLearner) return probe.position === null ? null : backlogOf(seen, member) === null;
  if (probe.read !== 'other') return probe.read === 'served';
  return scrapesOf(member).at(-1)?.hasLeader === false ? false : null;
}

/** Judges a member that is not routable by what the others report about it. */
function isWorkingForPeers(seen: Observations, member: Member): boolean | null {
  // Every linearizable read passes through the leader.
  const isServed = ({ probes, isFollowing }: Member) =>
    isFollowing === true && probes.at(-1)?.read === 'served';
  if (member === leaderOf(seen) && seen.members.some(isServed)) return true;
  const links = linksTo(seen, member);
  const fromLeader = links.find(({ from }) => from === leaderOf(seen));
  if (fromLeader?.isUp === false) return false;
  if (links.length > 0 && !links.some(({ isUp }) => isUp)) return false;
  const isSilent = (silenceOf(seen, member) ?? 0) >= MAX_SILENCE_MS;
  // A member whose database file hangs still responds to the leader and stores entries, so nothing proves progress.
  return isSilent || backlogOf(seen, member) !== null ? false : null;
}

/** Returns whether the leader hears from a member and has replicated its entries to it; null if unknown. */
export function isReplicating(seen: Observations, member: Member): boolean | null {
  const [newest, previous = newest] = seen.replication.toReversed();
  const matchIndex = newest?.matchIndexes[member.id ?? ''];
  const isConnected = linksTo(seen, member).some(({ isUp }) => isUp);
  if (previous === undefined || matchIndex === undefined || !isConnected) return null;
  // In an idle cluster, a frozen member keeps its connections and has all entries.
  return matchIndex >= previous.commitIndex && silenceOf(seen, member) === 0;
}

/**
 * Returns for how long the leader has received nothing from a member: 0 if something arrived between its last two
 * scrapes, and null if that is unknown.
 */
export function silenceOf(seen: Observations, member: Member): number | null {
  const leader = leaderOf(seen);
  if (leader === undefined || leader.probes.at(-1)?.read !== 'served') return null;
  // Followers send nothing to each other, so the time before an election does not count.
  const sinceMs = seen.electionsAtMs.at(-1) ?? Number.NEGATIVE_INFINITY;
  const scrapes = scrapesOf(leader).filter(({ atMs }) => atMs >= sinceMs);
  const id = member.id ?? '';
  const bytes = scrapes.at(-1)?.peerBytes[id];
  if (scrapes.length < 2 || bytes === undefined) return null;
  return spanMs(trailing(scrapes, ({ peerBytes }) => peerBytes[id] === bytes));
}

/** Entries that were committed, but that a member has not taken since. */
export interface Backlog {
  entries: number;
  forMs: number;
}

/** Returns null unless the member's index has stayed the same in at least two samples although it was behind. */
export function backlogOf(seen: Observations, member: Member): Backlog | null {
  const samples = member.reach === 'unseen' ? replicated(seen, member) : applied(seen, member);
  const newest = samples.at(-1);
  const stuck = trailing(
    samples,
    ({ index, committed }) => index === newest?.index && index < committed,
  );
  const [first] = stuck;
  if (newest === undefined || first === undefined || stuck.length < 2) return null;
  return { entries: newest.committed - newest.index, forMs: newest.atMs - first.atMs };
}

interface IndexSample {
  atMs: number;
  index: number;
  /** The cluster's commit index at that time, or a lower bound. */
  committed: number;
}

function replicated({ replication }: Observations, { id }: Member): IndexSample[] {
  return replication.flatMap(({ atMs, commitIndex, matchIndexes }) => {
    const index = matchIndexes[id ?? ''];
    return index === undefined ? [] : [{ atMs, index, committed: commitIndex }];
  });
}

function applied({ members }: Observations, member: Member): IndexSample[] {
  return member.probes.flatMap(({ endedAtMs: atMs, position }) => {
    if (position === null) return [];
    const commits = members.map(
      ({ probes }) => probes.findLast(({ endedAtMs }) => endedAtMs <= atMs)?.position?.commitIndex,
    );
    const committed = Math.max(...commits.map((index) => index ?? 0));
    return [{ atMs, index: position.appliedIndex, committed }];
  });
}

/** What one member reports about its connection to another. */
export interface Link {
  from: Member;
  isUp: boolean;
  /** The connection was down in the last two scrapes. */
  isConfirmedDown: boolean;
}

/** Returns the reports of the running members about `member`. Reports from before its return are ignored. */
export function linksTo(seen: Observations, member: Member): Link[] {
  const { id } = member;
  if (id === null || seen.isOnDatabase || !seen.hasMemberList) return [];
  return seen.members.flatMap((from) => {
    if (from === member || !isRunning(from)) return [];
    const sinceMs = Math.max(from.reachSinceMs, member.reachSinceMs);
    const scrapes = scrapesOf(from)
      .slice(-2)
      .filter(({ atMs }) => atMs >= sinceMs);
    if (scrapes.length === 0) return [];
    const down = trailing(scrapes, ({ connectedPeers }) => !connectedPeers.includes(id));
    return [{ from, isUp: down.length === 0, isConfirmedDown: down.length === 2 }];
  });
}

/** Returns the reports of both ends about the link between two members. */
export function linksBetween(seen: Observations, a: Member, b: Member): Link[] {
  return [
    ...linksTo(seen, a).filter(({ from }) => from === b),
    ...linksTo(seen, b).filter(({ from }) => from === a),
  ];
}

/** Returns the members to which this one has no connection, except for those that are known to be down. */
export function cutFrom(seen: Observations, member: Member): Member[] {
  const mayRun = (one: Member) => !one.isUnstarted && (one.reach === 'unseen' || isRunning(one));
  if (!mayRun(member)) return [];
  return seen.members.filter(
    (other) => mayRun(other) && linksBetween(seen, member, other).some(({ isUp }) => !isUp),
  );
}

/** Returns whether a quorum works, even if this app's own connection is not served or is too slow to show it. */
export function hasQuorum(seen: Observations): boolean {
  if (seen.availability === 'served') return true;
  const voters = votersOf(seen);
  const possible = voters.filter((member) => member.reach !== 'silent' || member.isSlow);
  if (!seen.isOnDatabase && 2 * possible.length <= voters.length) return false;
  return voters.some((member) => isWorking(seen, member) === true || isCommitting(member));
}

function isCommitting({ probes, isFollowing }: Member): boolean {
  const [before, after] = probes.slice(-2).map(({ position }) => position);
  if (!isFollowing || !before || !after || before.term !== after.term) return false;
  return after.commitIndex > before.commitIndex;
}
