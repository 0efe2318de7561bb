import type { Logger } from '#base/logger.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Message, SnapshotHeader } from '#proto/raftdeck/raft.ts';
import type { BatchingStateMachine } from '../../apply/state-machine.ts';
import type { InternalRequestBody } from '../../apply/types.ts';
import type { NodeConfig } from '../../config.ts';
import { type NodeErrorCode, nodeError } from '../../errors.ts';
import type { NodeIo } from '../../io.ts';
import { RaftNode } from '../../raft/index.ts';
import { raftTiming } from '../../raft/timing.ts';
import type { Role, SnapshotMeta } from '../../raft/types.ts';
import { LOCAL_TYPES } from '../../raft/validate.ts';
import type { Inspector } from '../inspect/inspector.ts';
import { GROUP, type Opened } from '../start/bootstrap.ts';
import { RaftDriver } from './driver.ts';
import { HistoryCompactor } from './history-compactor.ts';
import { LogCompactor } from './log-compactor.ts';
import { type Applied, Proposals, type Proposer } from './proposals.ts';
import { Snapshots } from './snapshots.ts';

const MAX_BYTES_PER_APPEND = 1024 * 1024;
const MAX_INFLIGHT_APPENDS = 256;
const MAX_UNCOMMITTED_BYTES = 256 * 1024 * 1024;

export interface RaftGroupDeps extends Omit<NodeIo, 'network'> {
  config: NodeConfig;
  opened: Opened;
  logger: Logger;
  inspector: Inspector;
  send(messages: Message[]): void;
  sendSnapshot(to: bigint, header: SnapshotHeader, chunks: AsyncIterable<Buffer>): Promise<void>;
  isConnected(id: bigint): boolean;
  onLeadership(leader: bigint, role: Role, term: number): void;
  onApplied(): void;
  onFatal(error: unknown): void;
}

/** One Raft group: its log and state, the loop that drives them, and compaction of both. */
export class RaftGroup {
  readonly state: BatchingStateMachine;
  readonly raft: RaftNode;
  readonly proposals: Proposals;
  readonly driver: RaftDriver;
  readonly snapshots: Snapshots;
  readonly history: HistoryCompactor;
  /** etcd's ReqTimeout: 5 s for disk and queues, plus two election timeouts. */
  readonly requestTimeoutMs: number;
  readonly #deps: RaftGroupDeps;
  readonly #logCompactor: LogCompactor;
  #stopping = false;
  /** True until the entries that were committed at startup are applied. */
  #isReplaying = true;

