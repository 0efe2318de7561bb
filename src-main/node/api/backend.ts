import type { KeyValue } from '#proto/etcd/kv.ts';
import type {
  Member,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { LogTail, RaftResponse } from '#proto/raftdeck/inspect.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type {
  ApplyResponses,
  InternalRequestBody,
  RequestKind,
  StateMachine,
} from '../apply/types.ts';
import type { KvHash } from '../bolt/hash.ts';
import type { NodeErrorCode } from '../errors.ts';
import type { ClientFailures } from '../faults/client-failures.ts';
import type { Faults } from '../faults/faults.ts';
import type { LeaseView } from '../lease/types.ts';
import type { MemberEvents } from '../metrics/member-events.ts';
import type { Pacer } from '../mvcc/pacer.ts';
import type { RaftStatus } from '../raft/types.ts';
import type { RequestRecorder } from '../requests/recorder.ts';
import type { CallContext } from '../rpc/service.ts';
import type { StoreSize } from '../storage/types.ts';
import type { EncodedRange } from './kv/range-writer.ts';

export interface NodeStatus {
  leader: bigint;
  raftTerm: number;
  commitIndex: number;
  appliedIndex: number;
  isLearner: boolean;
  /** In etcd's wording: "NOSPACE", "etcdserver: no leader". */
  errors: string[];
}

export interface NodeLimits {
  maxTxnOps: number;
  maxRequestBytes: number;
  /** Shorter TTLs are raised to this, because a lease must outlive an election. */
  minLeaseTtlSeconds: number;
}

/** A point-in-time copy of the state in etcd's database format. The caller must close it. */
export interface StateSnapshot {
  readonly bytes: number;
  /** Chunks of 32 KiB; the last may be shorter. */
  readonly chunks: AsyncIterable<Buffer>;
  close(): Promise<void>;
}

/** The caller that waits for a response. An AbortSignal fits, but passing the call context is cheaper. */
export interface Caller {
  /** True if the call was cancelled. A request that has not been proposed yet is then dropped. */
  readonly aborted: boolean;
}

/** The state that every node has in memory, wherever its keys are stored. */
export type KnownState = Pick<
  StateMachine,
  | 'access'
  | 'alarms'
  | 'appliedIndex'
  | 'clusterVersion'
  | 'compactRevision'
  | 'hub'
  | 'keyCount'
  | 'operations'
  | 'revision'
  | 'users'
>;

/** Returns a call's current principal. Call it for each operation, because a call can outlive its token. Throws InvalidAuthToken. */
export type CurrentPrincipal = () => Principal | undefined;

export interface FoundKeys {
  kvs: KeyValue[];
  /** The revision of the read. */
  revision: number;
}

/**
 * Reads keys and leases from local storage or a database. Reads are linearizable unless the request is serializable. A
 * principal's permissions are checked at the moment of the read. Every method throws NodeError.
 */
export interface StateReads {
  range(
    request: RangeRequest,
    caller: CallContext,
    principal: CurrentPrincipal,
  ): Promise<RangeResponse | EncodedRange>;
  /** Runs a read-only transaction. */
  txn(request: TxnRequest, caller: CallContext, principal: CurrentPrincipal): Promise<TxnResponse>;
  /** Reads decoded keys for the node's own use. */
  keys(
    request: RangeRequest,
    principal: CurrentPrincipal,
    signal?: AbortSignal,
  ): Promise<FoundKeys>;
  /** Lists the leases, without a read barrier. */
  leases(): Promise<LeaseView[]>;
  /** Lists a lease's keys in order, without a read barrier. */
  leaseKeys(id: bigint): Promise<Buffer[]>;
  /** Resolves once the history up to that revision is removed. */
  compacted(revision: number): Promise<void>;
}

/** A read barrier that began after a request arrived. */
export interface PassedBarrier {
  /** The term whose leader confirmed it. */
  readonly term: number;
  /** A committed index that is at least the barrier's read index. */
  readonly index: number;
}

/** Whether this run of a member has caught up with the cluster once. */
export interface CatchUpState {
  readonly isDone: boolean;
  /**
   * Resolves once the member has caught up, or has found no leader and has a copy of the cluster's state to serve stale
   * reads from. Throws NodeError.
   */
  waitOrAcceptStale(): Promise<void>;
}

