import type { Clock } from '#base/clock.ts';
import type { Logger } from '#base/logger.ts';
import { Member } from '#proto/etcd/rpc.ts';
import { MembershipChange } from '#proto/raftdeck/internal.ts';
import {
  ConfChangeSingle_Type as Change,
  type ConfChange,
  type PeerCall,
  PeerCall_Kind,
  type PeerReply,
} from '#proto/raftdeck/raft.ts';
import type { InternalRequestBody, StateMachine } from '../../apply/types.ts';
import { isNodeError, NODE_ERROR_CODES, type NodeErrorCode, nodeError } from '../../errors.ts';
import { memberId as idOf } from '../../membership/identity.ts';
import {
  mayAddVoter,
  mayPromote,
  mayRemove,
  type ReconfigurationView,
} from '../../membership/reconfiguration.ts';
import { checkPeerUrls } from '../../membership/urls.ts';
import type { ProposeResult, RaftStatus } from '../../raft/types.ts';
import type { Proposals } from '../group/proposals.ts';
import { type PeerCalls, replyTo } from '../peers/peer-calls.ts';

/** The pause between attempts to propose a change while another change or an election is in progress. */
const RETRY_MS = 50;

export interface MemberChangesDeps {
  memberId: bigint;
  clusterToken: string;
  /** --strict-reconfig-check: reject changes that would leave the connected members without a quorum. */
  strict: boolean;
  /** --experimental-max-learners. */
  maxLearners: number;
  state: StateMachine;
  proposals: Proposals;
  calls: PeerCalls;
  clock: Clock;
  /** The process start time in Unix milliseconds. It is part of new member ids, so that none is reused. */
  startMs: number;
  requestTimeoutMs: number;
  electionTimeoutMs: number;
  logger: Logger;
  leader(): bigint;
  isLeader(): boolean;
  raftStatus(): Pick<RaftStatus, 'role' | 'lastIndex' | 'progress'>;
  /** Returns the age of the connection to a member, or undefined while disconnected. */
  connectedForMs(id: bigint): number | undefined;
  proposeConfChange(change: ConfChange): ProposeResult;
  propose(request: InternalRequestBody): Promise<unknown>;
}

/**
 * Changes the membership, one change at a time through the log (thesis 4.1). A change is checked against this member's
 * view of its peers before it is proposed, and against the replicated state when it is applied.
 */
export class MemberChanges {
  readonly #deps: MemberChangesDeps;
  readonly #startedMs: number;

