import type { Random } from '#base/prng.ts';
import type { ConfState, Entry, HardState, Message, SnapshotMeta } from '#proto/raftdeck/raft.ts';

export type { ConfState, Entry, HardState, Message, SnapshotMeta };

/** A member's Raft id. 0n means no member. */
export type RaftId = bigint;
export const NONE: RaftId = 0n;

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

export interface RaftConfig {
  id: RaftId;
  /** The minimum election timeout. Each actual timeout is drawn from [electionTicks, 2 * electionTicks). */
  electionTicks: number;
  heartbeatTicks: number;
  /**
   * The heartbeat interval of an idle leader. Such heartbeats (`calm` on the wire) only show that it is alive, and few
   * of them require a response. If absent, the interval is always `heartbeatTicks`.
   */
  idleHeartbeatTicks?: number;
  /** Pre-vote (thesis 9.6): a rejoining member cannot disturb a working leader. */
  preVote: boolean;
  /** A leader that has not heard from a quorum for an election timeout steps down (thesis 6.2). */
  checkQuorum: boolean;
  maxBytesPerAppend: number;
  maxInflightAppends: number;
  /** Proposals are rejected while the uncommitted entries exceed this size. */
  maxUncommittedBytes: number;
  /**
   * Saves messages (thrift.ts). Read rounds go only to a quorum, and an append that carries only a commit index gets no
   * response. The driver must call `sendHeldRound` if `heldRound` stays the same for long.
   */
  thrifty?: boolean;
  random: Random;
}

/** The state recovered from disk on a restart. A new member starts with an empty log and its configuration. */
export interface RaftRestore {
  hardState: HardState;
  confState: ConfState;
  /** The log starts after this entry. Index and term are 0 if the log was never compacted. */
  snapshot: { index: number; term: number };
  /** Contiguous entries, starting at snapshot.index + 1. */
  entries: Entry[];
  /** Applied index of the state machine: snapshot.index <= applied <= hardState.commit. */
  applied: number;
}

/**
 * The work that the driver must do, in this order: persist hardState and entries (or the snapshot) with one sync, call
 * `persisted`, and send messagesAfterPersist. `messages` are sent immediately, in parallel with the sync (thesis
 * 10.2.1). Committed entries are handed out only once they are locally persisted, so the applied index never passes the
 * local log.
 */
export interface Ready {
  /**
   * Set when the term, vote or commit index changed. Always write it, in order. A new commit index alone needs no sync.
   */
  hardState: HardState | undefined;
  /**
   * True if the write has entries, a snapshot, or a new term or vote, and must be synced before messagesAfterPersist
   * are sent. Otherwise the write may wait for a later sync, and the messages are sent once every earlier Ready is
   * durable.
   */
  mustSync: boolean;
  /** Entries to append. If the first overlaps the log, it replaces that entry and all later ones. */
  entries: Entry[];
  /**
   * A snapshot from the leader. The driver already has its data, replaces the state with it, and calls
   * `snapshotInstalled`. Until then no Ready has `entries` or `committed`. The snapshot's marker in the write-ahead log
   * drops all entries there, unless the log contains the snapshot's (index, term).
   */
  snapshot: SnapshotMeta | undefined;
  messages: Message[];
  messagesAfterPersist: Message[];
  committed: Entry[];
  /**
   * Confirmed reads. Serve each context once applied >= index. Index -1 means that the read was rejected and should be
   * retried.
   */
  readStates: { context: number; index: number }[];
}

/** The leader's view of another member (thesis 10.2.1 and etcd's progress states). */
export interface ProgressView {
  id: RaftId;
  match: number;
  next: number;
  state: 'probe' | 'replicate' | 'snapshot';
  inflight: number;
  recentActive: boolean;
  learner: boolean;
}

export interface RaftStatus {
  id: RaftId;
  role: Role;
  term: number;
  vote: RaftId;
  leader: RaftId;
  commit: number;
  applied: number;
  firstIndex: number;
  lastIndex: number;
  lastTerm: number;
  confState: ConfState;
  /** Ticks since the last leader message, granted vote or campaign. On a leader, ticks since the last quorum check. */
  electionElapsed: number;
  /** The effective election timeout, in ticks. */
  electionTimeout: number;
  progress: ProgressView[];
}

export type ProposeResult =
  | 'ok'
  | 'noLeader'
  | 'forwarded'
  | 'tooManyUncommitted'
  | 'transferring'
  /** An earlier configuration change is not applied yet, or the configuration is still joint. */
  | 'confChangePending'
  /** The change is invalid for the current configuration, for example because it removes the last voter. */
  | 'invalidConfChange';
