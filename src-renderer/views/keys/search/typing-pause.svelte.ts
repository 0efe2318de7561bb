import { Scheduler } from '#lib/scheduler.ts';

/**
 * A letter continues a word until this long after the previous letter's pause. The pause starts when the rows arrive,
 * so slower typing still counts as a word on a distant cluster.
 */
export const WORD_GAP_MS = 200;

/** Holds back the reads for a typed text that the next letter would make useless, until the user pauses. */
export class TypingPause {
  /** True from a letter until the pause after it is over. */
  isPending = $state(false);
  /** Whether the last letter closely followed another one. */
  isInWord = $state(false);
  #endedAtMs = Number.NEGATIVE_INFINITY;
  readonly #waiters: (() => void)[] = [];
  readonly #ending = new Scheduler(() => this.end(), 0);

  /** Records a letter. The previous pause must have ended. */
  noteLetter(): void {
    this.isInWord = performance.now() - this.#endedAtMs < WORD_GAP_MS;
    this.isPending = true;
  }

  /** Resolves when the pause is over. The first call after a letter starts it, and sets its length. */
  whenOver(lengthMs: number): Promise<void> {
    if (!this.isPending) return Promise.resolve();
    if (!this.#ending.isPending) this.#ending.schedule(lengthMs);
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Resumes every caller of `whenOver`, which must check whether its text is still current. */
  end(): void {
    this.#ending.cancel();
    if (this.isPending) this.#endedAtMs = performance.now();
    this.isPending = false;
    for (const resume of this.#waiters.splice(0)) resume();
  }
}