  constructor(deps: MemberChangesDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  /** Returns the new member's record. Throws NodeError. */
  async add(peerUrls: string[], isLearner: boolean, signal?: AbortSignal): Promise<Member> {
    const { strict, clusterToken, startMs, clock } = this.#deps;
    const peerURLs = checkPeerUrls(peerUrls);
    if (peerURLs === undefined) throw nodeError('MemberBadUrls');
    if (strict) refuse(mayAddVoter(this.#view(), isLearner));
    const nowMs = startMs + clock.nowMs() - this.#startedMs;
    const ID = idOf(peerURLs, `${clusterToken}${nowMs}`);
    const member: Member = { ID, name: '', peerURLs, clientURLs: [], isLearner };
    await this.#change(isLearner ? Change.ADD_LEARNER : Change.ADD_VOTER, member, false, signal);
    return member;
  }

  async remove(id: bigint, signal?: AbortSignal): Promise<void> {
    if (this.#deps.strict) refuse(mayRemove(this.#view(), id));
    await this.#change(Change.REMOVE, Member.fromPartial({ ID: id }), false, signal);
  }

  async update(id: bigint, peerUrls: string[]): Promise<void> {
    const urls = checkPeerUrls(peerUrls);
    if (urls === undefined) throw nodeError('MemberBadUrls');
    await this.#deps.propose({ $case: 'memberUpdate', value: { memberId: id, peerUrls: urls } });
  }

  /** Promotes a learner. Only the leader knows a learner's progress, so other members forward the request. */
  async promote(id: bigint, signal?: AbortSignal): Promise<void> {
    const { isLeader, leader, calls, clock, requestTimeoutMs } = this.#deps;
    const deadline = clock.nowMs() + requestTimeoutMs;
    while (clock.nowMs() < deadline && signal?.aborted !== true) {
      if (isLeader()) return await this.#promoteHere(id, signal);
      const to = leader();
      const question = { kind: PeerCall_Kind.MEMBER_PROMOTE, memberId: id };
      const left = deadline - clock.nowMs();
      const reply = to === 0n ? undefined : await calls.ask(to, question, left);
      if (reply !== undefined && !reply.notLeader) {
        if (reply.error === '') return;
        throw nodeError(isCode(reply.error) ? reply.error : 'Timeout');
      }
      await this.#sleep(RETRY_MS);
    }
    throw nodeError(leader() === 0n ? 'NoLeader' : 'Timeout');
  }

  /** Handles a forwarded request to promote a learner. */
  async handlePeerCall(call: PeerCall): Promise<PeerReply> {
    if (!this.#deps.isLeader()) return replyTo(call, { notLeader: true });
    try {
      await this.#promoteHere(call.memberId);
      return replyTo(call, {});
    } catch (error) {
      return replyTo(call, { error: isNodeError(error) ? error.code : 'Timeout' });
    }
  }

  async #promoteHere(id: bigint, signal?: AbortSignal): Promise<void> {
    const { strict, state } = this.#deps;
    refuse(mayPromote(this.#view(), id, strict));
    const member = state.members().find(({ ID }) => ID === id);
    if (member === undefined) throw nodeError('MemberNotFound');
    await this.#change(Change.ADD_VOTER, { ...member, isLearner: false }, true, signal);
  }

  /** Resolves once the change is applied locally. A lost proposal is retried with the same id. */
  async #change(type: Change, member: Member, promote: boolean, signal?: AbortSignal) {
    const { proposals, proposeConfChange, clock, logger, electionTimeoutMs } = this.#deps;
    const deadline = clock.nowMs() + this.#deps.requestTimeoutMs;
    const wasInState = this.#is(type, member);
    const { id, applied } = proposals.expect(deadline, this.#deps.leader(), {
      get aborted() {
        return signal?.aborted === true;
      },
      isInState: () => !wasInState && this.#is(type, member),
    });
    const { maxLearners } = this.#deps;
    const context = MembershipChange.encode({ id, member, promote, maxLearners }).finish();
    const change: ConfChange = {
      changes: [{ type, nodeId: member.ID }],
      explicitJoint: false,
      context: Buffer.from(context),
    };
    const settled = applied.then(noop, noop);
    let tries = 0;
    while (proposals.isWaiting(id)) {
      const result = proposeConfChange(change);
      if (result === 'invalidConfChange') proposals.refuse(id, this.#whyInvalid(member.ID));
      const proposed = result === 'ok' || result === 'forwarded';
      if (proposed) tries++;
      await Promise.race([settled, this.#sleep(proposed ? electionTimeoutMs : RETRY_MS)]);
    }
    await applied.catch((error: unknown) => {
      // The first proposal may have been applied through a snapshot in which it was not recognized. The retry is
      // then rejected because the change has already been made.
      if (
        tries < 2 ||
        !isNodeError(error) ||
        !REPEATED.has(error.code) ||
        !this.#is(type, member)
      ) {
        throw error;
      }
    });
    logger.info('membership changed', { member: member.ID.toString(16), type, promote });
  }

  /** Returns true if the membership already reflects the change. */
  #is(type: Change, { ID }: Member): boolean {
    const known = this.#deps.state.members().find((member) => member.ID === ID);
    if (type === Change.REMOVE) return known === undefined;
    return known !== undefined && (type === Change.ADD_LEARNER || !known.isLearner);
  }

  /** Returns the current input for the reconfiguration checks. */
  #view(): ReconfigurationView {
    const { memberId, state, raftStatus, connectedForMs, electionTimeoutMs } = this.#deps;
    const { progress, lastIndex, role } = raftStatus();
    const match = new Map(progress.map((one) => [one.id, one.match]));
    return {
      self: memberId,
      members: state.members(),
      connectedForMs,
      electionTimeoutMs,
      progress: role === 'leader' ? { lastIndex, match } : undefined,
    };
  }

  /** Raft rejects a change that names no member or would leave no voter. */
  #whyInvalid(id: bigint): NodeErrorCode {
    const known = this.#deps.state.members().some(({ ID }) => ID === id);
    return known ? 'MemberNotEnoughStarted' : 'MemberNotFound';
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.setTimer(ms, resolve));
  }
}

/** The errors for a change that has already been made. */
const REPEATED: ReadonlySet<NodeErrorCode> = new Set([
  'MemberExist',
  'MemberNotFound',
  'MemberNotLearner',
]);
const CODES: ReadonlySet<string> = new Set(NODE_ERROR_CODES);

function isCode(code: string): code is NodeErrorCode {
  return CODES.has(code);
}

function noop(): void {}

function refuse(code: NodeErrorCode | undefined): void {
  if (code !== undefined) throw nodeError(code);
}
