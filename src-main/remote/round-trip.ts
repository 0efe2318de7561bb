/** Measures the distance to a cluster, so that timeouts can follow it. */

import type { Clock } from '#base/clock.ts';
import { crosses } from '#base/threshold.ts';

/**
 * The timeouts are written for round trips up to this. The shortest, a poll's second, then covers the four steps of a
 * new connection: TCP, TLS, the HTTP/2 settings and the identification.
 */
export const NEAR_MS = 250;
/** The estimate is the shortest sample of this period, but of at least MIN_SAMPLES and at most MAX_SAMPLES. */
const WINDOW_MS = 10_000;
const MIN_SAMPLES = 3;
const MAX_SAMPLES = 64;

/**
 * The round trip to one cluster. It is the shortest recent one to any member, so a member that stalls does not raise
 * it, and one that hangs adds no sample at all.
 */
export class RoundTrip {
  readonly #clock: Clock;
  #samples: { ms: number; atMs: number }[] = [];
  #ms: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** null until a member has responded. */
  get ms(): number | null {
    return this.#ms;
  }

  /** Like `ms`, but null while only a handshake shows the distance, because an outage may have delayed that handshake. */
  get confirmedMs(): number | null {
    return this.#samples.length > 0 ? this.#ms : null;
  }

  /** The factor by which the distance lengthens timeouts. It is at least 1. */
  get factor(): number {
    const ms = this.#ms ?? 0;
    return crosses('timeouts: distant cluster', ms > NEAR_MS) ? ms / NEAR_MS : 1;
  }

  /** Takes the duration of a request that the server responds to without doing any work. */
  observe(ms: number): void {
    const atMs = this.#clock.nowMs();
    const all = [...this.#samples, { ms, atMs }].slice(-MAX_SAMPLES);
    this.#samples = all.filter(
      (sample, i) => i >= all.length - MIN_SAMPLES || atMs - sample.atMs < WINDOW_MS,
    );
    this.#ms = Math.min(...this.#samples.map((sample) => sample.ms));
  }

  /**
   * Takes the duration of one step of a handshake. The longest step is the estimate while no request has had a recent
   * response. A shorter one proves nothing, because a nearby proxy may have responded.
   */
  observeHandshake(ms: number): void {
    const respondedAtMs = this.#samples.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
    const isOutdated = this.#clock.nowMs() - respondedAtMs >= WINDOW_MS;
    if (!isOutdated || ms <= Math.max(NEAR_MS, this.#ms ?? 0)) return;
    this.#samples = [];
    this.#ms = ms;
  }

  /** Discards the samples. Call it when the route has changed. */
  reset(): void {
    this.#samples = [];
    this.#ms = null;
  }
}

/** A time limit that grows with a factor, because the distance may become known only while the work is running. */
export class Deadline {
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  readonly #baseMs: number;
  readonly #factor: () => number;
  /** The largest factor so far, because work that has started relies on it. */
  #maxFactor: number;

  /** The limit is `baseMs` times `factor()`, from now. */
  constructor(baseMs: number, factor: () => number, clock: Clock) {
    this.#clock = clock;
    this.#startedAtMs = clock.nowMs();
    this.#baseMs = baseMs;
    this.#factor = factor;
    this.#maxFactor = factor();
  }

  get totalMs(): number {
    this.#maxFactor = Math.max(this.#maxFactor, this.#factor());
    return this.#baseMs * this.#maxFactor;
  }

  get atMs(): number {
    return this.#startedAtMs + this.totalMs;
  }

  /** Negative once the limit has passed. */
  get leftMs(): number {
    return this.atMs - this.#clock.nowMs();
  }

  /** Calls back when the limit is reached. Returns a function that cancels the timer. */
  setTimer(callback: () => void): () => void {
    const schedule = (): (() => void) => {
      const { totalMs, leftMs } = this;
      return this.#clock.setTimer(Math.max(0, leftMs), () => {
        if (this.totalMs > totalMs) cancel = schedule();
        else callback();
      });
    };
    let cancel = schedule();
    return () => cancel();
  }
}
