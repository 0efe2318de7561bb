import { assert } from '#base/assert.ts';
import { type ConfChange, EntryType, type Message, MessageType } from '#proto/raftdeck/raft.ts';
import {
  configurationOf,
  confStateOf,
  isJoint,
  isMember,
  isPossible,
  isSoleVoter,
} from './confchange.ts';
import { RaftCore } from './core.ts';
import {
  campaignIfDeferred,
  campaignOnTimeout,
  handleVoteRequest,
  inLease,
  stepCandidate,
} from './election.ts';
import { isFromLeader, stepFollower, takeSnapshot } from './follower.ts';
import {
  autoLeave,
  encodeConfChange,
  handlePropose,
  handleSnapshotStatus,
  handleUnreachable,
  leaderTicksAhead,
  proposeAsLeader,
  proposeConfChangeAsLeader,
  releaseHeld,
  stepLeader,
  suspendIdle,
  tickLeader,
  transferLeader,
} from './leader.ts';
import { ENTRY_OVERHEAD_BYTES, type LogReader } from './log.ts';
import { applyConfChange, switchTo } from './membership.ts';
import { localRead } from './readindex.ts';
import {
  acknowledgeSelf,
  canStartReads,
  flushAppends,
  startReads,
  widenReads,
} from './replication.ts';
import { confirmsOwnRead } from './thrift.ts';
import {
  type ConfState,
  type Entry,
  NONE,
  type ProposeResult,
  type RaftConfig,
  type RaftId,
  type RaftRestore,
  type RaftStatus,
  type Ready,
  type Role,
  type SnapshotMeta,
} from './types.ts';
import { isWellFormed, LOCAL_TYPES, RESPONSE_TYPES, VOTE_TYPES } from './validate.ts';

/**
 * One member of one Raft group, with no clock, disk or network. It follows the Raft thesis and behaves like etcd's
 * raft.
 *
 * The driver feeds in messages and ticks, and processes each `ready()` while `hasReady()` is true (see Ready). Writes
 * of several Readies may be in flight if they reach the disk in order. The driver then calls `persisted` for each Ready
 * with entries, in order, with the index and term of its last entry. The messagesAfterPersist of a Ready must never be
 * sent before those of an earlier one, even if it has nothing to write.
 */
export class RaftNode {
  readonly #core: RaftCore;

  constructor(config: RaftConfig, restore: RaftRestore) {
    this.#core = new RaftCore(config, restore);
  }

