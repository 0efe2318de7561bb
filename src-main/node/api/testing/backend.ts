import { systemClock } from '#base/clock.ts';
import {
  AlarmResponse,
  CompactionResponse,
  DeleteRangeResponse,
  LeaseCheckpointResponse,
  LeaseGrantResponse,
  LeaseRevokeResponse,
  Member,
  PutResponse,
  RangeResponse,
  type ResponseHeader,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { MemoryStore } from '../../apply/testing/memory-store.ts';
import type {
  ApplyResponses,
  InternalRequestBody,
  RequestKind,
  StateMachine,
} from '../../apply/types.ts';
import { Access } from '../../auth/access.ts';
import { AccessTable } from '../../auth/access-table.ts';
import type { KvHash } from '../../bolt/hash.ts';
import type { LeaseView } from '../../lease/types.ts';
import { Pacer } from '../../mvcc/pacer.ts';
import type { WatchBatch, Watcher, WatchHub, WatchSink, WatchSpec } from '../../mvcc/types.ts';
import { WorkMeter } from '../../mvcc/work-meter.ts';
import type { Backend, NodeStatus, StateSnapshot } from '../backend.ts';
import { LocalReads } from '../local-reads.ts';

/** A watcher through which a test acts as the hub. */
export class TestWatcher implements Watcher {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  progressRevision = Number.MAX_SAFE_INTEGER;
  resumed = 0;
  cancelled = false;
  onResume = (): void => {};

  constructor(spec: WatchSpec, sink: WatchSink) {
    this.spec = spec;
    this.sink = sink;
  }

  /** Delivers one revision with a put for each key. */
  deliver(revision: number, ...keys: string[]): boolean {
    return this.sink.deliver(batchOf(revision, ...keys));
  }

  resume(): void {
    this.resumed++;
    this.onResume();
  }

  cancel(): void {
    this.cancelled = true;
  }
}

export function batchOf(revision: number, ...keys: string[]): WatchBatch {
  const events = keys.map((key) => ({
    type: 0 as const,
    kv: {
      key: Buffer.from(key),
      value: Buffer.from('value'),
      createRevision: revision,
      modRevision: revision,
      version: 1,
      lease: 0n,
    },
    prevKv: undefined,
  }));
  return { revision, events };
}

class TestHub implements WatchHub {
  readonly slowWatcherCount = 0;
  readonly watchers: TestWatcher[] = [];
  /** Called before `watch` returns, to imitate a hub that delivers immediately. */
  onWatch = (_watcher: TestWatcher): void => {};

  get watcherCount(): number {
    return this.watchers.filter(({ cancelled }) => !cancelled).length;
  }

  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const watcher = new TestWatcher(spec, sink);
    this.watchers.push(watcher);
    this.onWatch(watcher);
    return watcher;
  }
}

const EMPTY_RESPONSES: ApplyResponses = {
  put: PutResponse.fromPartial({}),
  deleteRange: DeleteRangeResponse.fromPartial({}),
  txn: TxnResponse.fromPartial({}),
  compaction: CompactionResponse.fromPartial({}),
  leaseGrant: LeaseGrantResponse.fromPartial({}),
  leaseRevoke: LeaseRevokeResponse.fromPartial({}),
  leaseCheckpoint: LeaseCheckpointResponse.fromPartial({}),
  alarm: AlarmResponse.fromPartial({}),
  publish: {},
  clusterVersion: {},
  memberUpdate: {},
  authEnable: {},
  authDisable: {},
  login: { token: 'token.1' },
  userAdd: {},
  userDelete: {},
  userChangePassword: {},
  userGrantRole: {},
  userRevokeRole: {},
  roleAdd: {},
  roleDelete: {},
  roleGrantPermission: {},
  roleRevokePermission: {},
};

/** A Backend with stubbed responses that records the calls it receives, in order. */
export class TestBackend implements Backend {
  readonly clusterId = 11n;
  readonly memberId = 22n;
  readonly quotaBytes = 0;
  readonly limits = { maxTxnOps: 8, maxRequestBytes: 4096, minLeaseTtlSeconds: 2 };
  readonly hub = new TestHub();
  /** "propose put", "linearizableRead", "range", … */
  readonly asked: string[] = [];
  readonly proposed: InternalRequestBody[] = [];
  revision = 10;
  /** The response of `propose` for each request kind. The default is an empty response. */
  responses: Partial<ApplyResponses> = {};
  proposalRevision: number | undefined;
  /** Thrown by the named call. */
  failures: Partial<Record<string, Error>> = {};
  leases: LeaseView[] = [];
  alarms: { memberID: bigint; alarm: 0 | 1 | 2 }[] = [];
  rangeResponse: RangeResponse = RangeResponse.fromPartial({});
  txnResponse: TxnResponse = TxnResponse.fromPartial({});
  compactionFinished: Promise<void> = Promise.resolve();
  timesToLive = new Map<bigint, { ttl: number; grantedTtl: number }>();
  currentStatus: NodeStatus = {
    leader: 22n,
    raftTerm: 3,
    commitIndex: 100,
    appliedIndex: 99,
    isLearner: false,
    errors: [],
  };
  isCapable = true;
  get isLearner(): boolean {
    return this.currentStatus.isLearner;
  }
  kvHash: KvHash = { hash: 77, hashRevision: 10, compactRevision: 0, revision: 10 };
  /** The chunks that `openSnapshot` streams. */
  snapshotChunks: AsyncIterable<Buffer> = (async function* () {})();
  snapshotBytes = 0;
  memberList: Member[] = [Member.fromPartial({ ID: 22n, name: 'm1' })];
  readonly state: StateMachine;
  readonly reads = new LocalReads(this, systemClock);

