import type { Clock } from '#base/clock.ts';
import { IdTable } from '#base/id-table.ts';
import { nodeError } from '../errors.ts';

/** etcd's default: five seconds plus two election timeouts. */
export const REQUEST_TIMEOUT_MS = 7_000;
const CHECK_MS = 250;

export interface Expiring {
  /** True while the request is being served. It does not time out then, because a long list can take longer. */
  readonly isServed?: boolean;
  /** Fails the request. The implementation must also remove its deadline. */
  fail(error: unknown): void;
}

/** Times out requests that wait too long. All share one timer, which runs only while a request is waiting. */
export class Deadlines {
  readonly #clock: Clock;
  readonly #waiting = new IdTable<{ one: Expiring; endMs: number }>();
  #lastId = 0;
  #isChecking = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the ID to pass to `remove`. */
  add(one: Expiring): number {
    this.#waiting.set(++this.#lastId, { one, endMs: this.#clock.nowMs() + REQUEST_TIMEOUT_MS });
    this.#checkLater();
    return this.#lastId;
  }

  /** Removes a finished request. Most finish quickly, so their entries are cheap to garbage-collect. */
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