  constructor(deps: RaftGroupDeps) {
    const { config, opened, logger } = deps;
    const { store, state, identity } = opened;
    this.#deps = deps;
    this.state = state;
    this.requestTimeoutMs = 5_000 + 2 * config.electionTimeoutMs;
    const { tickMs, ...timing } = raftTiming(config.heartbeatIntervalMs, config.electionTimeoutMs);
    this.raft = new RaftNode(
      {
        id: identity.memberId,
        ...timing,
        preVote: config.preVote,
        checkQuorum: true,
        maxBytesPerAppend: MAX_BYTES_PER_APPEND,
        maxInflightAppends: MAX_INFLIGHT_APPENDS,
        maxUncommittedBytes: MAX_UNCOMMITTED_BYTES,
        thrifty: true,
        random: deps.random,
      },
      opened.restore,
    );
    // In old data folders the initial configuration does not count as an entry. Compacting to 1 ensures that a new
    // member receives it in a snapshot.
    if (this.raft.status().firstIndex === 1 && state.appliedIndex > 0) this.raft.compact(1);
    this.proposals = new Proposals(identity.memberId, deps.startMs);
    this.snapshots = new Snapshots({
      dir: `${config.dataDir}/member`,
      store,
      state,
      raft: this.raft,
      disk: deps.disk,
      clock: deps.clock,
      step: (messages) => this.driver.step(messages),
      logger,
      events: deps.inspector.events,
    });
    this.driver = this.#makeDriver(tickMs);
    this.driver.onReplaced = (index, count) => {
      const { term, leader } = this.raft;
      deps.inspector.logEvents.replaced({ term, member: leader, index, count });
    };
    this.history = new HistoryCompactor(
      state,
      () => this.driver.isInstalling,
      deps.onFatal,
      {
        sliceRows: config.compactionBatchLimit,
        pauseMs: config.compactionSleepMs,
        isDiskBehind: () => store.pressure !== undefined,
      },
      deps.clock,
      deps.schedule,
    );
    this.#logCompactor = new LogCompactor(
      {
        store,
        state,
        raft: this.raft,
        wal: opened.wal,
        persist: (item) => this.driver.persist(item),
        snapshotCount: config.snapshotCount,
        clock: deps.clock,
        onSaved: (ms) => this.snapshots.times.saved.observe(ms),
        logger,
      },
      opened.restore.snapshot.index,
    );
  }

  start(): void {
    this.driver.start();
    this.#campaignAfterReplay();
    this.history.kick();
  }

  /**
   * Resolves once the entry is applied locally. Throws NodeError. A request without a principal has no permissions.
   * With `onlyInTerm`, it throws NotLeader unless this member is the leader of that term.
   */
  propose(
    body: InternalRequestBody,
    principal: Principal | undefined,
    caller?: Proposer,
    onlyInTerm?: number,
  ): Promise<Applied> {
    if (this.#stopping) return Promise.reject(nodeError('Stopped'));
    const { leader } = this.raft;
    const deadlineMs = this.#deadlineMs();
    const applied = this.proposals.add(body, deadlineMs, leader, caller, onlyInTerm, principal);
    this.driver.wake();
    if (body.$case !== 'compaction') return applied;
    return applied.then((result) => {
      this.history.kick();
      return result;
    });
  }

  linearizableRead(withoutLeader?: NodeErrorCode): Promise<void> {
    if (this.#stopping) return Promise.reject(nodeError('Stopped'));
    const timeoutCode = this.raft.leader === 0n ? withoutLeader : undefined;
    const done = this.driver.reads.request(this.#deadlineMs(), timeoutCode);
    this.driver.wake();
    return done;
  }

  /** Handles messages from other members. Local message types are dropped, because only the driver may create them. */
  receive(messages: Message[]): void {
    this.driver.step(messages.filter(({ type }) => !LOCAL_TYPES.has(type)));
  }

  /** Stops accepting requests. Pending ones may still complete. */
  close(): void {
    this.#stopping = true;
    this.history.stop();
  }

  async stop(): Promise<void> {
    this.close();
    await this.driver.stop();
  }

  #makeDriver(tickMs: number): RaftDriver {
    const { clock, schedule, logger, config, opened, send, sendSnapshot, onFatal } = this.#deps;
    return new RaftDriver({
      group: GROUP,
      raft: this.raft,
      wal: opened.wal,
      store: opened.store,
      state: this.state,
      proposals: this.proposals,
      clock,
      schedule,
      logger,
      tickMs,
      electionTimeoutMs: config.electionTimeoutMs,
      send,
      sendSnapshot: (message) => this.snapshots.send(message, sendSnapshot),
      isConnected: this.#deps.isConnected,
      installSnapshot: (meta, replaced) => this.snapshots.install(meta, replaced),
      onInstalled: (meta) => this.#afterSnapshot(meta),
      onLeadership: (leader, role, term) => this.#deps.onLeadership(leader, role, term),
      onApplied: (index) => this.#afterApply(index),
      onFatal,
    });
  }

  /** A single member need not wait for an election timeout. Only the replayed state shows whether it is alone. */
  #campaignAfterReplay(): void {
    if (this.state.appliedIndex < this.#deps.opened.restore.hardState.commit) return;
    this.#isReplaying = false;
    if (this.state.members().length === 1) this.raft.campaign();
    this.driver.wake();
  }

  /**
   * Wakes the requests whose entries the snapshot replaced. One that is still waiting an election timeout after this
   * member has caught up will get no result, so it times out, which reports an unknown outcome.
   */
  #afterSnapshot({ index, term }: SnapshotMeta): void {
    const { inspector, clock, config } = this.#deps;
    inspector.snapshotInstalled(index, term);
    const unknown = this.proposals.settleBySnapshot(this.state.revision);
    if (unknown.length === 0) return;
    this.linearizableRead().then(
      () => this.proposals.limitDeadlines(unknown, clock.nowMs() + config.electionTimeoutMs),
      // The requests keep their own deadlines.
      () => {},
    );
  }

  #afterApply(index: number): void {
    if (this.#isReplaying) this.#campaignAfterReplay();
    this.#deps.onApplied();
    this.#logCompactor.applied(index).catch((error: unknown) => this.#deps.onFatal(error));
    this.history.kick();
  }

  #deadlineMs(): number {
    return this.#deps.clock.nowMs() + this.requestTimeoutMs;
  }
}
