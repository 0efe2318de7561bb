import { idToHex } from '#base/bytes.ts';
import type { Member, ResponseHeader } from '#proto/etcd/rpc.ts';
import type { LogTail, RaftResponse } from '#proto/raftdeck/inspect.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type {
  Backend,
  Caller,
  CatchUpState,
  InspectBackend,
  NodeLimits,
  NodeStatus,
  PassedBarrier,
  StateSnapshot,
} from '../api/backend.ts';
import { LocalReads } from '../api/local-reads.ts';
import type { BatchingStateMachine } from '../apply/state-machine.ts';
import type { ApplyResponses, InternalRequestBody, RequestKind } from '../apply/types.ts';
import type { KvHash } from '../bolt/hash.ts';
import type { NodeErrorCode } from '../errors.ts';
import { ClientFailures } from '../faults/client-failures.ts';
import type { Faults } from '../faults/faults.ts';
import { minimumTtlSeconds } from '../lease/expiry.ts';
import type { LatencyHistogram } from '../metrics/latency-histogram.ts';
import type { MemberEvents } from '../metrics/member-events.ts';
import type { SnapshotTimes } from '../metrics/snapshot-times.ts';
import { Pacer } from '../mvcc/pacer.ts';
import type { RaftStatus, Role } from '../raft/types.ts';
import { RequestRecorder } from '../requests/recorder.ts';
import type { StateView, StoreSize } from '../storage/types.ts';
import type { RaftGroup } from './group/group.ts';
import { tailOf } from './inspect/log-tail.ts';
import { createParts, type MemberDeps, type MemberParts } from './member-parts.ts';
import { nodeStatus } from './node-status.ts';
import { LinkProbe } from './peers/link-probe.ts';
import { withView } from './with-view.ts';

/** One running member, as the API sees it. member-parts.ts creates its components. */
export class NodeServer implements Backend, InspectBackend {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly state: BatchingStateMachine;
  readonly catchUp: CatchUpState;
  readonly reads: LocalReads;
  readonly limits: NodeLimits;
  readonly faults: Faults | undefined;
  readonly failures: ClientFailures;
  readonly requests: RequestRecorder;
  readonly #deps: MemberDeps;
  readonly #parts: MemberParts;
  readonly #group: RaftGroup;
  readonly #linkProbe: LinkProbe;
  #started: Promise<unknown> | undefined;
  #leader = 0n;
  #leaderChanges = 0;
  #lateHeartbeats = 0;
  #stopping = false;

