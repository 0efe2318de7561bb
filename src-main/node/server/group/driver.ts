import { assert } from '#base/assert.ts';
import { batches } from '#base/batches.ts';
import type { Logger } from '#base/logger.ts';
import {
  type ConfChange,
  type Entry,
  EntryType,
  Message,
  MessageType,
} from '#proto/raftdeck/raft.ts';
import type { Schedule } from '../../mvcc/schedule.ts';
import { isBusyMessage, PULSE_INTERVAL_MS } from '../../peer/types.ts';
import type { HardState, ProposeResult, Ready, Role, SnapshotMeta } from '../../raft/types.ts';
import type { StateStore } from '../../storage/types.ts';
import type { WriteAheadLog } from '../../wal/types.ts';
import { ApplyQueue } from './apply-queue.ts';
import { EntryApplier, type EntryApplierOptions } from './entry-applier.ts';
import { ReadBatcher } from './reads.ts';
import { ReleaseTimer } from './release-timer.ts';
import { StallGuard } from './stall-guard.ts';
import { Ticker } from './ticker.ts';
import { type Persist, WalWriter } from './wal-writer.ts';

export interface DriverOptions extends EntryApplierOptions {
  /** The number of the Raft group on this node. */
  group: number;
  wal: WriteAheadLog;
  store: StateStore;
  schedule: Schedule;
  logger: Logger;
  tickMs: number;
  electionTimeoutMs: number;
  /** Sends to other members. SNAPSHOT messages are handed to `sendSnapshot` instead. */
  send(messages: Message[]): void;
  sendSnapshot(message: Message): void;
  /** Returns true if the member is connected. */
  isConnected(id: bigint): boolean;
  /** Replaces the state with a snapshot that Raft has accepted. Calls `replaced` synchronously with the swap. */
  installSnapshot(meta: SnapshotMeta, replaced: () => void): Promise<void>;
  /** Called when the snapshot is installed and its marker is in the log. */
  onInstalled(meta: SnapshotMeta): void;
  onLeadership(leader: bigint, role: Role, term: number): void;
  onApplied(index: number): void;
  /** Called when the node cannot continue, such as after a failed write or apply. */
  onFatal(error: unknown): void;
}

/** The maximum size of one batch of proposals, because forwarded proposals must fit into a peer frame. */
const MAX_PROPOSED_BYTES = 1024 * 1024;

/**
 * The loop that drives one Raft group (raft/README.md). It passes the input of an event-loop tick to Raft as one batch,
 * sends the entries to the followers while writing them to the log, and applies them once they are committed.
 */
export class RaftDriver {
  readonly reads: ReadBatcher;
  /** Receives the delay of each round of this leader's heartbeats. */
  onHeartbeatDue: (lateMs: number) => void = () => {};
  /** Called while this member or another voter is busy with a large write. */
  onStall: (stalledMs: number) => void = () => {};
  /** Called when the leader's entries replace `count` entries of this member, starting at `index`. */
  onReplaced: (index: number, count: number) => void = () => {};
  readonly #o: DriverOptions;
  readonly #stall: StallGuard;
  readonly #applier: EntryApplier;
  readonly #writer: WalWriter;
  readonly #queue = new ApplyQueue();
  readonly #releaseTimer: ReleaseTimer;
  readonly #ticker: Ticker;
  #scheduled = false;
  #stopped = false;
  #installing = false;
  #throttled = false;
  /** The log write that must be durable before more entries are applied. */
  #applyBarrier: Persist | undefined;
  /** The messages of the current run, collected so that each member gets one write instead of one per Ready. */
  #outgoing: Message[] = [];
  /** The latest hard state that has not been passed to the log yet. */
  #hardState: HardState | undefined;
  /** The index of the last entry that was passed to the log. */
  #loggedIndex: number;
  #leader = 0n;
  #role: Role = 'follower';
  #term = 0;
  /** The latest term in which this member has been connected to the leader. */
  #connectedTerm = 0;