/** The interface between the gRPC services and a node. server/ and database/ implement it. */
export interface Backend {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly state: KnownState;
  /**
   * True if the state is in a database that other nodes also write to. A watch must then read the current revision
   * first.
   */
  readonly isStateless?: boolean;
  /** Undefined for a node that reads the current state before it listens for clients. */
  readonly catchUp?: CatchUpState;
  readonly reads: StateReads;
  /** Defined for a node that must keep sending heartbeats while it encodes a large response. */
  pacer?(signal?: AbortSignal): Pacer;
  readonly limits: NodeLimits;
  /** Undefined for a server that records no requests. */
  readonly requests?: RequestRecorder;
  /** The storage quota; 0 if none is set. */
  readonly quotaBytes: number;

  /** Returns a response header. The revision defaults to the current one. */
  header(revision?: number): ResponseHeader;
  /**
   * Proposes a request and resolves once this member has applied it. A follower forwards it to the leader. Without a
   * principal the request is anonymous. Throws NodeError, also if permission is denied.
   */
  propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
    caller?: Caller,
    principal?: Principal,
  ): Promise<{ response: ApplyResponses[K]; revision: number }>;
  /**
   * Resolves once the local state includes every write acknowledged before the call (ReadIndex, thesis 6.4). Throws
   * NodeError. `withoutLeader` replaces Timeout if a Raft node has no leader when the call is made.
   */
  linearizableRead(caller?: Caller, withoutLeader?: NodeErrorCode): Promise<void>;
  /**
   * Renews a lease; a follower forwards the request to the leader. Returns the granted TTL in seconds, or 0 if the
   * lease is unknown or expired. A barrier saves the leader from confirming its leadership again.
   */
  leaseRenew(id: bigint, barrier?: PassedBarrier): Promise<number>;
  /** Returns the remaining and granted TTL in seconds, by the leader's clock, or undefined for an unknown lease. */
  leaseTimeToLive(
    id: bigint,
    signal?: AbortSignal,
  ): Promise<{ ttl: number; grantedTtl: number } | undefined>;
  /** Returns the granted TTL in seconds without asking the leader, or undefined for an unknown lease. */
  grantedTtl?(id: bigint): Promise<number | undefined>;
  /** Returns a lease ID that no other member generates. */
  nextLeaseId(): bigint;

  members(): Member[];
  /** A learner does not vote and may lack part of the state. */
  readonly isLearner: boolean;
  /** False while requests are rejected: with --strict-capability, until the cluster has agreed on a version. */
  readonly isCapable: boolean;
  /** Adds a voter or a learner and returns its record. All membership methods throw NodeError. */
  memberAdd(peerUrls: string[], isLearner: boolean, signal?: AbortSignal): Promise<Member>;
  memberRemove(id: bigint, signal?: AbortSignal): Promise<void>;
  memberUpdate(id: bigint, peerUrls: string[]): Promise<void>;
  /** Promotes a learner that has caught up. */
  memberPromote(id: bigint, signal?: AbortSignal): Promise<void>;
  status(): NodeStatus;
  /** These two are undefined for a node on a database, which has no Raft. */
  readonly events?: MemberEvents;
  raftStatus?(): RaftStatus;
  size(): StoreSize;
  defragment(): Promise<void>;
  /** Throws TooManyRequests if too many snapshots are open. */
  openSnapshot(signal: AbortSignal): Promise<StateSnapshot>;
  /** Hashes the history up to a revision (0 for the current one). Throws Compacted and FutureRev. */
  hashKv(revision: number, signal?: AbortSignal): Promise<KvHash>;
  /** Returns the hash that a revision had before it was compacted, if this run of the node has kept it. */
  keptHash?(revision: number): Promise<KvHash | undefined>;
  /** Hashes the entire state. */
  hash(signal?: AbortSignal): Promise<{ hash: number; revision: number }>;
  /** Transfers leadership to a voter. */
  moveLeader(target: bigint, signal?: AbortSignal): Promise<void>;
}

/** The interface between Raftdeck's own gRPC services and a node. */
export interface InspectBackend {
  /** Returns this member's Raft state and the events after the given event number. */
  inspectRaft(afterEvent: number): RaftResponse;
  /** Describes the newest `count` entries of this member's log. */
  inspectLog(count: number, showsKeys: boolean): LogTail;
  /** Undefined without --experimental-fault-lab. */
  readonly faults: Faults | undefined;
  readonly failures: ClientFailures;
}
