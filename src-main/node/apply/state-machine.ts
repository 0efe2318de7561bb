import { assert } from '#base/assert.ts';
import { CodedError } from '#base/errors.ts';
import type {
  AlarmMember,
  Member,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import type { InternalRequest, MembershipChange, Principal } from '#proto/raftdeck/internal.ts';
import type { ConfChangeSingle_Type, ConfState } from '#proto/raftdeck/raft.ts';
import { AlarmTable } from '../alarm/alarm-table.ts';
import { Access } from '../auth/access.ts';
import { AccessTable } from '../auth/access-table.ts';
import { isNodeError, missingPermissionOf, type NodeErrorCode } from '../errors.ts';
import { LeaseTable, leaseKeySteps } from '../lease/lease-table.ts';
import type { LeaseEvents, LeaseView } from '../lease/types.ts';
import { changeRefusal } from '../membership/change-check.ts';
import { MemberTable } from '../membership/member-table.ts';
import { Compactor } from '../mvcc/compaction.ts';
import { type FrozenKeys, freezeKeys } from '../mvcc/key-source.ts';
import { KvState } from '../mvcc/kv-state.ts';
import { type PausedRead, startRead } from '../mvcc/paused-read.ts';
import { cachedStart, listKeys, rangeKeys, startRange, walkKeys } from '../mvcc/range.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import type {
  KvOperations,
  Listed,
  ListStart,
  PairEncoder,
  PairSink,
  Walked,
} from '../mvcc/types.ts';
import { ReplayingWatchHub } from '../mvcc/watch-hub.ts';
import type { WorkMeter } from '../mvcc/work-meter.ts';
import {
  type AppliedMeta,
  appliedSchemaVersion,
  decodeApplied,
  encodeApplied,
  isReadableSchema,
  META_APPLIED,
  META_CLUSTER_VERSION,
  SCHEMA_VERSION,
} from '../storage/schema/meta.ts';
import type { StateStore } from '../storage/types.ts';
import { applyRequest } from './apply-request.ts';
import type { ApplyContext } from './context.ts';
import { checkPermissions } from './permissions.ts';
import { readTxn, startReadTxn } from './txn.ts';
import type { ApplyResult, InternalRequestBody, StateMachine } from './types.ts';

/** A state machine that can apply several entries as one batch. */
export interface BatchingStateMachine extends StateMachine {
  readonly hub: ReplayingWatchHub;
  /**
   * Keeps the applied index in memory until `endBatch`, so that the batch writes one meta row. The batch must be
   * applied within one event-loop tick, and the store must not be flushed during it.
   */
  beginBatch(): void;
  endBatch(): void;
  /** Frees the memory that only speeds up later requests. */
  clearCaches(): void;
  /** The number of versions that compaction has removed since startup. */
  readonly compactedKeys: number;
}

export interface StateMachineExtras {
  /** Schedules work that runs in slices, such as watch replay and counting. */
  schedule: Schedule;
  /** Schedules work that can wait until startup is complete. Defaults to `schedule`. */
  later?: Schedule;
}

/** Opens the replicated state in `store`. An empty store starts at revision 1. */
export function createStateMachine(
  store: StateStore,
  extras: StateMachineExtras,
): BatchingStateMachine {
  return new StoredStateMachine(store, extras);
}

const NOTHING_APPLIED: AppliedMeta = { index: 0, term: 0, revision: 1, keyCount: 0 };

class StoredStateMachine implements BatchingStateMachine {
  readonly hub: ReplayingWatchHub;
  readonly users: AccessTable;
  readonly access: Access;
  readonly #store: StateStore;
  readonly #kv: KvState;
  readonly #leases: LeaseTable;
  readonly #alarms: AlarmTable;
  readonly #members: MemberTable;
  readonly #compactor: Compactor;
  readonly #context: ApplyContext;
  readonly #listeners: LeaseEvents[] = [];
  #notices: ((events: LeaseEvents) => void)[] = [];
  #appliedIndex = 0;
  #appliedTerm = 0;
  #batching = false;

