import type { ClusterSummary } from '../clusters/summary.ts';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { Quorum } from '../members/quorum.ts';

export type NodeProcessState =
  | 'stopped'
  | 'starting'
  | 'running'
  | 'paused'
  | 'stopping'
  | 'crashed'
  | 'backoff';

/** Nodes on a database all do the same: one is 'serving', or 'waiting' while the database does not answer it. */
export type NodeRole =
  | 'leader'
  | 'follower'
  | 'candidate'
  | 'learner'
  | 'serving'
  | 'waiting'
  | 'down'
  | 'unknown';

/**
 * What the app can see of a member. 'refuses': it lives, but tells this user nothing of itself;
 * 'silent': it should answer here, and does not; 'unseen': nothing leads to it from here.
 */
export type MemberReach = 'answers' | 'refuses' | 'silent' | 'unseen';

export interface NodeView {
  /** Unique in its cluster, even where members share a name. */
  name: string;
  /** Member id in hex, once known. */
  memberId: string | null;
  role: NodeRole;
  reach: MemberReach;
  /** Where it answers; empty if it does not answer anywhere. */
  clientUrl: string;
  peerUrl: string | null;
  term: number | null;
  commitIndex: number | null;
  appliedIndex: number | null;
  dbSizeBytes: number | null;
  dbSizeInUseBytes: number | null;
  version: string | null;
  /** Round trip of the last Status call. */
  latencyMs: number | null;
  /** Why it does not answer, in one line. */
  error: string | null;
  /** What the node itself reports as wrong, e.g. "NOSPACE". */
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
    /** How it ended last, e.g. "killed by SIGKILL", "exited with code 1: …". */
    lastExit: string | null;
  } | null;
}

/** What happened in a cluster as the app saw it: leader changes, starts, crashes, compactions. */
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
    | 'alarm'
    | 'compacted'
    | 'defragmented'
    | 'added'
    | 'removed'
    | 'reachable'
    | 'unreachable';
  /** English one-liner; the renderer may word it by kind and detail instead. */
  text: string;
  /**
   * A 'leader' event has `term` and at most one duration: `noLeaderMs` (the observed time without a
   * leader), `withinMs` (an upper bound for that time) or `electedWithinMs` (the election was not
   * observed, and took place at most this long before `atMs`). `unseen` marks a leader that was found
   * in office, and `replaced` one whose cluster was restored or re-created.
   * A 'noLeader' event with `unconfirmed` is the report of its node alone.
   */
  detail: Record<string, string | number>;
}

export interface ClusterOverview {
  cluster: ClusterSummary;
  clusterIdHex: string | null;
  /** Highest revision seen on any member. */
  revision: number | null;
  leader: string | null;
  term: number | null;
  /** When it was first seen to lead; of nodes on a database, when that was first seen to answer. */
  leaderSinceMs: number | null;
  /** Somebody looked when it won; otherwise it may have led for longer than is known. */
  isLeaderSinceExact: boolean;
  /** Set while the cluster does not serve this app. It may have a leader: see `isLeaderUnknown`. */
  noLeaderSinceMs: number | null;
  quorum: number;
  /** The voters and how many of them a quorum can count on now. Of nodes on a database one is enough. */
  voting: Quorum;
  nodes: NodeView[];
  /** Newest first, bounded. */
  events: ClusterEvent[];
  atMs: number;
}

export const OVERVIEW_STREAMS = {
  /** The whole overview, at once, after every change of a node and about once a second. */
  'cluster.overview': {
    input: inCluster({}),
    output: gives<ClusterOverview>(),
    effect: 'read',
  },
} as const satisfies Calls;
