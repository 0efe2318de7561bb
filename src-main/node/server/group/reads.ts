import type { CodedError } from '#base/errors.ts';
import { type NodeErrorCode, nodeError } from '../../errors.ts';

/** The maximum number of pending linearizable reads. More are rejected with TooManyRequests. */
export const MAX_PENDING_READS = 50_000;

interface Waiter {
  deadlineMs: number;
  timeoutCode: NodeErrorCode;
  resolve(): void;
  reject(error: CodedError<NodeErrorCode>): void;
}

interface Round {
  context: number;
  startedMs: number;
  waiters: Waiter[];
}

/**
 * Batches linearizable reads. One ReadIndex round (thesis 6.4) serves all reads that arrived before it started, and the
 * next round starts when it completes. A round without a response is retried with a new context.
 */
export class ReadBatcher {
  /** Rounds that were retried for lack of a response, and times that reads were given up. */
  readonly counts = { slowReadIndexes: 0, failedReadIndexes: 0 };
  /** Requests a read index from Raft. Returns false if that is not possible now, for example without a leader. */
  readonly #ask: (context: number) => boolean;
  readonly #retryMs: number;
  #next: Waiter[] = [];
  #round: Round | undefined;
  /** Confirmed reads, which wait until their index is applied. */
  #confirmed: { index: number; waiters: Waiter[] }[] = [];
  #context = 0;
  /** Waiters in #next, #round and #confirmed. */
  #pending = 0;

  constructor(ask: (context: number) => boolean, retryMs: number) {
    this.#ask = ask;
    this.#retryMs = retryMs;
  }

  request(deadlineMs: number, timeoutCode: NodeErrorCode = 'Timeout'): Promise<void> {
    if (this.#pending >= MAX_PENDING_READS) return Promise.reject(nodeError('TooManyRequests'));
    this.#pending++;
    return new Promise((resolve, reject) =>
      this.#next.push({ deadlineMs, timeoutCode, resolve, reject }),
    );
  }

  get hasPending(): boolean {
    return this.#pending > 0;
  }

  get wantsRound(): boolean {
    return this.#round === undefined && this.#next.length > 0;
  }

  startRound(nowMs: number): void {
    if (!this.wantsRound) return;
    const context = ++this.#context;
    if (!this.#ask(context)) return;
    this.#round = { context, startedMs: nowMs, waiters: this.#next };
    this.#next = [];
  }

  /** Handles Raft's result. With index -1 the round was rejected, and its reads are retried. */
  confirmed(context: number, index: number, applied: number): void {
    const round = this.#round;
    if (round === undefined || round.context !== context) return;
    this.#round = undefined;
    if (index < 0) {
      this.#next = round.waiters.concat(this.#next);
    } else if (index <= applied) {
      this.#resolve(round.waiters);
    } else {
      this.#confirmed.push({ index, waiters: round.waiters });
    }
  }

  applied(index: number): void {
    while (this.#confirmed.length > 0 && (this.#confirmed[0]?.index ?? 0) <= index) {
      this.#resolve(this.#confirmed.shift()?.waiters ?? []);
    }
  }

  tick(nowMs: number): void {
    const round = this.#round;
    if (round !== undefined && nowMs - round.startedMs >= this.#retryMs) {
      this.counts.slowReadIndexes++;
      this.#round = undefined;
      this.#next = round.waiters.concat(this.#next);
    }
    const pending = this.#pending;
    this.#next = this.#expire(this.#next, nowMs);
    for (const entry of this.#confirmed) entry.waiters = this.#expire(entry.waiters, nowMs);
    if (this.#pending < pending) this.counts.failedReadIndexes++;
    this.startRound(nowMs);
  }

  failAll(code: NodeErrorCode): void {
    const all = [this.#next, this.#round?.waiters ?? [], ...this.#confirmed.map((c) => c.waiters)];
    for (const waiter of all.flat()) waiter.reject(nodeError(code));
    this.#next = [];
    this.#round = undefined;
    this.#confirmed = [];
    this.#pending = 0;
  }

  #resolve(waiters: Waiter[]): void {
    this.#pending -= waiters.length;
    for (const waiter of waiters) waiter.resolve();
  }

  #expire(waiters: Waiter[], nowMs: number): Waiter[] {
    if (!waiters.some((waiter) => waiter.deadlineMs <= nowMs)) return waiters;
    const kept: Waiter[] = [];
    for (const waiter of waiters) {
      if (waiter.deadlineMs > nowMs) {
        kept.push(waiter);
        continue;
      }
      this.#pending--;
      waiter.reject(nodeError(waiter.timeoutCode));
    }
    return kept;
  }
}
