import type { Clock } from '../../base/clock.ts';
import { IdTable } from '../../base/id-table.ts';
import { nodeError } from '../errors.ts';

/** etcd's: five seconds and two election time-outs. */
export const REQUEST_TIMEOUT_MS = 7_000;
const CHECK_MS = 250;

export interface Expiring {
  /** It is being served, and may take its time: a long list is no reason to give up. */
  readonly isServed?: boolean;
  /** It removes itself then, as when it is answered. */
  fail(error: unknown): void;
}

/** Ends requests that wait for too long. One timer does for all, and there is none while nothing waits. */
export class Deadlines {
  readonly #clock: Clock;
  readonly #waiting = new IdTable<{ one: Expiring; endMs: number }>();
  #lastId = 0;
  #isChecking = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Answers by what it is removed. */
  add(one: Expiring): number {
    this.#waiting.set(++this.#lastId, { one, endMs: this.#clock.nowMs() + REQUEST_TIMEOUT_MS });
    this.#checkLater();
    return this.#lastId;
  }

  /** It is answered. Most are soon, and then cost the garbage collector nothing. */
  remove(id: number): void {
    this.#waiting.delete(id);
  }

  #checkLater(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    this.#clock.setTimer(CHECK_MS, () => {
      this.#isChecking = false;
      const now = this.#clock.nowMs();
      for (const { one, endMs } of this.#waiting.values()) {
        if (endMs <= now && one.isServed !== true) one.fail(nodeError('Timeout'));
      }
      if (this.#waiting.size > 0) this.#checkLater();
    });
  }
}
