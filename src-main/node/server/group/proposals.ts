import type { CodedError } from '#base/errors.ts';
import { IdTable } from '#base/id-table.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Caller } from '../../api/backend.ts';
import type { ApplyResult, InternalRequestBody } from '../../apply/types.ts';
import { type NodeErrorCode, nodeError, permissionDenied } from '../../errors.ts';
import { decodeEntry, encodeEntry } from './entry-codec.ts';
import { firstId } from './first-id.ts';

/** The maximum number of requests waiting for their entries. More are rejected with TooManyRequests. */
export const MAX_PENDING_PROPOSALS = 20_000;

export type Applied = Extract<ApplyResult, { ok: true }>;

/** A caller that may be able to recognize its request's effect, because a snapshot carries no results. */
export interface Proposer extends Caller {
  isInState?(): boolean;
}

interface Waiting {
  id: bigint;
  deadlineMs: number;
  /** The leader when the request arrived. A change of leader may have lost the request. */
  leader: bigint;
  /** Set if only the leader of this term may propose the request. It is never forwarded. */
  onlyInTerm: number | undefined;
  caller: Proposer | undefined;
  resolve(result: Applied): void;
  reject(error: CodedError<NodeErrorCode>): void;
}

/** Returns the low 32 bits of an id, which are unique among a member's pending requests. */
function slotId(id: bigint): number {
  return Number(BigInt.asUintN(32, id));
}

/** Returns etcd's error for a request that has timed out, by the leader at its arrival and the current one. */
function timeoutCode(before: bigint, now: bigint): NodeErrorCode {
  if (now === 0n) return before === 0n ? 'DeadlineExceeded' : 'Timeout';
  return before === now ? 'Timeout' : 'TimeoutDueToLeaderFail';
}

/** Matches applied entries to the calls that wait for them, by an id that is unique across members and restarts. */
export class Proposals {
  readonly #waiting = new IdTable<Waiting>();
  /** A lower bound of the earliest deadline. */
  #checkAtMs = Number.POSITIVE_INFINITY;
  /** Encoded entries that wait for the driver's next run, in order. */
  #outbox: { id: bigint; data: Buffer }[] = [];
  #nextId: bigint;
  #failed = 0;