  constructor(options: DriverOptions) {
    this.#o = options;
    this.#loggedIndex = options.raft.lastIndex;
    this.reads = new ReadBatcher(
      (context) => options.raft.readIndex(context),
      Math.max(50, options.electionTimeoutMs / 2),
    );
    this.#releaseTimer = new ReleaseTimer({
      clock: options.clock,
      held: () => options.raft.heldRound,
      release: () => {
        options.raft.sendHeldRound();
        this.wake();
      },
    });
    this.#ticker = new Ticker({
      clock: options.clock,
      schedule: options.schedule,
      tickMs: options.tickMs,
      pauseMs: options.electionTimeoutMs / 2,
      raft: options.raft,
      needsEveryTick: () => this.#needsEveryTick,
      tick: (count) => this.#tick(count),
      onHeartbeatDue: (lateMs) => this.onHeartbeatDue(lateMs),
    });
    this.#stall = new StallGuard({
      clock: options.clock,
      intervalMs: Math.min(PULSE_INTERVAL_MS, options.electionTimeoutMs / 4),
      isLeader: () => options.raft.isLeader,
      report: (stalledMs) => {
        options.send(options.raft.busyMessages(stalledMs));
        this.onStall(stalledMs);
      },
    });
    this.#applier = new EntryApplier(options, this.#stall);
    this.#writer = new WalWriter(
      options.wal,
      (done) => this.#durable(done),
      (error) => this.#fatal(error),
    );
  }

  /** Whether a snapshot is replacing the state, during which nothing else may write to it. */
  get isInstalling(): boolean {
    return this.#installing;
  }

  get slowApplies(): number {
    return this.#applier.slowApplies;
  }

  start(): void {
    this.#ticker.plan();
    this.wake();
  }

  /** Advances Raft's clock to the present, so that its status is current. */
  catchUp(): void {
    if (!this.#stopped) this.#ticker.catchUp();
  }

  #tick(count: number): void {
    const { raft, proposals, clock } = this.#o;
    const now = clock.nowMs();
    raft.tick(count);
    if (this.#throttled) this.#stall.waiting();
    proposals.expire(now - this.#applier.excusedMs(now), raft.leader);
    this.reads.tick(now);
    // Run immediately: the ticker has already waited for this iteration's I/O.
    if (this.#hasWork) this.#runNow();
  }

  /** Whether a request is pending or no leader is known. Deadlines are then checked on every Raft tick. */
  get #needsEveryTick(): boolean {
    const { raft, proposals } = this.#o;
    return raft.leader === 0n || proposals.size > 0 || this.reads.hasPending;
  }

  /** Passes incoming messages to Raft. The run at the end of this event-loop tick handles the results. */
  step(messages: Message[]): void {
    if (this.#stopped) return;
    try {
      this.#ticker.catchUp();
      for (const message of messages) {
        this.#o.raft.step(message);
        if (isBusyMessage(message)) this.#peerStalled(message.from, message.index);
      }
    } catch (error) {
      // Do not throw to the caller, which would blame the connection and continue.
      this.#fatal(error);
      return;
    }
    if (this.#hasWork) this.wake();
    else this.#ticker.plan();
  }

  /** Proposes a membership change. The caller waits for the entry by the id in the change's context. */
  proposeConfChange(change: ConfChange): ProposeResult {
    if (this.#stopped) return 'noLeader';
    const result = this.#o.raft.proposeConfChange(change);
    this.wake();
    return result;
  }

  /** Call this when a message to a member was lost. Raft then probes instead of pipelining. */
  unreachable(id: bigint): void {
    if (this.#stopped) return;
    this.#o.raft.step(unreachableMessage(id));
    this.wake();
  }

  /** Call this when a member is alive, but too busy to send messages. */
  peerBusy(id: bigint, stalledMs: number): void {
    if (this.#stopped) return;
    this.#ticker.catchUp();
    this.#o.raft.peerBusy(id);
    this.#peerStalled(id, stalledMs);
  }

  /** A learner serves no renewals, and no renewal waits for it. */
  #peerStalled(id: bigint, stalledMs: number): void {
    if (!this.#o.raft.confState.learners.includes(id)) this.onStall(stalledMs);
  }

  /**
   * Transfers leadership to a voter, if this member is the leader. The transfer is aborted after an election timeout.
   */
  transferLeader(to: bigint): void {
    this.catchUp();
    this.#o.raft.transferLeader(to);
    this.wake();
  }

  /** Schedules one run at the end of this event-loop tick, for all of the tick's input. */
  wake(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#o.schedule(() => {
      this.#scheduled = false;
      this.#runNow();
    });
  }

  #runNow(): void {
    if (this.#stopped) return;
    try {
      this.#run();
    } catch (error) {
      this.#fatal(error);
    }
  }

  /** Writes a record to the log, in order with Raft's records. Resolves when it is durable. */
  async persist(item: Persist): Promise<void> {
    this.#writer.push(item);
    await this.#writer.drain();
  }

  /** Most Raft ticks and heartbeats of an idle group cause no work and need no run. */
  get #hasWork(): boolean {
    const { raft, proposals } = this.#o;
    return (
      raft.hasReady() ||
      proposals.hasOutbox ||
      this.reads.wantsRound ||
      !this.#queue.empty ||
      this.#leadershipChanged
    );
  }

  get #leadershipChanged(): boolean {
    const { leader, role, term } = this.#o.raft;
    return leader !== this.#leader || role !== this.#role || term !== this.#term;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#ticker.stop();
    this.#releaseTimer.stop();
    this.#o.proposals.failAll('Stopped');
    this.reads.failAll('Stopped');
    await this.#writer.drain();
  }

  #run(): void {
    const { raft } = this.#o;
    this.#propose();
    this.reads.startRound(this.#o.clock.nowMs());
    // This also runs while a snapshot is being installed, because heartbeats still need responses.
    while (raft.hasReady()) this.#take(raft.ready());
    // Send before writing the log and applying entries, so that the other members work in parallel.
    this.#sendOutgoing();
    this.#writer.kick();
    if (!this.#installing) this.#apply();
    this.#noticeLeadership();
    this.#releaseTimer.check();
    this.#ticker.plan();
    // More entries are waiting, but I/O runs first.
    if (this.#canApply) this.wake();
  }

  #propose(): void {
    const { proposals, raft } = this.#o;
    if (raft.leader === 0n) return;
    // The leader may have connected to this member before this member connected to it, so proposals wait for the first
    // connection of a term. If that breaks, they are lost and time out, as in etcd.
    if (this.#connectedTerm !== raft.term) {
      if (!raft.isLeader && !this.#o.isConnected(raft.leader)) return;
      this.#connectedTerm = raft.term;
    }
    if (!proposals.hasOutbox) return;
    const data = proposals.takeOutbox(raft.isLeader ? raft.term : undefined);
    const refused = batches(data, ({ length }) => length, MAX_PROPOSED_BYTES).filter((part) => {
      const result = raft.propose(part);
      return result !== 'ok' && result !== 'forwarded';
    });
    // The rejection is temporary (no leader, a transfer, too much in flight). A later run retries until they time out.
    if (refused.length > 0) proposals.putBack(refused.flat());
  }

  #take(ready: Ready): void {
    this.#send(ready.messages);
    this.#noticeReplaced(ready.entries);
    this.#pushToLog(ready);
    if (ready.snapshot !== undefined) this.#install(ready.snapshot);
    if (ready.committed.length > 0) this.#queue.push(ready.committed);
    for (const { context, index } of ready.readStates) {
      this.reads.confirmed(context, index, this.#o.state.appliedIndex);
    }
  }

  #noticeReplaced(entries: readonly Entry[]): void {
    const first = entries[0]?.index;
    if (first === undefined) return;
    if (first <= this.#loggedIndex) this.onReplaced(first, this.#loggedIndex - first + 1);
    this.#loggedIndex = first + entries.length - 1;
  }

  #pushToLog(ready: Ready): void {
    const { hardState, entries, messagesAfterPersist, mustSync } = ready;
    // A new commit index alone needs no sync, because it is learned again after a crash. The next write includes it.
    this.#hardState = hardState ?? this.#hardState;
    // A configuration change is the exception: after a crash, the previous configuration may have no quorum left.
    const reconfigures = ready.committed.some(isConfChange);
    if (!mustSync && !reconfigures) {
      if (messagesAfterPersist.length === 0) return;
      if (this.#writer.idle) {
        this.#send(messagesAfterPersist);
        return;
      }
    }
    const item: Persist = {
      batch: { group: this.#o.group, hardState: this.#hardState, entries },
      messages: messagesAfterPersist,
    };
    this.#writer.push(item);
    if (reconfigures) this.#applyBarrier = item;
    this.#hardState = undefined;
  }

  #durable(done: Persist[]): void {
    if (this.#stopped) return;
    try {
      for (const { batch, messages } of done) {
        if (batch === this.#applyBarrier?.batch) this.#applyBarrier = undefined;
        const last = batch.entries?.at(-1);
        if (last !== undefined) this.#o.raft.persisted(last.index, last.term);
        this.#send(messages);
      }
      // Run now instead of at the end of the event-loop tick, because a single put has nothing else to wait for.
      this.#run();
    } catch (error) {
      this.#fatal(error);
    }
  }

  /** Queues messages to be sent at the end of the run. */
  #send(messages: Message[]): void {
    if (this.#outgoing.length === 0) this.#outgoing = messages;
    else this.#outgoing = this.#outgoing.concat(messages);
  }

  #sendOutgoing(): void {
    if (this.#outgoing.length === 0) return;
    const { snapshots, others } = splitSnapshots(this.#outgoing);
    this.#outgoing = [];
    this.#o.send(others);
    for (const message of snapshots) this.#o.sendSnapshot(message);
  }

  get #canApply(): boolean {
    return !this.#queue.empty && !this.#throttled && this.#applyBarrier === undefined;
  }

  #apply(): void {
    if (!this.#canApply) return;
    const { state, raft, store } = this.#o;
    if (store.pressure !== undefined) {
      this.#waitForStore(store.pressure);
      return;
    }
    this.#applier.apply(this.#queue.take());
    raft.applied(state.appliedIndex);
    this.reads.applied(state.appliedIndex);
    this.#o.onApplied(state.appliedIndex);
    if (raft.hasReady()) this.wake();
  }

  /**
   * Applies backpressure: when the state on disk lags behind the log, entries wait until the write buffer has drained.
   */
  #waitForStore(pressure: Promise<void>): void {
    this.#throttled = true;
    this.#stall.begin();
    pressure.then(
      () => {
        this.#throttled = false;
        if (!this.#stopped) this.#stall.end();
        this.wake();
      },
      (error: unknown) => this.#fatal(error),
    );
  }

  #install(meta: SnapshotMeta): void {
    this.#installing = true;
    this.#queue.clear();
    void this.#installNow(meta).catch((error: unknown) => this.#fatal(error));
  }

  async #installNow(meta: SnapshotMeta): Promise<void> {
    const { raft, state, logger, group } = this.#o;
    await this.#writer.drain();
    await this.#o.installSnapshot(meta, () => state.reload());
    assert(state.appliedIndex === meta.index, `snapshot ${meta.index} holds ${state.appliedIndex}`);
    const { index, term, confState } = meta;
    assert(confState !== undefined, 'a snapshot names its configuration');
    const batch = { group, hardState: this.#hardState, snapshot: { index, term, confState } };
    this.#hardState = undefined;
    await this.persist({ batch, messages: [] });
    raft.snapshotInstalled(meta);
    this.#loggedIndex = raft.lastIndex;
    this.#installing = false;
    this.reads.applied(index);
    this.#o.onApplied(index);
    this.#o.onInstalled(meta);
    logger.info('snapshot installed', { index, term });
    this.wake();
  }

  #noticeLeadership(): void {
    if (!this.#leadershipChanged) return;
    const { leader, term, role } = this.#o.raft;
    this.#leader = leader;
    this.#role = role;
    this.#term = term;
    this.#o.onLeadership(leader, role, term);
  }

  #fatal(error: unknown): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker.stop();
    this.#releaseTimer.stop();
    this.#o.proposals.failAll('Stopped');
    this.reads.failAll('Stopped');
    this.#o.onFatal(error);
  }
}

function isConfChange({ type }: Entry): boolean {
  return type === EntryType.CONF_CHANGE;
}

function unreachableMessage(from: bigint): Message {
  return Message.fromPartial({ type: MessageType.UNREACHABLE, from });
}

function splitSnapshots(messages: Message[]): { snapshots: Message[]; others: Message[] } {
  if (!messages.some((message) => message.snapshot !== undefined)) {
    return { snapshots: [], others: messages };
  }
  return {
    snapshots: messages.filter((message) => message.snapshot !== undefined),
    others: messages.filter((message) => message.snapshot === undefined),
  };
}
