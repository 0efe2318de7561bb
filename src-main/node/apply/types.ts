import type {
  AlarmMember,
  AlarmResponse,
  CompactionResponse,
  DeleteRangeResponse,
  LeaseCheckpointResponse,
  LeaseGrantResponse,
  LeaseRevokeResponse,
  Member,
  PutResponse,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { InternalRequest, MembershipChange, Principal } from '#proto/raftdeck/internal.ts';
import type { ConfChangeSingle_Type, ConfState } from '#proto/raftdeck/raft.ts';
import type { Access } from '../auth/access.ts';
import type { AccessTable } from '../auth/access-table.ts';
import type { MissingPermission, NodeErrorCode } from '../errors.ts';
import type { LeaseEvents, LeaseView } from '../lease/types.ts';
import type { FrozenKeys } from '../mvcc/key-source.ts';
import type { PausedRead } from '../mvcc/paused-read.ts';
import type {
  KvOperations,
  Listed,
  ListStart,
  PairEncoder,
  PairSink,
  Walked,
  WatchHub,
} from '../mvcc/types.ts';
import type { WorkMeter } from '../mvcc/work-meter.ts';

/** The response of each request kind, by its oneof case. The API fills in the header. */
export interface ApplyResponses {
  put: PutResponse;
  deleteRange: DeleteRangeResponse;
  txn: TxnResponse;
  compaction: CompactionResponse;
  leaseGrant: LeaseGrantResponse;
  leaseRevoke: LeaseRevokeResponse;
  leaseCheckpoint: LeaseCheckpointResponse;
  alarm: AlarmResponse;
  publish: Record<string, never>;
  clusterVersion: Record<string, never>;
  memberUpdate: Record<string, never>;
  authEnable: Record<string, never>;
  authDisable: Record<string, never>;
  login: { token: string };
  userAdd: Record<string, never>;
  userDelete: Record<string, never>;
  userChangePassword: Record<string, never>;
  userGrantRole: Record<string, never>;
  userRevokeRole: Record<string, never>;
  roleAdd: Record<string, never>;
  roleDelete: Record<string, never>;
  roleGrantPermission: Record<string, never>;
  roleRevokePermission: Record<string, never>;
}
export type RequestKind = keyof ApplyResponses;
export type InternalRequestBody = NonNullable<InternalRequest['request']>;

export type ApplyResult =
  | { ok: true; response: ApplyResponses[RequestKind]; revision: number }
  | { ok: false; code: NodeErrorCode; revision: number; missing?: MissingPermission | undefined };

/**
 * The replicated state of one Raft group: key-value history, leases, alarms and members. `apply` is deterministic and
 * synchronous. When reopened on the same store, it resumes from the last flush.
 */
export interface StateMachine {
  /** Index and term of the last applied entry, from the meta table. */
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly confState: ConfState | undefined;
  /** Current revision: 1 for an empty store, as in etcd. */
  readonly revision: number;
  /** Highest revision whose history was compacted; 0 for none. */
  readonly compactRevision: number;
  readonly hub: WatchHub;
  readonly operations: Readonly<KvOperations>;
  /** The number of keys at the current revision. */
  readonly keyCount: number;
  /** Users and roles. */
  readonly users: AccessTable;
  /** Checks the permissions of principals. */
  readonly access: Access;

  /** `index` must be greater than appliedIndex. A rejected request still advances appliedIndex. */
  apply(index: number, term: number, request: InternalRequest): ApplyResult;
  /** Applies an entry without a request, such as a new leader's empty entry. */
  applyEmpty(index: number, term: number): void;
  /**
   * Returns the error code if a membership change must be rejected. The result depends only on replicated state. Apply
   * a rejected change with `applyEmpty`.
   */
  checkMembershipChange(
    change: MembershipChange,
    kind: ConfChangeSingle_Type,
  ): NodeErrorCode | undefined;
  applyConfChange(
    index: number,
    term: number,
    confState: ConfState,
    member: Member | undefined,
  ): void;
  /**
   * Sets the initial membership on the first start. No entry carries it, so `index` and `term` are those of the entry
   * that it stands for. They are 0 for a joining member, which receives its state in a snapshot.
   */
  bootstrap(confState: ConfState, members: Member[], index: number, term: number): void;

  /** Counts the work of reads and of `apply`. */
  readonly meter: WorkMeter;
  /** Captures what these reads need besides a view of the store, to run over several event-loop ticks. */
  freeze(reads: readonly RangeRequest[]): FrozenKeys;
  /** Returns the start of a list, if that is cached and the rest is not. */
  cachedStart(request: RangeRequest, encoder: PairEncoder): ListStart | undefined;
  range(request: RangeRequest): RangeResponse;
  /** Like `range`, but pauses if the meter is spent. So do `walkKeys` and `listKeys`. */
  startRange(request: RangeRequest): RangeResponse | PausedRead<RangeResponse>;
  /**
   * Like `range`, but streams the keys to `sink`. Returns undefined without reading unless the request lists current
   * keys in key order.
   */
  walkKeys(request: RangeRequest, sink: PairSink): Walked | undefined;
  /** Like `walkKeys`, through a cache of encoded pairs. It serves only unfiltered lists of values in ascending order. */
  listKeys(request: RangeRequest, encoder: PairEncoder): Listed | undefined;
  /** Runs a read-only transaction without a log entry. */
  readOnlyTxn(request: TxnRequest): TxnResponse;
  /** Like `readOnlyTxn`, but pauses if the meter is spent. All operations must be ranges. */
  startTxn(request: TxnRequest): TxnResponse | PausedRead<TxnResponse>;

  /** Throws NodeError unless the principal may make this request now. `apply` runs this check itself. */
  checkPermissions(principal: Principal | undefined, request: InternalRequestBody): void;

  leases(): LeaseView[];
  lease(id: bigint): LeaseView | undefined;
  leaseKeys(id: bigint): Buffer[];
  /** Like `leaseKeys`, but pauses if the meter is spent. */
  startLeaseKeys(id: bigint): Buffer[] | PausedRead<Buffer[]>;
  alarms(): AlarmMember[];
  members(): Member[];
  /** Increases whenever `members` may have changed, and is much cheaper to check. */
  readonly memberChanges: number;
  /** Returns true if the member was removed. Its ID is never reused. */
  isRemoved(memberId: bigint): boolean;
  clusterVersion(): string | undefined;

  onLeaseEvents(listener: LeaseEvents): void;
  /** Revision of the newest compaction that is scheduled but not yet finished, or undefined. */
  readonly pendingCompaction: number | undefined;
  /**
   * Runs one bounded slice of the scheduled compaction, and returns true if more remains. The driver calls it between
   * requests.
   */
  compactSlice(maxRows: number): boolean;
  /** Resolves once the given revision is compacted physically. */
  compactionFinished(revision: number): Promise<void>;
  /** Reloads all cached state and resumes the watchers, after a snapshot was imported. */
  reload(): void;
}