  get id(): RaftId {
    return this.#core.id;
  }
  get term(): number {
    return this.#core.term;
  }
  get role(): Role {
    return this.#core.role;
  }
  get isLeader(): boolean {
    return this.#core.role === 'leader';
  }
  /** The current leader, or NONE if it is unknown. */
  get leader(): RaftId {
    return this.#core.leader;
  }
  get commit(): number {
    return this.#core.log.commit;
  }
  get appliedIndex(): number {
    return this.#core.log.applied;
  }
  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }
  get log(): LogReader {
    return this.#core.log;
  }
  get confState(): ConfState {
    return confStateOf(this.#core.configuration);
  }

  /**
   * Advances the logical clock, in which the configured timeouts are measured. `count` must not exceed `ticksAhead`.
   */
  tick(count = 1): void {
    const core = this.#core;
    for (const context of core.forwarded.tick(count)) core.readStates.push({ context, index: -1 });
    core.held.tick(core.config.electionTicks);
    if (core.role === 'leader') {
      tickLeader(core, count);
      releaseHeld(core);
      return;
    }
    core.electionElapsed += count;
    // A sole voter has no other leader to wait for.
    const sole = isSoleVoter(core.configuration, core.id);
    // A node that cannot campaign keeps counting, so that it does not appear to have a live leader.
    if (sole || core.electionElapsed >= core.electionTimeout) campaignOnTimeout(core);
  }

  /**
   * The number of ticks until the next one that has an effect, unless a message arrives first. At least 1. The earlier
   * ticks may be delivered late and in bulk.
   */
  get ticksAhead(): number {
    const core = this.#core;
    if (!core.held.isEmpty || !core.forwarded.isEmpty) return 1;
    if (core.role === 'leader') return Math.max(1, leaderTicksAhead(core));
    // A sole voter campaigns on every tick.
    if (isSoleVoter(core.configuration, core.id)) return 1;
    return Math.max(1, core.electionTimeout - core.electionElapsed);
  }

  /** Starts an election without waiting for the timeout. Does nothing if this node cannot become leader. */
  campaign(): void {
    campaignOnTimeout(this.#core);
  }

  /** Reports that a timer fired late, as on a busy machine. A leader then suspends the idle heartbeat interval. */
  timerLate(): void {
    suspendIdle(this.#core);
  }

  /**
   * Returns messages that show that this member is alive, although it has read none for `stalledMs`. Send them
   * immediately. They confirm no read and promise no entry, so they only postpone an election.
   */
  busyMessages(stalledMs: number): Message[] {
    const core = this.#core;
    const queued = core.messages.length;
    const index = Math.ceil(stalledMs);
    if (core.role === 'leader') {
      for (const to of core.progress.keys()) {
        if (to !== core.id) core.send({ type: MessageType.HEARTBEAT, to, index, silent: true });
      }
    } else if (this.leader !== NONE) {
      core.send({ type: MessageType.HEARTBEAT_RESPONSE, to: this.leader, index, calm: true });
    }
    return core.messages.splice(queued);
  }

  /** Has the effect of a member's `busyMessages`, for a sign of life that carries no term. */
  peerBusy(id: RaftId): void {
    const core = this.#core;
    if (core.role === 'leader') {
      const progress = core.progress.get(id);
      if (progress !== undefined) progress.recentActive = true;
    } else if (id === core.leader) core.electionElapsed = 0;
  }

  /**
   * Handles a message from a peer, or a local message from the driver about the peer in `from`: UNREACHABLE,
   * SNAPSHOT_STATUS (`reject` means failure) or TRANSFER_LEADER. Those three must not be accepted from the network.
   */
  step(message: Message): void {
    const core = this.#core;
    if (LOCAL_TYPES.has(message.type)) {
      this.#stepLocal(message);
      return;
    }
    if (message.to !== core.id || message.from === core.id || !isWellFormed(message)) return;
    if (VOTE_TYPES.has(message.type)) core.learnCommit(message);
    if (this.#stepTermless(message) || !this.#settleTerm(message)) return;
    if (message.type === MessageType.VOTE || message.type === MessageType.PRE_VOTE) {
      handleVoteRequest(core, message);
    } else if (core.role === 'leader') {
      assert(!isFromLeader(message.type), `two leaders in term ${core.term}`);
      stepLeader(core, message);
    } else if (core.role === 'follower') {
      stepFollower(core, message);
    } else if (isFromLeader(message.type)) {
      // Another member has won this term.
      core.becomeFollower(message.term, message.from);
      stepFollower(core, message);
    } else {
      stepCandidate(core, message);
    }
    releaseHeld(core);
  }

  #stepLocal(message: Message): void {
    const core = this.#core;
    if (core.role !== 'leader') return;
    if (message.type === MessageType.SNAPSHOT_STATUS) {
      handleSnapshotStatus(core, message.from, message.reject);
    } else if (message.type === MessageType.UNREACHABLE) {
      handleUnreachable(core, message.from);
    } else {
      transferLeader(core, message.from);
    }
  }

  #stepTermless(message: Message): boolean {
    const core = this.#core;
    switch (message.type) {
      case MessageType.PROPOSE:
        handlePropose(core, message);
        return true;
      case MessageType.READ_INDEX: {
        const read = { context: message.readContext, from: message.from };
        if (confirmsOwnRead(core, read.from, message.logTerm)) {
          core.respondToRead(read.from, read.context, core.log.commit);
          return true;
        }
        const accepted = core.role === 'leader' && core.reads.add(read);
        if (!accepted) core.respondToRead(read.from, read.context, -1);
        return true;
      }
      case MessageType.READ_INDEX_RESPONSE: {
        const context = core.forwarded.take(message.readContext);
        if (context === undefined) return true;
        core.readStates.push({ context, index: message.reject ? -1 : message.index });
        return true;
      }
      default:
        return false;
    }
  }

  /** Updates the term from a message. Returns false if the message needs no further handling. */
  #settleTerm(message: Message): boolean {
    const core = this.#core;
    const { type, term, from } = message;
    // Late responses from a removed member must not depose the leader.
    if (RESPONSE_TYPES.has(type) && !isMember(core.configuration, from)) return false;
    if (term === core.term) return true;
    if (term < core.term) {
      this.#respondToOldTerm(message);
      return false;
    }
    if (type === MessageType.VOTE || type === MessageType.PRE_VOTE) {
      if (inLease(core, message)) return false;
      if (type === MessageType.PRE_VOTE) return true;
    }
    // A granted pre-vote carries the requested term, which no member has entered yet.
    if (type === MessageType.PRE_VOTE_RESPONSE && !message.reject) return true;
    core.becomeFollower(term, isFromLeader(type) ? from : NONE);
    return true;
  }

  /**
   * Sends the current term to a member that uses an old one. Otherwise a member with a higher term could never rejoin.
   */
  #respondToOldTerm(message: Message): void {
    const core = this.#core;
    if (isFromLeader(message.type)) {
      core.send({ type: MessageType.APPEND_RESPONSE, to: message.from, reject: true });
    } else if (message.type === MessageType.PRE_VOTE) {
      core.send({
        type: MessageType.PRE_VOTE_RESPONSE,
        to: message.from,
        reject: true,
        ...core.commitClaim(),
      });
    }
  }

  /** Proposes all payloads or none. The buffers are kept by reference and must not be modified afterwards. */
  propose(data: Buffer[]): ProposeResult {
    if (data.length === 0) return 'ok';
    if (this.isLeader) return proposeAsLeader(this.#core, EntryType.NORMAL, data);
    return this.#forward(EntryType.NORMAL, data);
  }

  proposeConfChange(change: ConfChange): ProposeResult {
    if (this.isLeader) return proposeConfChangeAsLeader(this.#core, change);
    const { configuration } = this.#core;
    // The leader would drop an invalid change silently.
    if (!isJoint(configuration) && !isPossible(configuration, change)) return 'invalidConfChange';
    return this.#forward(EntryType.CONF_CHANGE, [encodeConfChange(change)]);
  }

  #forward(type: EntryType, data: Buffer[]): ProposeResult {
    const core = this.#core;
    if (core.leader === NONE) return 'noLeader';
    let bytes = 0;
    for (const payload of data) bytes += payload.length + ENTRY_OVERHEAD_BYTES;
    const limit = core.config.maxUncommittedBytes;
    if (core.forwardedBytes > 0 && core.forwardedBytes + bytes > limit) return 'tooManyUncommitted';
    const entries = data.map((payload): Entry => ({ term: 0, index: 0, type, data: payload }));
    if (!core.send({ type: MessageType.PROPOSE, to: core.leader, entries })) {
      return 'tooManyUncommitted';
    }
    core.forwardedBytes += bytes;
    return 'forwarded';
  }

  /**
   * Requests the index that a linearizable read must wait for. Returns false if there is no leader or too many reads
   * are pending. Otherwise a later Ready has a readState with this context and the index, or with -1 if leadership
   * changed or the leader did not respond.
   */
  readIndex(context: number): boolean {
    const core = this.#core;
    if (this.isLeader) return core.reads.add(localRead(context));
    if (core.leader === NONE) return false;
    const wire = core.forwarded.add(context, core.config.electionTicks);
    if (wire === undefined) return false;
    const logTerm = core.config.thrifty === true ? core.term : 0;
    core.send({ type: MessageType.READ_INDEX, to: core.leader, readContext: wire, logTerm });
    return true;
  }

  /** The index of a snapshot that has been accepted but not installed yet. */
  get pendingSnapshot(): number | undefined {
    return this.#core.snapshot?.meta.index;
  }

  hasReady(): boolean {
    const core = this.#core;
    return (
      core.messages.length > 0 ||
      core.messagesAfterPersist.length > 0 ||
      core.readStates.length > 0 ||
      core.unsent ||
      core.log.hasUnwritten ||
      (core.log.hasCommitted && core.snapshot?.installing !== true) ||
      core.snapshot?.installing === false ||
      canStartReads(core) ||
      this.#changedHardState() !== undefined
    );
  }

  /** The number of the newest read round, while it is unconfirmed and only one quorum has been sent it. */
  get heldRound(): number | undefined {
    const { heldRound, reads } = this.#core;
    return heldRound === reads.context ? heldRound : undefined;
  }

  /** Sends the held read round to the other members, because a member of its quorum may be slow or down. */
  sendHeldRound(): void {
    if (this.heldRound !== undefined) widenReads(this.#core);
  }

  /** Returns the pending work and clears it. */
  ready(): Ready {
    const core = this.#core;
    if (canStartReads(core)) startReads(core);
    if (core.unsent) flushAppends(core);
    const snapshot = takeSnapshot(core);
    const entries = core.log.takeUnwritten();
    const hardState = this.#changedHardState();
    const handed = core.handedHardState;
    const voted =
      hardState !== undefined && (hardState.term !== handed.term || hardState.vote !== handed.vote);
    core.handedHardState = hardState ?? handed;
    const ready: Ready = {
      hardState,
      mustSync: entries.length > 0 || snapshot !== undefined || voted,
      entries,
      snapshot,
      messages: core.messages,
      messagesAfterPersist: core.messagesAfterPersist,
      committed: core.snapshot?.installing ? [] : core.log.takeCommitted(),
      readStates: core.readStates,
    };
    core.messages = [];
    core.messagesAfterPersist = [];
    core.readStates = [];
    core.forwardedBytes = 0;
    return ready;
  }

  #changedHardState() {
    const state = this.#core.hardState();
    const handed = this.#core.handedHardState;
    const same =
      state.term === handed.term && state.vote === handed.vote && state.commit === handed.commit;
    return same ? undefined : state;
  }

  /**
   * Reports that the write of the Ready with this last entry, and all earlier writes, are durable. An entry that
   * matches no pending write is ignored, so an intervening truncation or snapshot is harmless.
   */
  persisted(index: number, term: number): void {
    if (this.#core.log.persisted(index, term)) acknowledgeSelf(this.#core);
  }

  /** Reports that the state machine has applied all entries up to `index`, including configuration changes. */
  applied(index: number): void {
    this.#core.log.appliedTo(index);
    autoLeave(this.#core);
    campaignIfDeferred(this.#core);
  }

  /** Reports that the snapshot of an earlier Ready is durable in the log and has replaced the state. */
  snapshotInstalled(meta: SnapshotMeta): void {
    const core = this.#core;
    const pending = core.snapshot;
    assert(pending?.installing, 'no snapshot is being installed');
    assert(
      pending.meta.index === meta.index && pending.meta.term === meta.term,
      'another snapshot is being installed',
    );
    assert(meta.confState !== undefined, 'a snapshot has a configuration');
    core.snapshot = undefined;
    core.log.restore(meta.index, meta.term);
    switchTo(core, configurationOf(meta.confState));
    core.send({ type: MessageType.APPEND_RESPONSE, to: pending.from, index: meta.index });
  }

  /** Call this for each CONF_CHANGE entry as it is applied, in order. The result is part of the applied state. */
  applyConfChange(change: ConfChange): ConfState {
    applyConfChange(this.#core, change);
    return this.confState;
  }

  /** Discards the entries up to `index`, which must be durably applied. Followers that need them get a snapshot. */
  compact(index: number): void {
    this.#core.log.compact(index);
  }

  /** The size of the entries in memory. */
  get logBytes(): number {
    return this.#core.log.bytes;
  }

  /** Returns the lowest index to compact to so that at most `maxBytes` of entries stay in memory. */
  indexToKeep(maxBytes: number): number {
    return this.#core.log.indexBefore(maxBytes);
  }

  /**
   * Returns snapshot metadata for an applied index. It carries the current configuration, so a self-contained snapshot
   * must use the latest applied index. With an earlier index it only marks where the log is truncated.
   */
  snapshotMeta(index: number): SnapshotMeta {
    assert(index <= this.#core.log.applied, `entry ${index} is not applied`);
    const term = this.#core.log.term(index);
    assert(term !== undefined, `entry ${index} is compacted`);
    return { index, term, confState: this.confState };
  }

  /**
   * Starts a leadership transfer, which is aborted after an election timeout. Returns false if this node is not the
   * leader or the target cannot become one.
   */
  transferLeader(to: RaftId): boolean {
    return transferLeader(this.#core, to);
  }

  status(): RaftStatus {
    const core = this.#core;
    return {
      id: core.id,
      role: core.role,
      term: core.term,
      vote: core.vote,
      leader: core.leader,
      commit: core.log.commit,
      applied: core.log.applied,
      firstIndex: core.log.firstIndex,
      lastIndex: core.log.lastIndex,
      lastTerm: core.log.lastTerm,
      confState: this.confState,
      electionElapsed: core.electionElapsed,
      electionTimeout: core.electionTimeout,
      progress: [...core.progress.values()].map((progress) => progress.view()),
    };
  }
}
