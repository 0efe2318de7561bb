import type { Clock } from '../clock.ts';

export interface FakeClockOptions {
  startMs?: number;
  /** Jumps to each timer as soon as it is set, so that code which sleeps runs without delay. */
  autoAdvance?: boolean;
}

/** A clock that moves only when the test advances it. */
export class FakeClock implements Clock {
  #nowMs: number;
  #timers: { atMs: number; callback: () => void }[] = [];
  readonly #autoAdvance: boolean;

  constructor({ startMs = 0, autoAdvance = false }: FakeClockOptions = {}) {
    this.#nowMs = startMs;
    this.#autoAdvance = autoAdvance;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  setTimer(delayMs: number, callback: () => void): () => void {
    const timer = { atMs: this.#nowMs + delayMs, callback };
    this.#timers.push(timer);
    if (this.#autoAdvance) {
      queueMicrotask(() => {
        if (this.#timers.includes(timer)) this.advance(timer.atMs - this.#nowMs);
      });
    }
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  get pendingTimers(): number {
    return this.#timers.length;
  }

  /** Returns the time until each timer fires, soonest first. */
  pendingMs(): number[] {
    return this.#timers.map(({ atMs }) => atMs - this.#nowMs).sort((a, b) => a - b);
  }

  /** Moves time forward and fires the timers that become due, in order. */
  advance(byMs: number): void {
    const endMs = this.#nowMs + byMs;
    for (;;) {
      const due = this.#timers.filter(({ atMs }) => atMs <= endMs);
      const next = due.sort((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined) break;
      this.#timers = this.#timers.filter((timer) => timer !== next);
      this.#nowMs = next.atMs;
      next.callback();
    }
    this.#nowMs = endMs;
  }
}
