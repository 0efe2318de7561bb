import type { Clock } from '../../../base/clock.ts';

/**
 * How long withheld entries and commit indexes wait for an append that is sent anyway. A client that puts keys
 * sequentially causes the next append sooner. A separate message would wake a follower while the other members are
 * working on the next put.
 */
export const NOTICE_DELAY_MS = 4;
/** How long a read round waits for its quorum before the other members get it. A busy follower responds sooner. */
export const READ_ROUND_DELAY_MS = 10;

export interface ReleaseTimerOptions {
  clock: Clock;
  delayMs: number;
  /** Identifies what is being withheld, or returns undefined if nothing is. */
  held(): number | undefined;
  release(): void;
}

/** Releases what a thrifty leader withholds from its followers, once it has stayed the same for one or two delays. */
export class ReleaseTimer {
  readonly #o: ReleaseTimerOptions;
  #cancelTimer: (() => void) | undefined;

  constructor(options: ReleaseTimerOptions) {
    this.#o = options;
  }

  /** Call this after each run of the driver. */
  check(): void {
    if (this.#cancelTimer !== undefined) return;
    const held = this.#o.held();
    if (held === undefined) return;
    this.#cancelTimer = this.#o.clock.setTimer(this.#o.delayMs, () => {
      this.#cancelTimer = undefined;
      if (this.#o.held() === held) this.#o.release();
      else this.check();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
  }
}
