/** What the Raft view is shown. */
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { MemberReach, NodeProcessState, NodeRole } from '../overview/overview.ts';

/** How a leader sees one other member (Raft thesis, 10.2.1; the states are those of etcd's progress). */
export interface FollowerView {
  /** Name, or the id in hex where it has none yet. */
  name: string;
  memberId: string;
  match: number;
  next: number;
  state: 'probe' | 'replicate' | 'snapshot';
  /** Appends under way. */
  inflight: number;
  recentActive: boolean;
  learner: boolean;
  /** The newest heartbeat's, there and back; null if none was measured. */
  roundTripMs: number | null;
}

/** What is wrong with a member on purpose. Links by the name of the member at the other end. */
export interface FaultsView {
  links: {
    peer: string;
    cutOutgoing: boolean;
    cutIncoming: boolean;
    delayMs: number;
    /** Of a thousand messages so many are lost. */
    lossPerMille: number;
  }[];
  disk: { syncDelayMs: number; error: 'none' | 'full' | 'broken' };
  /** When all of it ends by itself; null: not by itself. */
  endsAtMs: number | null;
}

export interface RaftMemberView {
  name: string;
  memberId: string | null;
  /** Our nodes tell all of it; etcd's Status tells role, term and indexes; null: it does not answer. */
  source: 'inspect' | 'status' | null;
  reach: MemberReach;
  /** Why it does not answer. */
  error: string | null;
  process: NodeProcessState | null;
  role: NodeRole;
  term: number | null;
  /** Whom it voted for in this term, by name; null for nobody, or not told. */
  vote: string | null;
  leader: string | null;
  commit: number | null;
  applied: number | null;
  firstIndex: number | null;
  lastIndex: number | null;
  lastTerm: number | null;
  /** Of a follower: time since it heard its leader, and when it would ask for an election. */
  election: { elapsedMs: number; deadlineMs: number } | null;
  log: RaftLogView | null;
  /** A snapshot is replacing its state. */
  installing: boolean;
  /** Of the leader. */
  followers: FollowerView[];
  /** null: it cannot be disturbed. */
  faults: FaultsView | null;
  /** Of an etcd that is none of ours, where it serves /metrics to us. */
  metrics: RaftMetricsView | null;
}

export interface RaftLogView {
  walBytes: number;
  walSegments: number;
  /** Newest entry that is gone from the log: the state stands for all up to it. */
  compactedIndex: number;
  /** Up to which entry a snapshot replaced the state since the start; 0: none did. */
  snapshotIndex: number;
}

/** What Status does not tell; null for what the member does not count. */
export interface RaftMetricsView {
  leaderChanges: number | null;
  pendingProposals: number | null;
  failedProposals: number | null;
  slowApplies: number | null;
  /** Mean of the log's syncs of the last seconds. */
  walSyncMs: number | null;
  /** To the other members, mean of the last seconds. */
  roundTrips: { name: string; ms: number }[];
}

/** What happened to one member: its Raft by its own account, its process and its answers as the app saw them. */
export interface RaftEventView {
  id: string;
  atMs: number;
  node: string;
  kind:
    | 'started'
    | 'role'
    | 'leaderKnown'
    | 'leaderLost'
    | 'confChange'
    | 'snapshotSent'
    | 'snapshotFailed'
    | 'snapshotInstalled'
    | 'faults'
    | 'killed'
    | 'crashed'
    | 'stopped'
    | 'paused'
    | 'resumed'
    | 'unreachable'
    | 'reachable';
  term: number;
  role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  /** The leader, or the member that a snapshot went to; null for nobody. */
  member: string | null;
  index: number;
  /** Of a won election: how long there was no leader before, as the overview tells it. */
  noLeaderMs?: number;
  /** For a won election: an upper bound for the time without a leader, if that was not measured. */
  withinMs?: number;
  /** The change of leader was not observed. It took place at most this long before `atMs`. */
  electedWithinMs?: number;
  /** For 'leaderKnown': the cluster was restored or re-created, so earlier terms are not comparable. */
  isReplaced?: true;
  /** For 'unreachable': this app is defragmenting the member. */
  cause?: 'defragmentation';
}

export interface RaftView {
  members: RaftMemberView[];
  leader: string | null;
  /** As in ClusterSummary. */
  isLeaderUnknown?: boolean;
  term: number | null;
  quorum: number;
  /** Newest first, bounded. */
  events: RaftEventView[];
  /** Heartbeat and least election time-out, where a member tells. */
  timing: { heartbeatMs: number; electionMs: number } | null;
  /** Some member can be disturbed on purpose. */
  faultLab: boolean;
  atMs: number;
}

export const RAFT_STREAMS = {
  /** Raft of every member, about twice a second. */
  'raft.follow': {
    input: inCluster({}),
    output: gives<RaftView>(),
    effect: 'read',
  },
} as const satisfies Calls;
