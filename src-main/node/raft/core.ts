import { assert } from '#base/assert.ts';
import { MessageType } from '#proto/raftdeck/raft.ts';
import { type Configuration, configurationOf, isVoter } from './confchange.ts';
import { HeldProposals } from './held-proposals.ts';
import { RaftLog } from './log.ts';
import type { Progress } from './progress.ts';
import { ForwardedReads, ReadRounds } from './readindex.ts';
import {
  type HardState,
  type Message,
  NONE,
  type RaftConfig,
  type RaftId,
  type RaftRestore,
  type Ready,
  type Role,
  type SnapshotMeta,
} from './types.ts';

/** The maximum number of messages in each outbox between two calls of ready(). Further ones are dropped. */
export const MAX_OUTBOX_MESSAGES = 16_384;

/** Votes, vote responses and acknowledgements are sent only after the state that they promise is durable. */
const AFTER_PERSIST: ReadonlySet<MessageType> = new Set([
  MessageType.APPEND_RESPONSE,
  MessageType.VOTE,
  MessageType.VOTE_RESPONSE,
  MessageType.PRE_VOTE_RESPONSE,
]);

/** These messages carry no term. The receiver handles them according to its role. */
const TERMLESS: ReadonlySet<MessageType> = new Set([
  MessageType.PROPOSE,
  MessageType.READ_INDEX,
  MessageType.READ_INDEX_RESPONSE,
]);

export interface PendingSnapshot {
  meta: SnapshotMeta;
  /** The member to acknowledge the snapshot to once it is installed. */
  from: RaftId;
  /** The driver is installing the snapshot. Until it finishes, no entries are accepted or handed out. */
  installing: boolean;
}

export type OutgoingMessage = Partial<Message> & Pick<Message, 'type' | 'to'>;

/** The Raft state of one group on one node, and the operations that all roles share. Each role has its own file. */
export class RaftCore {
  readonly id: RaftId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly reads = new ReadRounds();
  readonly forwarded: ForwardedReads;
  /** Forwarded proposals that wait for the next leader. */
  readonly held = new HeldProposals();

  role: Role = 'follower';
  /** The current term. Never decreases. */
  term: number;
  /** The candidate that this node voted for. Set at most once per term. */
  vote: RaftId;
  /** The leader of the current term, or NONE if it is unknown. */
  leader: RaftId = NONE;
  configuration: Configuration;

  /** Ticks since the last leader message, granted vote or campaign. On a leader, ticks since the last quorum check. */
  electionElapsed = 0;
  /** Leader: ticks since the last heartbeats. */
  heartbeatElapsed = 0;
  /** Leader: the remaining ticks at the normal heartbeat interval, after a lost heartbeat or a late timer. */
  idleSuspendedTicks = 0;
  /** The randomized timeout of this round, in [electionTicks, 2 * electionTicks). */
  drawnTimeout = 0;
  /** The effective timeout: the randomized one, unless an idle heartbeat or the leader's exit has replaced it. */
  electionTimeout = 0;
  /** A follower ignores candidates for this many ticks after a message from its leader. */
  leaseTicks = 0;
  /** The leader has transferred leadership to this node, which must apply a configuration change first. */
  campaignOnceApplied = false;
  /** Candidate: the votes received so far. */
  votes = new Map<RaftId, boolean>();

  /** Leader: the progress of every member, including itself. Empty in other roles. */
  progress = new Map<RaftId, Progress>();
  /** Leader: the next flush may have something to send. */
  unsent = false;
  /** Leader: the newest read round, if it was sent to only one quorum. */
  heldRound: number | undefined;
  /** Leader: the index of its first entry in this term. Earlier entries commit only through it (thesis 3.6.2). */
  termStart = 0;
  /** Leader: it won as the only voter, so its vote may not be durable yet. */
  electedAlone = false;
  /** Leader: the target of the leadership transfer in progress. */
  transferee: RaftId = NONE;
  /** Leader: no configuration change is proposed before this index is applied. */
  pendingConfIndex = 0;
  /** Leader: the bytes of its own uncommitted entries. */
  uncommittedBytes = 0;
  /** The bytes of forwarded proposals in the outbox. */
  forwardedBytes = 0;

  snapshot: PendingSnapshot | undefined;
  messages: Message[] = [];
  messagesAfterPersist: Message[] = [];
  readStates: Ready['readStates'] = [];
  /** The hard state as of the last Ready. */
  handedHardState: HardState;

  constructor(config: RaftConfig, restore: RaftRestore) {
    assert(config.id !== NONE, 'a member needs an id');
    assert(config.electionTicks > config.heartbeatTicks, 'election timeout must exceed heartbeats');
    assert(config.heartbeatTicks > 0, 'heartbeat interval must be positive');
    assert(config.maxBytesPerAppend > 0, 'maxBytesPerAppend must be positive');
    this.id = config.id;
    this.config = config;
    this.term = restore.hardState.term;
    this.vote = restore.hardState.vote;
    // The commit index is written without its own sync, so the applied index may be ahead of it.
    const commit = Math.max(restore.hardState.commit, restore.applied, restore.snapshot.index);
    this.log = new RaftLog(restore.snapshot, restore.entries, commit, restore.applied);
    assert(this.term >= this.log.lastTerm, 'the log is ahead of the term');
    this.configuration = configurationOf(restore.confState);
    this.forwarded = new ForwardedReads(config.random);
    this.handedHardState = { ...restore.hardState };
    this.#drawElectionTimeout();
  }