  constructor(memberId: bigint, startMs: number) {
    this.#nextId = firstId(memberId, startMs);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** The number of requests that were abandoned before their entry was applied locally, since startup. */
  get failed(): number {
    return this.#failed;
  }

  get hasOutbox(): boolean {
    return this.#outbox.length > 0;
  }

  add(
    request: InternalRequestBody,
    deadlineMs: number,
    leader: bigint,
    caller: Proposer | undefined,
    onlyInTerm?: number,
    principal?: Principal,
  ): Promise<Applied> {
    if (this.#waiting.size >= MAX_PENDING_PROPOSALS) {
      return Promise.reject(nodeError('TooManyRequests'));
    }
    const { id, applied } = this.expect(deadlineMs, leader, caller, onlyInTerm);
    this.#outbox.push({ id, data: encodeEntry(id, request, principal) });
    return applied;
  }

  /** Returns an id for an entry that the caller proposes itself, and a promise of its result. */
  expect(
    deadlineMs: number,
    leader: bigint,
    caller: Proposer | undefined,
    onlyInTerm?: number,
  ): { id: bigint; applied: Promise<Applied> } {
    const id = this.#nextId++;
    this.#checkAtMs = Math.min(this.#checkAtMs, deadlineMs);
    const applied = new Promise<Applied>((resolve, reject) => {
      this.#waiting.set(slotId(id), {
        id,
        deadlineMs,
        leader,
        onlyInTerm,
        caller,
        resolve,
        reject,
      });
    });
    return { id, applied };
  }

  isWaiting(id: bigint): boolean {
    return this.#wanted(id) !== undefined;
  }

  /** Rejects a request whose entry will not be proposed. */
  refuse(id: bigint, code: NodeErrorCode): void {
    const waiting = this.#take(id);
    if (waiting === undefined) return;
    this.#failed++;
    waiting.reject(nodeError(code));
  }

  /**
   * Takes the entries that arrived since the last run. It skips requests that were cancelled or timed out, and rejects
   * those bound to a term other than `leadingTerm`.
   */
  takeOutbox(leadingTerm: number | undefined): Buffer[] {
    const taken: Buffer[] = [];
    for (const { id, data } of this.#outbox) {
      const waiting = this.#wanted(id);
      if (waiting === undefined) continue;
      if (waiting.onlyInTerm === undefined || waiting.onlyInTerm === leadingTerm) taken.push(data);
      else this.refuse(id, 'NotLeader');
    }
    this.#outbox = [];
    return taken;
  }

  /** Returns entries that Raft rejected to the front of the queue. */
  putBack(data: Buffer[]): void {
    const again = data.map((bytes) => ({ id: decodeEntry(bytes).id, data: bytes }));
    this.#outbox = again.concat(this.#outbox);
  }

  settle(id: bigint, result: ApplyResult): void {
    const waiting = this.#take(id);
    if (waiting === undefined) return;
    if (result.ok) waiting.resolve(result);
    else waiting.reject(result.missing ? permissionDenied(result.missing) : nodeError(result.code));
  }

  /**
   * Completes the requests whose effect an installed snapshot shows. Returns the ids of those that were proposed and
   * cannot be recognized: their entries may be in the snapshot, or may follow it.
   */
  settleBySnapshot(revision: number): bigint[] {
    const unsent = new Set(this.#outbox.map(({ id }) => id));
    const unknown: bigint[] = [];
    for (const { id, caller } of this.#waiting.values()) {
      if (unsent.has(id)) continue;
      if (caller?.isInState === undefined) unknown.push(id);
      else if (caller.isInState()) this.settle(id, { ok: true, response: {}, revision });
    }
    return unknown;
  }

  /** Makes these requests time out at `deadlineMs` at the latest. */
  limitDeadlines(ids: readonly bigint[], deadlineMs: number): void {
    this.#checkAtMs = Math.min(this.#checkAtMs, deadlineMs);
    for (const id of ids) {
      const waiting = this.#find(id);
      if (waiting !== undefined) waiting.deadlineMs = Math.min(waiting.deadlineMs, deadlineMs);
    }
  }

  #find(id: bigint): Waiting | undefined {
    const waiting = this.#waiting.get(slotId(id));
    // An entry of another member may have the same low bits.
    return waiting?.id === id ? waiting : undefined;
  }

  #take(id: bigint): Waiting | undefined {
    const waiting = this.#find(id);
    if (waiting !== undefined) this.#waiting.delete(slotId(id));
    return waiting;
  }

  /**
   * Returns the request that waits for an entry. A cancelled request is dropped here, which avoids an abort listener.
   * If its entry is already in the log, only the response is dropped.
   */
  #wanted(id: bigint): Waiting | undefined {
    const waiting = this.#find(id);
    if (waiting?.caller?.aborted !== true) return waiting;
    this.#take(id);
    return undefined;
  }

  /** Rejects the requests whose deadline has passed. */
  expire(nowMs: number, leader: bigint): void {
    if (nowMs < this.#checkAtMs) return;
    this.#checkAtMs = Number.POSITIVE_INFINITY;
    for (const waiting of this.#waiting.values()) {
      if (waiting.deadlineMs > nowMs) {
        this.#checkAtMs = Math.min(this.#checkAtMs, waiting.deadlineMs);
        continue;
      }
      this.#take(waiting.id);
      this.#failed++;
      waiting.reject(nodeError(timeoutCode(waiting.leader, leader)));
    }
  }

  failAll(code: NodeErrorCode): void {
    for (const waiting of this.#waiting.values()) waiting.reject(nodeError(code));
    this.#waiting.clear();
    this.#outbox = [];
  }
}
