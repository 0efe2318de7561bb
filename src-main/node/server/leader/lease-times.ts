import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';
import { PeerCall, PeerCall_Kind, type PeerReply } from '#proto/raftdeck/raft.ts';
import type { PassedBarrier } from '../../api/backend.ts';
import type { StateMachine } from '../../apply/types.ts';
import { nodeError } from '../../errors.ts';
import { LeaseClock, minimumTtlSeconds } from '../../lease/expiry.ts';
import type { OnExpired } from '../../lease/types.ts';
import type { MemberEvents } from '../../metrics/member-events.ts';
import { firstId } from '../group/first-id.ts';
import { type PeerCalls, type PeerRequest, replyTo } from '../peers/peer-calls.ts';
import { LeaseKeeper, type ProposeInTerm } from './lease-keeper.ts';

/** After this long without a response the request is retried, perhaps at another leader. */
const CALL_TIMEOUT_MS = 500;
/** The pause between attempts to reach the leader. */
const RETRY_MS = 50;

export interface LeaseTimesDeps {
  memberId: bigint;
  state: StateMachine;
  clock: Clock;
  /** Unix milliseconds. */
  startMs: number;
  electionTimeoutMs: number;
  requestTimeoutMs: number;
  logger: Logger;
  leader(): bigint;
  calls: PeerCalls;
  lastPausedMs?: LastPausedMs | undefined;
  /** Confirms that this member is still the leader (ReadIndex). */
  confirmLeadership(): Promise<void>;
  propose: ProposeInTerm;
}

/** Lease renewal and expiry. The leader keeps the deadlines, and the other members forward requests to it. */
export class LeaseTimes {
  readonly #deps: LeaseTimesDeps;
  readonly #leases: LeaseClock;
  readonly #keeper: LeaseKeeper;
  readonly #counts = { leasesGranted: 0, leasesRevoked: 0, leasesRenewed: 0 };
  #lastId: bigint;
  #stopped = false;

  constructor(deps: LeaseTimesDeps) {
    this.#deps = deps;
    const minimumTtl = minimumTtlSeconds(deps.electionTimeoutMs);
    this.#leases = new LeaseClock(deps.clock, minimumTtl, deps.lastPausedMs);
    deps.state.onLeaseEvents(this.#leases);
    deps.state.onLeaseEvents({
      granted: () => this.#counts.leasesGranted++,
      revoked: () => this.#counts.leasesRevoked++,
      checkpointed: () => {},
    });
    this.#keeper = new LeaseKeeper(deps.clock, this.#leases, deps.propose, deps.logger);
    // Lease ids must be positive as int64.
    this.#lastId = BigInt.asUintN(63, firstId(deps.memberId, deps.startMs));
  }

  get counts(): Pick<MemberEvents, `leases${'Granted' | 'Revoked' | 'Renewed' | 'Expired'}`> {
    return { ...this.#counts, leasesExpired: this.#keeper.expired };
  }

  onExpired(listener: OnExpired): void {
    this.#keeper.onExpired = listener;
  }

  nextId(): bigint {
    this.#lastId++;
    return this.#lastId;
  }

  /** Returns the new TTL in seconds, or 0 if the lease does not exist. */
  async renew(id: bigint, barrier?: PassedBarrier): Promise<number> {
    const reply = await this.#ask({
      kind: PeerCall_Kind.LEASE_RENEW,
      leaseId: id,
      barrierTerm: barrier?.term ?? 0,
      barrierIndex: barrier?.index ?? 0,
    });
    return reply.found ? reply.ttl : 0;
  }

  async timeToLive(
    id: bigint,
    signal?: AbortSignal,
  ): Promise<{ ttl: number; grantedTtl: number } | undefined> {
    const reply = await this.#ask({ kind: PeerCall_Kind.LEASE_TIME_TO_LIVE, leaseId: id }, signal);
    return reply.found ? { ttl: reply.ttl, grantedTtl: reply.grantedTtl } : undefined;
  }

  /**
   * Handles a forwarded or local request. The leader first confirms its leadership, because a partitioned or paused
   * leader must not extend a lease that its successor revokes.
   */
  async handlePeerCall(call: PeerCall): Promise<PeerReply> {
    try {
      if (this.#needsConfirmation(call)) await this.#deps.confirmLeadership();
      if (!this.#keeper.leading) return replyTo(call, { notLeader: true });
      if (call.kind === PeerCall_Kind.LEASE_RENEW) return await this.#renew(call);
    } catch (error) {
      this.#deps.logger.debug('lease request failed on the leader', {
        reason: errorMessage(error),
      });
      return replyTo(call, { notLeader: true });
    }
    const left = this.#leases.timeToLive(call.leaseId);
    return replyTo(call, left === undefined ? {} : { found: true, ...left });
  }

  /** A barrier that this leader confirmed and has applied proves all that another round would. */
  #needsConfirmation({ barrierTerm, barrierIndex }: PeerCall): boolean {
    if (!this.#keeper.leading) return false;
    return !this.#keeper.leadsIn(barrierTerm) || this.#deps.state.appliedIndex < barrierIndex;
  }

  /** As in etcd, "not found" is returned only once the lease is revoked, and a renewal survives a change of leader. */
  async #renew(call: PeerCall): Promise<PeerReply> {
    const { leaseId } = call;
    if (this.#leases.isCheckpointed(leaseId) && !this.#leases.isExpired(leaseId)) {
      // Renew locally first, so that no checkpoint with the old TTL is proposed while this one is being applied.
      this.#leases.renew(leaseId);
      await this.#keeper.clearCheckpoint(leaseId);
    }
    // The lease may have expired in the meantime.
    if (this.#leases.isExpired(leaseId)) await this.#leases.whenSettled(leaseId);
    const ttl = this.#leases.renew(leaseId);
    if (!this.#keeper.leading) return replyTo(call, { notLeader: true });
    if (ttl !== undefined) this.#counts.leasesRenewed++;
    return replyTo(call, ttl === undefined ? {} : { found: true, ttl });
  }

  stalled(stalledMs: number): void {
    this.#leases.stalled(stalledMs);
  }

  promote(term: number): void {
    this.#keeper.promote(term, this.#deps.state, this.#deps.electionTimeoutMs);
  }

  demote(): void {
    this.#keeper.demote();
  }

  stop(): void {
    this.#stopped = true;
    this.#keeper.demote();
  }

  /** Retries until a leader responds or the request times out. */
  async #ask(request: PeerRequest, signal?: AbortSignal): Promise<PeerReply> {
    const { clock, calls, requestTimeoutMs, leader } = this.#deps;
    const deadline = clock.nowMs() + requestTimeoutMs;
    while (clock.nowMs() < deadline && signal?.aborted !== true) {
      if (this.#stopped) throw nodeError('Stopped');
      const to = leader();
      let reply: PeerReply | undefined;
      if (this.#keeper.leading) reply = await this.handlePeerCall(PeerCall.fromPartial(request));
      else if (to !== 0n && !calls.isFull) reply = await calls.ask(to, request, CALL_TIMEOUT_MS);
      if (reply !== undefined && !reply.notLeader) return reply;
      // The barrier may be seconds old by a later attempt, and clients count the TTL from the response.
      request.barrierTerm = 0;
      await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
    }
    throw nodeError(leader() === 0n ? 'NoLeader' : 'Timeout');
  }
}
