/**
 * The record of a run that the oracles check, as plain data. Keys and values are latin1 strings, and lease and member
 * ids are hex strings. Times are simulated milliseconds (or wall-clock time for real processes) from one clock that
 * faults do not affect.
 */

/** A key-value pair as returned in a response. */
export interface KeyValue {
  key: string;
  value: string;
  createRevision: number;
  modRevision: number;
  version: number;
  /** '0' for none. */
  lease: string;
}

/**
 * Why an operation has no output. definite: it has not taken effect and never will. unknown: it may have taken effect,
 * may do so later, or may never do so.
 */
export type Failure = 'definite' | 'unknown';

export type Outcome<Output> =
  | { ok: true; output: Output }
  /** `code` is the node's error code, or the client's own 'Crashed', 'Unreachable' or 'ClientTimeout'. */
  | { ok: false; error: Failure; code: string };

/** One call of one client. A client has one call in flight at a time. */
interface Call<Kind extends string, Input, Output> {
  /** Unique in the history, in order of invocation. */
  id: number;
  kind: Kind;
  client: number;
  /** The name of the member that received the call. */
  member: string;
  /** The key of the call, or '' if it has no single key. */
  key: string;
  input: Input;
  outcome: Outcome<Output>;
  invokedMs: number;
  /** When the client learned the outcome, or Infinity if the call never returned. */
  returnedMs: number;
}

/** The header revision: that of the write, or the current revision when a read was served. */
interface AtRevision {
  revision: number;
}

/** One operation in a transaction's branch. */
export type TxnStep =
  | { kind: 'put'; key: string; value: string; lease: string }
  | { kind: 'delete'; key: string }
  /** An absent or zero `revision` reads the current state. Any other value reads the past. */
  | { kind: 'get'; key: string; revision?: number };
export type TxnStepOutput =
  { kind: 'put' } | { kind: 'delete'; deleted: number } | { kind: 'get'; kv: KeyValue | undefined };
/** True if the key has this modification revision. 0 means that the key does not exist. */
export interface TxnCompare {
  key: string;
  modRevision: number;
}

export type Put = Call<'put', { value: string; lease: string }, AtRevision>;
/** `revision` 0 reads the latest state, and any other value the past. A serializable read may be arbitrarily stale. */
export type Get = Call<
  'get',
  { serializable: boolean; revision: number },
  AtRevision & { kv: KeyValue | undefined }
>;
export type Delete = Call<'delete', Record<string, never>, AtRevision & { deleted: number }>;
/**
 * Puts `value` if the key's modification revision is `expectedModRevision` (0 for a missing key). Otherwise returns the
 * current value.
 */
export type Cas = Call<
  'cas',
  { expectedModRevision: number; value: string },
  AtRevision & { succeeded: boolean; kv: KeyValue | undefined }
>;
/**
 * Appends `item` to a comma-separated list, as a transaction that puts the complete new list `value` if the key is
 * still at `expectedModRevision`. Otherwise returns the current value.
 */
export type Append = Call<
  'append',
  { item: string; expectedModRevision: number; value: string },
  AtRevision & { succeeded: boolean; kv: KeyValue | undefined }
>;
/** Runs `success` if all compares hold and `failure` otherwise, atomically in one revision. No key is put twice. */
export type Txn = Call<
  'txn',
  { compares: TxnCompare[]; success: TxnStep[]; failure: TxnStep[] },
  AtRevision & { succeeded: boolean; steps: TxnStepOutput[] }
>;
/** Reads [key, end) in key order. An end of '\0' means the end of the keyspace. */
export type Range = Call<
  'range',
  { end: string; serializable: boolean; revision: number },
  AtRevision & { kvs: KeyValue[]; count: number }
>;

export type LeaseGrant = Call<
  'leaseGrant',
  { lease: string; ttlSeconds: number },
  /** The granted TTL, which may exceed the requested one. */
  AtRevision & { ttlSeconds: number }
>;
/** `ttlSeconds` is 0 if the lease does not exist. */
export type LeaseKeepAlive = Call<
  'leaseKeepAlive',
  { lease: string },
  AtRevision & { ttlSeconds: number }
>;
export type LeaseRevoke = Call<'leaseRevoke', { lease: string }, AtRevision>;
/** `ttlSeconds` is the remaining TTL, or -1 if the lease does not exist. */
export type LeaseTimeToLive = Call<
  'leaseTimeToLive',
  { lease: string },
  AtRevision & { ttlSeconds: number; grantedTtlSeconds: number; keys: string[] }
>;

export type Compact = Call<'compact', { revision: number; physical: boolean }, AtRevision>;
export type Defragment = Call<'defragment', Record<string, never>, AtRevision>;
export type AlarmDisarm = Call<'alarmDisarm', { member: string }, AtRevision>;
/** Membership changes and leadership transfers. `member` is the target's id, or '' if it has none yet. */
export type Administer = Call<
  'memberAdd' | 'memberAddLearner' | 'memberPromote' | 'memberRemove' | 'moveLeader',
  { member: string },
  AtRevision & { member: string }
>;

/** The operations on keys, to which linearizability applies. */
export type KvOperation = Put | Get | Delete | Cas | Append | Txn | Range;
export type LeaseOperation = LeaseGrant | LeaseKeepAlive | LeaseRevoke | LeaseTimeToLive;
export type Operation =
  KvOperation | LeaseOperation | Compact | Defragment | AlarmDisarm | Administer;

