import type { Clock } from '#base/clock.ts';

/** How long a read round waits for its quorum before the other members get it. A busy follower responds sooner. */
export const READ_ROUND_DELAY_MS = 10;

export interface ReleaseTimerOptions {
  clock: Clock;
  /** Returns the unconfirmed read round that only one quorum was sent, if there is one. */
  held(): number | undefined;
  release(): void;
}

/** Releases a read round to all members once it has stayed unconfirmed for one or two delays. */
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
    this.#cancelTimer = this.#o.clock.setTimer(READ_ROUND_DELAY_MS, () => {
      this.#cancelTimer = undefined;
      if (this.#o.held() === held) this.#o.release();
      else this.check();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
  }
}