  constructor(store: StateStore, { schedule, later }: StateMachineExtras) {
    this.#store = store;
    this.#kv = new KvState(store, schedule, later);
    store.onSkip = () => this.#kv.meter.spend(0);
    this.#leases = new LeaseTable(store, this.#kv.meter);
    this.#alarms = new AlarmTable(store);
    this.#members = new MemberTable(store);
    this.#compactor = new Compactor(store, this.#kv);
    this.users = new AccessTable(store);
    this.access = new Access(this.users);
    this.#context = {
      kv: this.#kv,
      leases: this.#leases,
      alarms: this.#alarms,
      members: this.#members,
      compactor: this.#compactor,
      users: this.users,
      access: this.access,
      appliedIndex: () => this.#appliedIndex,
      onCommit: (notify) => this.#notices.push(notify),
    };
    this.#load();
    this.hub = new ReplayingWatchHub(this.#kv, schedule, { splitsRevisions: true });
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  get confState(): ConfState | undefined {
    return this.#members.confState;
  }

  get revision(): number {
    return this.#kv.revision;
  }

  clearCaches(): void {
    this.#kv.clearCaches();
  }

  get compactedKeys(): number {
    return this.#compactor.removedVersions;
  }

  get operations(): Readonly<KvOperations> {
    return this.#kv.operations;
  }

  get keyCount(): number {
    return this.#kv.counts.total;
  }

  get compactRevision(): number {
    return Math.max(this.#kv.compactRevision, 0);
  }

  get pendingCompaction(): number | undefined {
    return this.#compactor.pending;
  }

  apply(index: number, term: number, request: InternalRequest): ApplyResult {
    this.#advance(index, term);
    this.#kv.recordChanges = this.hub.hasSynced;
    let result: ApplyResult;
    try {
      const response = applyRequest(this.#context, request);
      result = { ok: true, response, revision: this.#kv.head };
    } catch (error) {
      if (!isNodeError(error)) throw error;
      assert(this.#kv.openChanges === 0, 'a rejected request has changed the state');
      const missing = missingPermissionOf(error);
      result = { ok: false, code: error.code, revision: this.#kv.revision, missing };
    }
    this.#commit();
    return result;
  }

  applyEmpty(index: number, term: number): void {
    this.#advance(index, term);
    this.#save();
  }

  checkMembershipChange(
    change: MembershipChange,
    kind: ConfChangeSingle_Type,
  ): NodeErrorCode | undefined {
    return changeRefusal(this.#members, change, kind);
  }

  applyConfChange(
    index: number,
    term: number,
    confState: ConfState,
    member: Member | undefined,
  ): void {
    this.#advance(index, term);
    this.#members.change(confState, member);
    this.#save();
  }

  bootstrap(confState: ConfState, members: Member[], index: number, term: number): void {
    assert(this.#appliedIndex === 0, 'only a state that has applied nothing can be bootstrapped');
    this.#members.bootstrap(confState, members);
    this.#appliedIndex = index;
    this.#appliedTerm = term;
    this.#save();
  }

  beginBatch(): void {
    assert(!this.#batching, 'a batch is already open');
    this.#batching = true;
  }

  endBatch(): void {
    assert(this.#batching, 'no batch is open');
    this.#batching = false;
    this.#save();
  }

  get meter(): WorkMeter {
    return this.#kv.meter;
  }

  freeze(reads: readonly RangeRequest[]): FrozenKeys {
    return freezeKeys(this.#kv, reads);
  }

  cachedStart(request: RangeRequest, encoder: PairEncoder): ListStart | undefined {
    return cachedStart(this.#kv, request, encoder);
  }

  range(request: RangeRequest): RangeResponse {
    return rangeKeys(this.#kv, request);
  }

  startRange(request: RangeRequest): RangeResponse | PausedRead<RangeResponse> {
    return startRange(this.#kv, request);
  }

  walkKeys(request: RangeRequest, sink: PairSink): Walked | undefined {
    return walkKeys(this.#kv, request, sink);
  }

  listKeys(request: RangeRequest, encoder: PairEncoder): Listed | undefined {
    return listKeys(this.#kv, request, encoder);
  }

  readOnlyTxn(request: TxnRequest): TxnResponse {
    return readTxn(this.#kv, request);
  }

  startTxn(request: TxnRequest): TxnResponse | PausedRead<TxnResponse> {
    return startReadTxn(this.#kv, request);
  }

  checkPermissions(principal: Principal | undefined, request: InternalRequestBody): void {
    if (this.users.enabled) checkPermissions(this.#context, principal, request);
  }

  leases(): LeaseView[] {
    return this.#leases.list();
  }

  lease(id: bigint): LeaseView | undefined {
    return this.#leases.get(id);
  }

  leaseKeys(id: bigint): Buffer[] {
    return this.#leases.keys(id);
  }

  startLeaseKeys(id: bigint): Buffer[] | PausedRead<Buffer[]> {
    return startRead(this.#kv, ({ store }) => leaseKeySteps(store, id), 1);
  }

  alarms(): AlarmMember[] {
    return this.#alarms.list();
  }

  members(): Member[] {
    return this.#members.list();
  }

  get memberChanges(): number {
    return this.#members.changes;
  }

  isRemoved(memberId: bigint): boolean {
    return this.#members.isRemoved(memberId);
  }

  clusterVersion(): string | undefined {
    return this.#store.get('meta', META_CLUSTER_VERSION)?.toString();
  }

  onLeaseEvents(listener: LeaseEvents): void {
    this.#listeners.push(listener);
  }

  compactSlice(maxRows: number): boolean {
    assert(!this.#batching, 'compaction must not run inside a batch');
    const more = this.#compactor.slice(maxRows);
    this.#store.endBatch();
    return more;
  }

  compactionFinished(revision: number): Promise<void> {
    return this.#compactor.whenFinished(revision);
  }

  reload(): void {
    this.#load();
    this.hub.reload();
  }

  #advance(index: number, term: number): void {
    const at = `entry ${index} after ${this.#appliedIndex}`;
    assert(index > this.#appliedIndex, `${at}: it is already applied`);
    assert(term >= this.#appliedTerm, `${at}: term ${term} after ${this.#appliedTerm}`);
    this.#appliedIndex = index;
    this.#appliedTerm = term;
  }

  /**
   * Commits the request's revision, if it created one, and the meta row. Listeners and watchers are notified only
   * afterwards.
   */
  #commit(): void {
    const before = this.#kv.revision;
    const changes = this.#kv.commit();
    this.#save();
    if (this.#notices.length > 0) {
      for (const notify of this.#notices.splice(0)) for (const one of this.#listeners) notify(one);
    }
    if (this.#kv.revision > before) this.hub.publish(this.#kv.revision, changes);
  }

  #save(): void {
    if (this.#batching) return;
    const applied = {
      index: this.#appliedIndex,
      term: this.#appliedTerm,
      revision: this.#kv.revision,
      keyCount: this.#kv.counts.total,
    };
    this.#store.put('meta', META_APPLIED, encodeApplied(applied));
    this.#store.endBatch();
  }

  #load(): void {
    const applied = readApplied(this.#store);
    this.#appliedIndex = applied.index;
    this.#appliedTerm = applied.term;
    this.#leases.load();
    this.#alarms.load();
    this.#members.load();
    this.#compactor.load();
    this.users.load();
    this.#kv.reset(applied.revision, this.#compactor.scheduled, applied.keyCount);
  }
}

function readApplied(store: StateStore): AppliedMeta {
  const row = store.get('meta', META_APPLIED);
  if (row === undefined) return NOTHING_APPLIED;
  const version = appliedSchemaVersion(row);
  if (isReadableSchema(version)) return decodeApplied(row);
  throw new CodedError(
    'StateCorrupt',
    `the state uses format ${version}, but this version supports format ${SCHEMA_VERSION}`,
    { hint: 'Start the version that wrote it, or remove this member and let it rejoin.' },
  );
}