export interface WatchedEvent {
  type: 'put' | 'delete';
  kv: KeyValue;
  /** Set only with prevKv, and only if a previous value exists and is not compacted. */
  prevKv: KeyValue | undefined;
}

/** What a watch client received, in order of arrival. */
export type WatchItem =
  /** One response with complete revisions. If `fragment` is set, the last revision continues in the next response. */
  | { kind: 'events'; atMs: number; revision: number; events: WatchedEvent[]; fragment: boolean }
  /** Progress notification: everything up to `revision` was delivered. */
  | { kind: 'progress'; atMs: number; revision: number }
  /** The stream ended, and the client reopened it at the revision after the last one that it received. */
  | { kind: 'resumed'; atMs: number; member: string; startRevision: number }
  /** The node cancelled the watch because its revision is compacted. Only `restarted` may follow. */
  | { kind: 'compacted'; atMs: number; compactRevision: number }
  /** After `compacted`, the client skipped the missed events and started again. */
  | { kind: 'restarted'; atMs: number; member: string; startRevision: number };

export interface WatchStream {
  watchId: number;
  client: number;
  /** Member of the first stream. */
  member: string;
  spec: {
    key: string;
    /** '' means the single key, and '\0' the end of the keyspace. */
    end: string;
    /** The requested start revision. 0 means "from now on". */
    startRevision: number;
    prevKv: boolean;
    noPut: boolean;
    noDelete: boolean;
    progressNotify: boolean;
  };
  /** When the watch was requested. */
  startedMs: number;
  /**
   * The header revision of the "created" response, after which a start revision of 0 begins. Undefined if none arrived.
   */
  createdRevision: number | undefined;
  createdMs: number | undefined;
  items: WatchItem[];
  /** Whether the client cancelled the watch. */
  cancelled: boolean;
  /** The run ended with a long enough fault-free period, so every event up to the final revision must have arrived. */
  settled: boolean;
}

/** A lease event as the members applied it, with the time of the first member that did. */
export interface LeaseEvent {
  lease: string;
  kind: 'granted' | 'gone';
  atMs: number;
  /** Revision of the member after it was applied. */
  revision: number;
  /** Granted seconds; 0 for 'gone'. */
  ttlSeconds: number;
  /** For 'gone': the attached keys that were deleted with the lease. */
  keys: string[];
}

export interface KvHash {
  revision: number;
  compactRevision: number;
  hash: number;
}

/** The observable state of one running member at one moment. */
export interface MemberObservation {
  atMs: number;
  member: string;
  memberId: string;
  /** The number of times that the member has started. A restart loses whatever was not durable. */
  incarnation: number;
  role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  term: number;
  /** '0' for none. */
  vote: string;
  leader: string;
  commit: number;
  applied: number;
  firstIndex: number;
  lastIndex: number;
  /** The revision of the state, and its compaction revision (0 for none). */
  revision: number;
  compactRevision: number;
  voters: string[];
  learners: string[];
  /** 'NOSPACE' or 'CORRUPT', with the affected member. */
  alarms: { member: string; alarm: string }[];
  /** Bytes of the state as the quota counts them. */
  stateBytes: number;
  hash: KvHash | undefined;
}

/** One entry of a member's log. `digest` is a hash of its type and data. */
export interface LogEntry {
  index: number;
  term: number;
  digest: number;
}

/** A periodic sample of a member's complete log. */
export interface LogObservation {
  atMs: number;
  member: string;
  incarnation: number;
  term: number;
  role: MemberObservation['role'];
  commit: number;
  entries: LogEntry[];
}

/** An entry that a member applied; in order per member and incarnation. */
export interface AppliedEntry extends LogEntry {
  atMs: number;
  member: string;
  incarnation: number;
  /** Revision after it. */
  revision: number;
}

/** The changes of one revision, read from the history of the first member that applied it. */
export interface AppliedWrite {
  atMs: number;
  revision: number;
  effects: { type: 'put' | 'delete'; key: string; value: string; lease: string }[];
}

/** A fault that was injected into the cluster. Traces print it, and some oracles take it into account. */
export interface FaultEvent {
  atMs: number;
  kind: string;
  /** Names of the members concerned. */
  members: string[];
  detail: string;
  /** The time from removing the fault until every member responded again. Undefined if it was not measured. */
  healedInMs?: number;
}

export interface History {
  seed: number;
  quotaBytes: number;
  /** The election timeout, by which leases are extended when the leader changes. */
  electionTimeoutMs: number;
  /** The maximum relative deviation of a member's clock rate from true time, e.g. 0.05. */
  maxClockDrift: number;
  operations: Operation[];
  watches: WatchStream[];
  leases: LeaseEvent[];
  observations: MemberObservation[];
  logs: LogObservation[];
  applied: AppliedEntry[];
  /**
   * All compactions, including automatic ones, as the first member applied them. Undefined if they were not observable.
   */
  compactions?: { atMs: number; revision: number }[];
  /** The changes of every revision. Undefined if the members' state was not observable. */
  writes?: AppliedWrite[];
  faults: FaultEvent[];
  /** The complete state and its revision after the liveness phase. Undefined if the run did not get that far. */
  final:
    | { atMs: number; revision: number; kvs: KeyValue[]; leases: string[]; hashes: KvHash[] }
    | undefined;
}
