import { type Clock, sleep } from '#base/clock.ts';
import { RemoteError } from './errors.ts';

/** Slightly more than twice etcd's election timeout, which allows for a split vote. */
export const ELECTION_WAIT_MS = 2_500;
const RETRY_MS = 100;

/**
 * Retries calls during an election. The wait starts at the first NoLeader error after a success, so a cluster that has
 * lost its quorum delays only the first calls.
 */
export class ElectionWait {
  readonly #waitMs: number;
  readonly #clock: Clock;
  /** The time of the first NoLeader error since the last success. */
  #refusedAtMs: number | null = null;

  constructor(waitMs: number, clock: Clock) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  /** Runs `call`, retrying while there is no leader. `deadline` is the call's deadline on the injected clock. */
  async around<T>(
    call: (isRepeated: boolean) => Promise<T>,
    deadline: number,
    mayRepeat: (error: RemoteError) => boolean,
  ): Promise<T> {
    // Retries stop at half time, because a write with little time left would end with an unknown outcome.
    const halfTime = (this.#clock.nowMs() + deadline) / 2;
    for (let isRepeated = false; ; isRepeated = true) {
      try {
        const response = await call(isRepeated);
        this.#refusedAtMs = null;
        return response;
      } catch (error) {
        if (!(error instanceof RemoteError && error.code === 'NoLeader')) throw error;
        this.#refusedAtMs ??= this.#clock.nowMs();
        const untilMs = Math.min(this.#refusedAtMs + this.#waitMs, halfTime);
        if (!mayRepeat(error) || this.#clock.nowMs() + RETRY_MS > untilMs) throw error;
      }
      await sleep(RETRY_MS, this.#clock);
    }
  }
}
