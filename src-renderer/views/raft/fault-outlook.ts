// Predicts whether a cluster still commits writes after one more fault, counting the faults that are already active.
import type { RaftView } from '#contract/raft/raft.ts';
import { type FaultRequest, type NodeFaults, planOf } from './fault-plan.ts';

/** Raft's retries hide this loss rate. With more, elections and forwarded writes often fail. */
const RELIABLE_LOSS_PER_MILLE = 200;
const TOTAL_LOSS_PER_MILLE = 1_000;

export interface Outlook {
  /**
   * interrupted: the quorum needs a node that is about to restart.
   * uncertain: a quorum is connected, but only through slow, lossy or partial links, or with a slow disk.
   */
  writes: 'succeed' | 'interrupted' | 'uncertain' | 'fail';
  /** The most voters that any one voter is connected to, including itself. */
  connected: number;
  voters: number;
  /** The current leader is still connected to a quorum. */
  keepsLeader: boolean;
  /** What happens to a write through each voter, once the cluster has a leader. */
  through: ReadonlyMap<string, Passage>;
}

/** restarts: writes fail until the node is back. uncertain: some time out. */
export type Passage = 'succeed' | 'slow' | 'uncertain' | 'restarts' | 'fail';

interface Voter {
  name: string;
  links: NodeFaults['links'];
  syncDelayMs: number;
  responseDelayMs: number;
  /** It restarts on request, or after its disk has failed. */
  restarts: boolean;
}

type AreLinked = (a: Voter, b: Voter) => boolean;

export function outlookOf(view: RaftView, request: FaultRequest): Outlook {
  const { quorum } = view;
  const electionMs = view.timing?.electionMs ?? Number.POSITIVE_INFINITY;
  const running = runningVoters(view, request);
  const leader = running.find(({ name }) => name === view.leader);
  const isReliable: AreLinked = (a, b) => {
    const { isCut, delayMs, lossPerMille } = linkBetween(a, b);
    // A vote takes a round trip, and a sync on each side.
    const voteMs = delayMs + a.syncDelayMs + b.syncDelayMs;
    return !isCut && voteMs < electionMs && lossPerMille <= RELIABLE_LOSS_PER_MILLE;
  };
  const isConnected: AreLinked = (a, b) => !linkBetween(a, b).isCut;
  const groupOf = (center: Voter, among: Voter[], areLinked: AreLinked) =>
    among.filter((other) => other === center || areLinked(center, other));
  const mostConnected = (among: Voter[]) =>
    Math.max(0, ...among.map((center) => groupOf(center, among, isConnected).length));

  const connected = mostConnected(running);
  const keepsLeader =
    leader !== undefined && groupOf(leader, running, isConnected).length >= quorum;
  // A leader that stays must reach a quorum itself. Any new one needs voters that can all elect each other.
  const isSafe = keepsLeader
    ? groupOf(leader, running, isReliable).length >= quorum
    : hasClique(running, quorum, isReliable);
  const leaders = keepsLeader
    ? [leader]
    : running.filter((one) => groupOf(one, running, isConnected).length >= quorum);
  const through = new Map(
    votersOf(view).map(({ name }) => {
      const node = running.find((one) => one.name === name);
      return [name, node ? passageOf(node, leaders, running, quorum) : 'fail'] as const;
    }),
  );
  const facts = { connected, keepsLeader, through, voters: votersOf(view).length };
  if (connected < quorum) return { ...facts, writes: 'fail' };
  if (!isSafe) return { ...facts, writes: 'uncertain' };
  const staying = running.filter(({ restarts }) => !restarts);
  return { ...facts, writes: mostConnected(staying) < quorum ? 'interrupted' : 'succeed' };
}

/** A node forwards a write to the leader, and responds once it has stored and applied the entry itself. */
function passageOf(
  node: Voter,
  leaders: readonly Voter[],
  running: readonly Voter[],
  quorum: number,
): Passage {
  const links = leaders.map((leader) => linkBetween(node, leader));
  if (links.every(({ isCut }) => isCut)) return 'fail';
  if (node.restarts) return 'restarts';
  // Raft resends entries, but not a forwarded write.
  if (links.some(({ isCut, lossPerMille }) => isCut || lossPerMille > 0)) return 'uncertain';
  const isPrompt = (leader: Voter, voter: Voter) => {
    const { isCut, delayMs } = linkBetween(leader, voter);
    return !isCut && delayMs + voter.syncDelayMs === 0;
  };
  const isFast = (leader: Voter) =>
    isPrompt(leader, node) && running.filter((one) => isPrompt(leader, one)).length >= quorum;
  return node.responseDelayMs === 0 && leaders.some(isFast) ? 'succeed' : 'slow';
}

function votersOf({ members }: RaftView): RaftView['members'] {
  // A learner that is down no longer reports its role, but the leader knows it.
  const learners = members.flatMap(({ followers }) => followers.filter(({ learner }) => learner));
  return members.filter(
    ({ name, role }) => role !== 'learner' && !learners.some((one) => one.name === name),
  );
}

/** Returns the voters that run after the request, with the faults that they then have. */
function runningVoters(view: RaftView, request: FaultRequest): Voter[] {
  const planned = planOf(view.members, request);
  return votersOf(view).flatMap(({ name, source, process, faults }): Voter[] => {
    const kind = name === request.node ? request.kind : null;
    // A node's faults end with its process.
    if (kind === 'restart')
      return [{ name, links: [], syncDelayMs: 0, responseDelayMs: 0, restarts: true }];
    if (kind === 'kill' || kind === 'pause' || source === null || process === 'paused') return [];
    const added = planned.find(({ node }) => node === name);
    const byPeer = Map.groupBy(
      [...(faults?.links ?? []), ...(added?.links ?? [])],
      ({ peer }) => peer,
    );
    const links = [...byPeer].map(([peer, [active, next]]) => ({ peer, ...active, ...next }));
    const { syncDelayMs = 0, error = 'none' } = { ...faults?.disk, ...added?.disk };
    const responseDelayMs = faults?.responseDelayMs ?? 0;
    return [{ name, links, syncDelayMs, responseDelayMs, restarts: error !== 'none' }];
  });
}

/** Combines the faults at both ends. A link that is cut one way is useless, because every request needs a response. */
function linkBetween(
  a: Voter,
  b: Voter,
): { isCut: boolean; delayMs: number; lossPerMille: number } {
  const ends = [
    ...a.links.filter(({ peer }) => peer === b.name),
    ...b.links.filter(({ peer }) => peer === a.name),
  ];
  return {
    isCut: ends.some(
      (end) => end.cutOutgoing || end.cutIncoming || end.lossPerMille === TOTAL_LOSS_PER_MILLE,
    ),
    delayMs: ends.reduce((sum, { delayMs = 0 }) => sum + delayMs, 0),
    lossPerMille: ends.reduce((sum, { lossPerMille = 0 }) => sum + lossPerMille, 0),
  };
}

/** Returns whether `size` of the voters are all linked to each other. */
function hasClique(voters: readonly Voter[], size: number, areLinked: AreLinked): boolean {
  if (size === 0) return true;
  return voters.some((voter, i) => {
    const linked = voters.slice(i + 1).filter((other) => areLinked(voter, other));
    return hasClique(linked, size - 1, areLinked);
  });
}
