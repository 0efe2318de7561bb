import type { KeyValue } from '../../proto/etcd/kv.ts';
import type {
  Member,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../../proto/etcd/rpc.ts';
import type { RaftResponse } from '../../proto/raftdeck/inspect.ts';
import type { Asker } from '../../proto/raftdeck/internal.ts';
import type {
  ApplyResponses,
  InternalRequestBody,
  RequestKind,
  StateMachine,
} from '../apply/types.ts';
import type { KvHash } from '../bolt/hash.ts';
import type { Faults } from '../faults/faults.ts';
import type { LeaseView } from '../lease/types.ts';
import type { CallContext } from '../rpc/service.ts';
import type { StoreSize } from '../storage/types.ts';
import type { AskerNow } from './askers.ts';
import type { EncodedRange } from './range-writer.ts';

export interface NodeStatus {
  leader: bigint;
  raftTerm: number;
  commitIndex: number;
  appliedIndex: number;
  isLearner: boolean;
  /** As etcd words them: "NOSPACE", "etcdserver: no leader". */
  errors: string[];
}

export interface NodeLimits {
  maxTxnOps: number;
  maxRequestBytes: number;
  /** Leases shorter than this get this TTL: a lease must outlive an election. */
  minLeaseTtlSeconds: number;
}

/** The state at one moment as an etcd database. The caller must close it. */
export interface StateSnapshot {
  readonly bytes: number;
  /** Of 32 KiB each; the last one may be shorter. */
  readonly chunks: AsyncIterable<Buffer>;
  close(): Promise<void>;
}

/** The caller that waits for an answer. An AbortSignal will do; the call itself is cheaper. */
export interface Caller {
  /** True if nobody waits for the answer any more. A request that was not proposed yet is then dropped. */
  readonly aborted: boolean;
}

/** What each node has in memory, whoever keeps the keys. */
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

export interface FoundKeys {
  kvs: KeyValue[];
  /** At which they were read. */
  revision: number;
}

/**
 * Reads of keys and leases, which may be kept elsewhere. Linearizable unless the request says otherwise. Where an asker
 * is taken, its rights are looked at in the moment of the read. Each throws NodeError.
 */
export interface StateReads {
  range(
    request: RangeRequest,
    caller: CallContext,
    asker: AskerNow,
  ): Promise<RangeResponse | EncodedRange>;
  /** One that only compares and reads. */
  txn(request: TxnRequest, caller: CallContext, asker: AskerNow): Promise<TxnResponse>;
  /** For what the node itself does with the answer. */
  keys(request: RangeRequest, asker: AskerNow, signal?: AbortSignal): Promise<FoundKeys>;
  /** Without a quorum round. */
  leases(): Promise<LeaseView[]>;
  /** Without a quorum round, in key order. */
  leaseKeys(id: bigint): Promise<Buffer[]>;
  /** Resolves once the history up to that revision is removed. */
  compacted(revision: number): Promise<void>;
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

/** What the gRPC services need of the node. server/ implements it. */
export interface Backend {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly state: KnownState;
  /** Its state is in a database, where others write, too: a watch "from now" begins with a read of the revision. */
  readonly keepsNothing?: boolean;
  /** Undefined for a node that reads the current state before it listens for clients. */
  readonly catchUp?: CatchUpState;
  readonly reads: StateReads;
  readonly limits: NodeLimits;
  /** How large the state may get; 0: nobody has set a limit. */
  readonly quotaBytes: number;

  /** Cluster, member, term and the current revision. */
  header(revision?: number): ResponseHeader;
  /**
   * Proposes, waits until applied here, answers. Forwarded to the leader where this member is none. Throws NodeError, also
   * if the asker may not have it done; without one nobody is known to ask.
   */
  propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
    caller?: Caller,
    asker?: Asker,
  ): Promise<{ response: ApplyResponses[K]; revision: number }>;
  /** Resolves once the local state includes every write acknowledged before the call (ReadIndex, thesis 6.4). Throws NodeError. */
  linearizableRead(caller?: Caller): Promise<void>;
  /**
   * Renews a lease; a follower asks the leader. Returns the granted TTL in seconds, 0 if the lease is unknown or
   * expired.
   */
  leaseRenew(id: bigint, signal?: AbortSignal): Promise<number>;
  /** Seconds left and as granted, by the leader's clock; undefined if there is no such lease. */
  leaseTimeToLive(
    id: bigint,
    signal?: AbortSignal,
  ): Promise<{ ttl: number; grantedTtl: number } | undefined>;
  /** A lease id that no other member hands out. */
  nextLeaseId(): bigint;

  members(): Member[];
  /** This member does not vote and may lack part of the state. */
  readonly isLearner: boolean;
  /** Whether requests are served: with --strict-capability not before the cluster has agreed on a version. */
  readonly isCapable: boolean;
  /** Adds a voter or a learner and answers its record. Throws NodeError, as the others do. */
  memberAdd(peerUrls: string[], isLearner: boolean, signal?: AbortSignal): Promise<Member>;
  memberRemove(id: bigint, signal?: AbortSignal): Promise<void>;
  memberUpdate(id: bigint, peerUrls: string[]): Promise<void>;
  /** Makes a learner that has caught up a voter. */
  memberPromote(id: bigint, signal?: AbortSignal): Promise<void>;
  status(): NodeStatus;
  size(): StoreSize;
  defragment(): Promise<void>;
  /** Throws TooManyRequests above a limit of snapshots at once. */
  openSnapshot(signal: AbortSignal): Promise<StateSnapshot>;
  /** Sum over the history at a revision, 0 for the current one. Throws Compacted and FutureRev. */
  hashKv(revision: number, signal?: AbortSignal): Promise<KvHash>;
  /** Sum over the whole state, and its revision. */
  hash(signal?: AbortSignal): Promise<{ hash: number; revision: number }>;
  /** Hands leadership to a voter. */
  moveLeader(target: bigint, signal?: AbortSignal): Promise<void>;
}

/** What our own services, which etcd does not have, need of the node. */
export interface InspectBackend {
  /** Raft as this member sees it, and what happened to it after the event of that number. */
  inspectRaft(afterEvent: number): RaftResponse;
  /** Undefined without --experimental-fault-lab. */
  readonly faults: Faults | undefined;
}
