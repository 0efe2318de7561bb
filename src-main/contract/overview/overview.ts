import type { ClusterSummary } from '../clusters/summary.ts';
import { type Calls, gives } from '../define.ts';
import type { Diagnosis } from '../diagnosis/findings.ts';
import { inCluster } from '../fields.ts';
import type { Quorum } from '../members/quorum.ts';
import type { Cause } from '../startup/verdict.ts';

export type NodeProcessState =
  | 'stopped'
  | 'starting'
  | 'running'
  | 'paused'
  | 'stopping'
  | 'crashed'
  | 'backoff'
  /** A process has the node's pid, but may be another program. */
  | 'unknown';

/** A node on a database is 'serving', or 'waiting' while it cannot reach the database. */
export type NodeRole =
  'leader' | 'follower' | 'candidate' | 'learner' | 'serving' | 'waiting' | 'down' | 'unknown';

/**
 * Whether the app can reach a member.
 * - answers: it responds to Status.
 * - refuses: it is running, but rejects Status from this user.
 * - silent: it should respond at a known address, but does not.
 * - unseen: it is not routable from this machine.
 */
export type MemberReachability = 'answers' | 'refuses' | 'silent' | 'unseen';

export interface NodeView {
  /** Unique within the cluster, even if members share a name. */
  name: string;
  /** Member id in hex, once known. */
  memberId: string | null;
  role: NodeRole;
  reach: MemberReachability;
  isLearner: boolean;
  /** Whether the member makes progress, and so counts towards the quorum; null if that is unknown. */
  isWorking: boolean | null;
  /** The member has left the cluster, and only its row in the database remains. */
  isStale?: true;
  /** The names of the members to which it has no connection, according to either end. */
  cutFrom: string[];
  /** The address at which the member responds; empty if there is none. */
  clientUrl: string;
  peerUrl: string | null;
  term: number | null;
  commitIndex: number | null;
  appliedIndex: number | null;
  dbSizeBytes: number | null;
  dbSizeInUseBytes: number | null;
  /** The member's own quota; null if it is unknown. */
  quotaBytes: number | null;
  version: string | null;
  /** Round trip of the last Status call. */
  latencyMs: number | null;
  /** Why the member is unreachable, in one line. */
  error: string | null;
  /** The problems that the node itself reports, such as "NOSPACE". */
  warnings: string[];
  /** Set while a defragmentation that this app started is running on the member. */
  isDefragmenting?: boolean;
  /** Local clusters only. */
  process: {
    state: NodeProcessState;
    pid: number | null;
    startedAtMs: number | null;
    restarts: number;
    nextRestartAtMs: number | null;
    /** How the process last exited, such as "killed by SIGKILL" or "exited with code 1: …". */
    lastExit: string | null;
    /** Set if the node's output shows a known cause of that exit. */
    exitCause?: Cause;
    /** Set while the server on a starting node's client port was not started with its arguments. */
    hasOtherServer?: true;
  } | null;
}

/** An event that the app observed in a cluster, such as a leader change, start, crash or compaction. */
export interface ClusterEvent {
  id: number;
  atMs: number;
  node: string | null;
  kind:
    | 'leader'
    | 'noLeader'
    | 'database'
    | 'noDatabase'
    | 'started'
    | 'stopped'
    | 'killed'
    | 'crashed'
    | 'restarting'
    | 'paused'
    | 'resumed'
    | 'suspended'
    | 'alarm'
    | 'compacted'
    | 'defragmented'
    | 'added'
    | 'removed'
    | 'reachable'
    | 'unreachable';
  /** One line in English. The renderer may build its own text from `kind` and `detail` instead. */
  text: string;
  /**
   * A 'leader' event has `term` and at most one duration: `noLeaderMs` (the observed time without a leader), `withinMs`
   * (an upper bound for that time) or `electedWithinMs` (the election was not observed, and took place at most this
   * long before `atMs`). `unseen` marks a leader that was already leading when monitoring started, and `replaced` one
   * whose cluster was restored or re-created.
   * A 'noLeader' event with `unconfirmed` was reported only by its `node`.
   */
  detail: Record<string, string | number>;
}

export interface ClusterOverview {
  cluster: ClusterSummary;
  clusterIdHex: string | null;
  /** Highest revision seen on any member. */
  revision: number | null;
  leader: string | null;
  /** A read has reached a quorum, but the members do not name their leader to this user. */
  isLeaderHidden?: true;
  /** The last read has reached a quorum. A member that hangs delays `health`, but not this. */
  hasServedRead?: true;
  term: number | null;
  /** When the leader was first observed. For nodes on a database, when the database was first reachable. */
  leaderSinceMs: number | null;
  /** The election was observed. Otherwise the leader may have been elected earlier. */
  isLeaderSinceExact: boolean;
  /** Set while the cluster does not serve this app. It may have a leader: see `isLeaderUnknown`. */
  noLeaderSinceMs: number | null;
  quorum: number;
  /** The voters, and how many of them count towards the quorum. On a database, one node is enough. */
  voting: Quorum;
  nodes: NodeView[];
  /** It has no checks for a stopped cluster, a snapshot, ZooKeeper or Consul. */
  diagnosis: Diagnosis;
  /** Newest first, bounded. */
  events: ClusterEvent[];
  atMs: number;
}

export const OVERVIEW_STREAMS = {
  /** Sends the complete overview immediately, after every change of a node, and every one to two seconds. */
  'cluster.overview': {
    input: inCluster({}),
    output: gives<ClusterOverview>(),
    effect: 'read',
    // The diagnosis counts the leases now and then, for which etcd must list their IDs.
    cost: 'store',
  },
} as const satisfies Calls;