  get isVoter(): boolean {
    return isVoter(this.configuration, this.id);
  }

  /** Whether this member may become leader: it is a voter and has no pending snapshot. */
  get promotable(): boolean {
    return this.isVoter && this.snapshot === undefined;
  }

  /** Leader: an entry of its own term is committed, so its commit index is current (thesis 6.4). */
  get committedInTerm(): boolean {
    return this.log.commit >= this.termStart;
  }

  /**
   * Returns the commit index for votes and vote responses, with the term of that entry in rejectHint.
   * @see learnCommit
   */
  commitClaim(): Pick<Message, 'commit' | 'rejectHint'> {
    const { commit } = this.log;
    return { commit, rejectHint: this.log.term(commit) ?? 0 };
  }

  /**
   * Adopts the commit index of a vote or vote response (as raft-rs does). A configuration takes effect when its entry
   * is known to be committed, and the only member that knew may crash or be removed first. Two members with different
   * configurations could then reject each other forever. By log matching, the same entry implies the same prefix.
   */
  learnCommit(message: Message): void {
    const { commit, rejectHint } = message;
    if (this.role === 'leader' || rejectHint === 0 || commit <= this.log.commit) return;
    if (this.log.matches(commit, rejectHint)) this.log.commitTo(commit);
  }

  hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.commit };
  }

  becomeFollower(term: number, leader: RaftId): void {
    assert(term >= this.term, 'term goes down');
    this.reset(term);
    this.role = 'follower';
    this.leader = leader;
  }

  /** Resets the volatile state. Every change of role or term calls it. */
  reset(term: number): void {
    if (term !== this.term) {
      this.term = term;
      this.vote = NONE;
    }
    this.#rejectReads();
    this.leader = NONE;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.#drawElectionTimeout();
    this.campaignOnceApplied = false;
    this.votes = new Map();
    this.progress = new Map();
    this.unsent = false;
    this.heldRound = undefined;
    this.termStart = 0;
    this.electedAlone = false;
    this.transferee = NONE;
    this.pendingConfIndex = 0;
    this.uncommittedBytes = 0;
  }

  #drawElectionTimeout(): void {
    const ticks = this.config.electionTicks;
    this.drawnTimeout = ticks + this.config.random.below(ticks);
    this.electionTimeout = this.drawnTimeout;
  }

  /** Rejects all pending reads, which can no longer be confirmed. Their callers retry. */
  #rejectReads(): void {
    for (const read of this.reads.reset()) this.respondToRead(read.from, read.context, -1);
    for (const context of this.forwarded.reset()) this.readStates.push({ context, index: -1 });
  }

  /** Responds to a read. Index -1 rejects it. */
  respondToRead(from: RaftId, context: number, index: number): void {
    if (from === NONE) {
      this.readStates.push({ context, index });
      return;
    }
    this.send({
      type: MessageType.READ_INDEX_RESPONSE,
      to: from,
      readContext: context,
      index: Math.max(index, 0),
      reject: index < 0,
    });
  }

  /**
   * Fills in the sender and the term, and queues the message in the outbox that its durability requires. Returns false
   * if the outbox is full and the message is dropped.
   */
  send(fields: OutgoingMessage): boolean {
    assert(fields.to !== this.id && fields.to !== NONE, 'message without a recipient');
    const late = AFTER_PERSIST.has(fields.type) || this.#leadershipAtRisk();
    const box = late ? this.messagesAfterPersist : this.messages;
    if (box.length >= MAX_OUTBOX_MESSAGES) return false;
    box.push({
      type: fields.type,
      to: fields.to,
      from: this.id,
      term: fields.term ?? (TERMLESS.has(fields.type) ? 0 : this.term),
      index: fields.index ?? 0,
      logTerm: fields.logTerm ?? 0,
      entries: fields.entries ?? [],
      commit: fields.commit ?? 0,
      reject: fields.reject ?? false,
      rejectHint: fields.rejectHint ?? 0,
      snapshot: fields.snapshot,
      readContext: fields.readContext ?? 0,
      forced: fields.forced ?? false,
      silent: fields.silent ?? false,
      calm: fields.calm ?? false,
    });
    return true;
  }

  /**
   * A sole voter becomes leader before its vote is durable. After a crash it could lead the same term again with
   * different entries, so it must send nothing until its first entry of the term, and therefore the vote, is durable.
   * Any other leader persisted its vote before it requested the votes of others.
   */
  #leadershipAtRisk(): boolean {
    return this.role === 'leader' && this.electedAlone && this.log.stable < this.termStart;
  }
}