  constructor() {
    this.state = this.#createState();
  }

  header(revision = this.revision): ResponseHeader {
    return { clusterId: this.clusterId, memberId: this.memberId, revision, raftTerm: 3 };
  }

  async propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
  ): Promise<{ response: ApplyResponses[K]; revision: number }> {
    this.#note(`propose ${request.$case}`);
    this.proposed.push(request);
    const kind: K = request.$case as K;
    const response = this.responses[kind] ?? EMPTY_RESPONSES[kind];
    return { response, revision: this.proposalRevision ?? this.revision };
  }

  async memberAdd(peerUrls: string[], isLearner: boolean): Promise<Member> {
    this.#note(`memberAdd ${peerUrls.join()} ${isLearner}`);
    const member = Member.fromPartial({ ID: 33n, peerURLs: peerUrls, isLearner });
    this.memberList.push(member);
    return member;
  }

  async memberRemove(id: bigint): Promise<void> {
    this.#note(`memberRemove ${id}`);
    this.memberList = this.memberList.filter(({ ID }) => ID !== id);
  }

  async memberUpdate(id: bigint, peerUrls: string[]): Promise<void> {
    this.#note(`memberUpdate ${id} ${peerUrls.join()}`);
  }

  async memberPromote(id: bigint): Promise<void> {
    this.#note(`memberPromote ${id}`);
  }

  async linearizableRead(): Promise<void> {
    this.#note('linearizableRead');
  }

  async leaseRenew(id: bigint): Promise<number> {
    this.#note(`leaseRenew ${id}`);
    return this.timesToLive.get(id)?.grantedTtl ?? 0;
  }

  async leaseTimeToLive(id: bigint): Promise<{ ttl: number; grantedTtl: number } | undefined> {
    this.#note('leaseTimeToLive');
    return this.timesToLive.get(id);
  }

  nextLeaseId(): bigint {
    return 4242n;
  }

  members(): Member[] {
    return this.memberList;
  }

  status(): NodeStatus {
    return this.currentStatus;
  }

  size() {
    return { fileBytes: 2000, inUseBytes: 1000 };
  }

  async defragment(): Promise<void> {
    this.#note('defragment');
  }

  async openSnapshot(): Promise<StateSnapshot> {
    this.#note('openSnapshot');
    const close = async (): Promise<void> => this.#note('closeSnapshot');
    return { bytes: this.snapshotBytes, chunks: this.snapshotChunks, close };
  }

  async hashKv(revision: number): Promise<KvHash> {
    this.#note(`hashKv ${revision}`);
    return this.kvHash;
  }

  pacer(): Pacer {
    return new Pacer(setImmediate);
  }

  async withView(): Promise<never> {
    throw new Error('this backend has no store');
  }

  async hash(): Promise<{ hash: number; revision: number }> {
    this.#note('hash');
    return { hash: 88, revision: 9 };
  }

  async moveLeader(target: bigint): Promise<void> {
    this.#note(`moveLeader ${target}`);
  }

  #note(call: string): void {
    this.asked.push(call);
    const failure = this.failures[call];
    if (failure !== undefined) throw failure;
  }

  #createState(): StateMachine {
    const backend = this;
    const users = new AccessTable(new MemoryStore());
    const unexpected = (): never => {
      throw new Error('the API must not call this method');
    };
    return {
      appliedIndex: 99,
      appliedTerm: 3,
      memberChanges: 0,
      confState: undefined,
      get revision() {
        return backend.revision;
      },
      compactRevision: 0,
      hub: backend.hub,
      operations: { put: 5, delete: 4, range: 3, txn: 2 },
      keyCount: 1,
      users,
      access: new Access(users),
      checkPermissions: () => {},
      apply: unexpected,
      applyEmpty: unexpected,
      checkMembershipChange: unexpected,
      applyConfChange: unexpected,
      bootstrap: unexpected,
      meter: new WorkMeter(),
      freeze: unexpected,
      cachedStart: unexpected,
      range() {
        backend.#note('range');
        return backend.rangeResponse;
      },
      startRange: (request) => backend.state.range(request),
      startTxn: (request) => backend.state.readOnlyTxn(request),
      startLeaseKeys: (id) => backend.state.leaseKeys(id),
      walkKeys: () => undefined,
      listKeys: () => undefined,
      readOnlyTxn() {
        backend.#note('readOnlyTxn');
        return backend.txnResponse;
      },
      leases: () => backend.leases,
      lease: (id) => backend.leases.find((lease) => lease.id === id),
      leaseKeys: () => [Buffer.from('attached')],
      alarms: () => backend.alarms,
      members: () => backend.memberList,
      isRemoved: () => false,
      clusterVersion: () => '3.7.0',
      onLeaseEvents: unexpected,
      pendingCompaction: undefined,
      compactSlice: unexpected,
      compactionFinished: () => backend.compactionFinished,
      reload: unexpected,
    };
  }
}
