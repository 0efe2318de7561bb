/** The data of the Raft view. */
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { MemberReachability, NodeProcessState, NodeRole } from '../overview/overview.ts';

/** How a leader sees one other member (Raft thesis, 10.2.1; the states are those of etcd's progress). */
export interface FollowerView {
  /** The member's name, or its ID in hex if it has no name yet. */
  name: string;
  memberId: string;
  match: number;
  next: number;
  state: 'probe' | 'replicate' | 'snapshot';
  /** The number of unacknowledged append messages. */
  inflight: number;
  recentActive: boolean;
  learner: boolean;
  /** The round-trip time of the latest heartbeat; null if none was measured. */
  roundTripMs: number | null;
}

/** The faults injected into a member. Each link is named after the member at its other end. */
export interface FaultsView {
  links: {
    peer: string;
    cutOutgoing: boolean;
    cutIncoming: boolean;
    delayMs: number;
    /** The number of messages dropped per thousand. */
    lossPerMille: number;
  }[];
  disk: { syncDelayMs: number; error: 'none' | 'full' | 'broken' };
  /** How long the responses to clients are held back. Absent if they are not. */
  responseDelayMs?: number | undefined;
  /** When the last fault is cleared automatically; null if one is not. */
  endsAtMs: number | null;
  /** The end of each fault that has one, by the name of its field. `peer` is empty unless it is a link's. */
  ends?: { peer: string; field: string; atMs: number }[];
}

export interface NodeFaults {
  node: string;
  faults: FaultsView;
}

export interface RaftMemberView {
  name: string;
  memberId: string | null;
  /**
   * inspect: a bundled node reports all fields. status: etcd reports only role, term and indexes. null: no response.
   */
  source: 'inspect' | 'status' | null;
  reach: MemberReachability;
  /** Why the member is unreachable. */
  error: string | null;
  process: NodeProcessState | null;
  role: NodeRole;
  term: number | null;
  /** The name of the member that it voted for in this term; null if it has not voted or does not report it. */
  vote: string | null;
  leader: string | null;
  commit: number | null;
  applied: number | null;
  lastIndex: number | null;
  lastTerm: number | null;
  /** For a follower: the time since it last heard from the leader, and its election timeout. */
  election: { elapsedMs: number; deadlineMs: number } | null;
  log: RaftLogView | null;
  /** A snapshot is replacing its state. */
  installing: boolean;
  /** Only the leader reports followers. */
  followers: FollowerView[];
  /** null if the member does not support fault injection. */
  faults: FaultsView | null;
  /** For an etcd member whose /metrics the app can read. */
  metrics: RaftMetricsView | null;
}

export interface RaftLogView {
  walBytes: number;
  walSegments: number;
  /** The index of the last entry that has been compacted from the log. */
  compactedIndex: number;
  /** The last index of the snapshot installed since the member started; 0 if there was none. */
  snapshotIndex: number;
}

/** Metrics that Status does not include. A field is null if the member does not export it. */
export interface RaftMetricsView {
  leaderChanges: number | null;
  pendingProposals: number | null;
  failedProposals: number | null;
  slowApplies: number | null;
  /** The mean WAL fsync time over the last few seconds. */
  walSyncMs: number | null;
  /** The mean round-trip time to each connected member over the last few seconds. */
  roundTrips: { name: string; ms: number }[];
  /** The names of the members to which it has no connection. */
  disconnected: string[];
}

/** An event of one member. Raft events come from the member; process and reachability events from the app. */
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
    | 'voteRefused'
    | 'entriesReplaced'
    | 'killed'
    | 'crashed'
    | 'stopped'
    | 'paused'
    | 'resumed'
    | 'unreachable'
    | 'reachable';
  term: number;
  role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  /** The leader, the recipient of a snapshot, or the refused candidate; null if none applies. */
  member: string | null;
  index: number;
  /** For `faults`: what changed, if the node reports it. `reduced` leaves other faults active. */
  faultChange?: 'injected' | 'reduced' | 'healed';
  /** For `voteRefused`: how often the vote was refused. For `entriesReplaced`: the number of entries from `index` on. */
  count?: number;
  /** For a won election: the other members whose votes decided it, if the node reports them. */
  voters?: string[];
  /** For a won election: the preceding time without a leader, as in the overview. */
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

export type EntryActionName =
  | 'other'
  | 'startTerm'
  | 'put'
  | 'delete'
  | 'deleteRange'
  | 'transaction'
  | 'compact'
  | 'grantLease'
  | 'revokeLease'
  | 'checkpointLeases'
  | 'changeAlarm'
  | 'publishMember'
  | 'setVersion'
  | 'changeMembers'
  | 'changeAccess'
  | 'logIn';

/** What a log entry does. Its index and term identify it on every node. */
export interface LogEntryView {
  index: number;
  term: number;
  action: EntryActionName;
  /** The first key that it may write. Null if there is none, or if authentication is enabled and the user is not root. */
  key: Uint8Array | null;
  /** `key` is only the start of a long key. */
  isKeyCut: boolean;
}

/** The end of one node's log. */
export interface NodeLogView {
  node: string;
  /** The first index of each of the newest terms, oldest first. Earlier entries are compacted or not reported. */
  terms: { index: number; term: number }[];
  lastIndex: number;
  /** The node knows the entries up to this index as committed. */
  commit: number;
  /** The entries from this index on conflict with the leader's log; null if none is known to. */
  conflictIndex: number | null;
  /** When the node last responded, if it no longer does; otherwise null. */
  staleSinceMs: number | null;
}

export interface LogsView {
  /** Only the members that have reported a log. */
  nodes: NodeLogView[];
  /** The newest entries of all nodes, each listed once. */
  entries: LogEntryView[];
}

export interface RaftView {
  members: RaftMemberView[];
  /** Absent if no node reports its log, as for etcd and database nodes. */
  logs?: LogsView;
  leader: string | null;
  /** As in ClusterSummary. */
  isLeaderUnknown?: boolean;
  term: number | null;
  quorum: number;
  /** Newest first, bounded. */
  events: RaftEventView[];
  /** The heartbeat interval and minimum election timeout, if a member reports them. */
  timing: { heartbeatMs: number; electionMs: number } | null;
  /** At least one member supports fault injection. */
  faultLab: boolean;
  atMs: number;
}

export const RAFT_STREAMS = {
  /** Sends the Raft state of every member about twice a second. */
  'raft.follow': {
    input: inCluster({}),
    output: gives<RaftView>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Sends the nodes that have injected link or disk faults: immediately, and whenever that changes. */
  'faults.follow': {
    input: inCluster({}),
    output: gives<NodeFaults[]>(),
    effect: 'read',
    cost: 'constant',
    needs: 'faults',
  },
} as const satisfies Calls;