  constructor(deps: MemberDeps) {
    const { config, opened } = deps;
    this.#deps = deps;
    this.clusterId = opened.identity.clusterId;
    this.memberId = opened.identity.memberId;
    this.state = opened.state;
    this.reads = new LocalReads(this, deps.clock);
    this.limits = {
      maxTxnOps: config.maxTxnOps,
      maxRequestBytes: config.maxRequestBytes,
      minLeaseTtlSeconds: minimumTtlSeconds(config.electionTimeoutMs),
    };
    this.faults = deps.faults;
    this.requests = new RequestRecorder(deps.clock, deps.logger, config.logLevel);
    this.failures = new ClientFailures(this, deps.clock);
    this.#parts = createParts(deps, (leader, role, term) =>
      this.#leadershipChanged(leader, role, term),
    );
    this.#group = this.#parts.group;
    this.#parts.leases.onExpired((lease, applied) => this.requests.expired(lease, applied));
    this.#linkProbe = new LinkProbe(this.#parts.peers.calls, deps.clock, (member, ms) =>
      this.#parts.inspector.roundTrips.observe(member, ms),
    );
    this.catchUp = this.#parts.catchUp;
    this.#group.driver.onHeartbeatDue = (lateMs) => {
      // As in etcd, a late heartbeat counts once for each recipient.
      if (lateMs > config.heartbeatIntervalMs) this.#lateHeartbeats += this.members().length - 1;
    };
  }

  /**
   * Listens for peers and starts Raft. Rejects with PortInUse, or with CorruptData if the initial corruption check
   * fails.
   */
  async start(): Promise<void> {
    await this.#parts.clientSnapshots.removeLeftovers();
    await this.#parts.peers.start();
    this.#group.start();
    this.#started = this.#parts.publisher.run(this.#parts.catchUp.run());
    if (this.#deps.config.initialCorruptCheck) await this.#parts.corruption.checkAtStart();
    this.#parts.corruption.start();
  }

  /** Resolves with true once this member has caught up and published its URLs, or with false if it stops first. Call after start(). */
  async whenReady(): Promise<boolean> {
    await this.#started;
    return !this.#stopping;
  }

  /** Holds the first election of a new cluster without waiting for an election timeout. Call after start(). */
  electImmediately(): void {
    this.#parts.firstElection.start();
  }

  get leaderChanges(): number {
    return this.#leaderChanges;
  }

  /** The number of requests waiting for their entries, and of those abandoned since startup. */
  get proposals(): { pending: number; failed: number } {
    const { size, failed } = this.#group.proposals;
    return { pending: size, failed };
  }

  get events(): MemberEvents {
    const { slowApplies, reads } = this.#group.driver;
    const lateHeartbeats = this.#lateHeartbeats;
    const { compactedKeys } = this.state;
    return {
      compactedKeys,
      lateHeartbeats,
      slowApplies,
      ...reads.counts,
      ...this.#parts.leases.counts,
    };
  }

  get snapshotTimes(): SnapshotTimes {
    return this.#group.snapshots.times;
  }

  readonly isPeerConnected = (id: bigint): boolean => this.#parts.peers.transport.isConnected(id);

  /** Makes a follower measure its links to the other followers. The leader's heartbeats measure the rest. */
  probeLinks(): void {
    const skipped = [this.#leader, this.memberId];
    if (this.#leader === 0n || this.#leader === this.memberId) return;
    for (const { ID } of this.members()) {
      if (!skipped.includes(ID) && this.isPeerConnected(ID)) void this.#linkProbe.probe(ID);
    }
  }

  /** Round-trip times to the other members. */
  get roundTrips(): ReadonlyMap<bigint, LatencyHistogram> {
    return this.#parts.inspector.roundTrips.histograms;
  }

  get appends(): { readonly sent: number; readonly received: number } {
    return this.#parts.inspector.appends;
  }

  get quotaBytes(): number {
    return this.#parts.quota.quotaBytes;
  }

  header(revision = this.state.revision): ResponseHeader {
    const { clusterId, memberId } = this;
    return { clusterId, memberId, revision, raftTerm: this.#group.raft.term };
  }

  propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
    caller?: Caller,
    principal?: Principal,
  ): Promise<{ response: ApplyResponses[K]; revision: number }> {
    const { quota } = this.#parts;
    const body = request as InternalRequestBody;
    const applied = quota.admits(body)
      ? this.#group.propose(body, principal, caller)
      : quota.refuse();
    // The response type corresponds to the request type.
    return this.failures.mayLose(body, applied, principal) as Promise<unknown> as Promise<{
      response: ApplyResponses[K];
      revision: number;
    }>;
  }

  linearizableRead(_caller?: Caller, withoutLeader?: NodeErrorCode): Promise<void> {
    return this.#group.linearizableRead(withoutLeader);
  }

  leaseRenew(id: bigint, barrier?: PassedBarrier): Promise<number> {
    return this.#parts.leases.renew(id, barrier);
  }

  leaseTimeToLive(
    id: bigint,
    signal?: AbortSignal,
  ): Promise<{ ttl: number; grantedTtl: number } | undefined> {
    return this.#parts.leases.timeToLive(id, signal);
  }

  async grantedTtl(id: bigint): Promise<number | undefined> {
    return this.state.lease(id)?.ttl;
  }

  nextLeaseId(): bigint {
    return this.#parts.leases.nextId();
  }

  members(): Member[] {
    return this.state.members();
  }

  get isLearner(): boolean {
    return this.#parts.peers.isLearner;
  }

  get isCapable(): boolean {
    return !this.#deps.config.strictCapability || this.state.clusterVersion() !== undefined;
  }

  memberAdd(peerUrls: string[], isLearner: boolean, signal?: AbortSignal): Promise<Member> {
    return this.#parts.membership.add(peerUrls, isLearner, signal);
  }

  memberRemove(id: bigint, signal?: AbortSignal): Promise<void> {
    return this.#parts.membership.remove(id, signal);
  }

  memberUpdate(id: bigint, peerUrls: string[]): Promise<void> {
    return this.#parts.membership.update(id, peerUrls);
  }

  memberPromote(id: bigint, signal?: AbortSignal): Promise<void> {
    return this.#parts.membership.promote(id, signal);
  }

  status(): NodeStatus {
    const { appliedIndex } = this.state;
    const state = { appliedIndex, alarms: this.state.alarms() };
    return nodeStatus(this.#group.raft.status(), state, this.isLearner);
  }

  inspectRaft(afterEvent: number): RaftResponse {
    const { raft, driver } = this.#group;
    const { isInstalling } = driver;
    driver.catchUp();
    const { isLearner } = this;
    const { appliedIndex } = this.state;
    const peers = this.#parts.peers.transport;
    return this.#parts.inspector.view(
      { raft, peers, isLearner, isInstalling, appliedIndex },
      afterEvent,
    );
  }

  inspectLog(count: number, showsKeys: boolean): LogTail {
    const events = this.#parts.inspector.logEvents.all;
    return { ...tailOf(this.#group.raft.log, count, showsKeys), events };
  }

  raftStatus(): RaftStatus {
    return this.#group.raft.status();
  }

  size(): StoreSize {
    return this.#deps.opened.store.size();
  }

  defragment(): Promise<void> {
    return this.#deps.opened.store.defragment();
  }

  openSnapshot(signal: AbortSignal): Promise<StateSnapshot> {
    return this.#parts.clientSnapshots.open(signal);
  }

  hashKv(revision: number, signal?: AbortSignal): Promise<KvHash> {
    return this.#parts.hashes.kv(revision, signal);
  }

  keptHash(revision: number): Promise<KvHash | undefined> {
    return this.#parts.hashes.kept(revision);
  }

  pacer(signal?: AbortSignal): Pacer {
    return new Pacer(this.#deps.schedule, signal);
  }

  withView<T>(work: (view: StateView) => Promise<T>): Promise<T> {
    return withView(this.#deps.opened.store, work);
  }

  hash(signal?: AbortSignal): Promise<{ hash: number; revision: number }> {
    return this.#parts.hashes.state(signal);
  }

  moveLeader(target: bigint, signal?: AbortSignal): Promise<void> {
    return this.#parts.transfer.to(target, this.#group.requestTimeoutMs, signal);
  }

  /** Transfers leadership before a shutdown, while requests are still being served. */
  handOver(): Promise<void> {
    return this.#parts.transfer.handOver();
  }

  /** Fails waiting calls with "stopped" and flushes everything to disk. Call handOver() first. */
  async stop(): Promise<void> {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#group.close();
    this.#parts.leases.stop();
    this.#parts.publisher.stop();
    this.#parts.catchUp.stop();
    this.#parts.autoCompactor.stop();
    this.#parts.corruption.stop();
    this.#parts.firstElection.stop();
    await this.#group.stop();
    await this.#parts.peers.stop();
    await this.#deps.opened.store.close();
    await this.#deps.opened.wal.close();
  }

  #leadershipChanged(leader: bigint, role: Role, term: number): void {
    const { logger } = this.#deps;
    this.#parts.inspector.leadership(leader, role, term);
    if (role === 'candidate') logger.info('starting an election', { term });
    if (leader !== this.#leader && leader !== 0n) {
      this.#leaderChanges++;
      logger.info('leader elected', { leader: idToHex(leader), term });
    }
    this.#leader = leader;
    logger.info('raft state', { role, term, leader: leader === 0n ? null : idToHex(leader) });
    if (role === 'leader') {
      this.#parts.leases.promote(term);
      this.#parts.autoCompactor.start();
      this.#parts.peers.decideClusterVersion();
    } else {
      this.#parts.leases.demote();
      this.#parts.autoCompactor.stop();
    }
    // Propose the requests that were waiting for a leader.
    this.#group.driver.wake();
  }
}
