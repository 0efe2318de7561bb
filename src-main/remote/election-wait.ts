import { setTimeout as sleep } from 'node:timers/promises';
import { RemoteError } from './errors.ts';

/** Twice etcd's election time-out, which a split vote may take, and a little more. */
export const ELECTION_WAIT_MS = 2_500;
const ASK_AGAIN_MS = 100;

/**
 * Lets calls wait for an election, which would fail for a leader that is there a moment later. The time counts from the
 * first refusal since the last answer: a cluster that has lost its quorum keeps its user waiting only once.
 */
export class ElectionWait {
  readonly #waitMs: number;
  /** By performance.now(); null since the last answer. */
  #refusedAtMs: number | null = null;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  /** @param deadline of the call, by performance.now() */
  async around<T>(
    call: (isRepeated: boolean) => Promise<T>,
    deadline: number,
    mayRepeat: (error: RemoteError) => boolean,
  ): Promise<T> {
    // A write that is sent with little time left would end with an unknown outcome.
    const halfTime = (performance.now() + deadline) / 2;
    for (let isRepeated = false; ; isRepeated = true) {
      try {
        const answer = await call(isRepeated);
        this.#refusedAtMs = null;
        return answer;
      } catch (error) {
        if (!(error instanceof RemoteError && error.code === 'NoLeader')) throw error;
        this.#refusedAtMs ??= performance.now();
        const untilMs = Math.min(this.#refusedAtMs + this.#waitMs, halfTime);
        if (!mayRepeat(error) || performance.now() + ASK_AGAIN_MS > untilMs) throw error;
      }
      await sleep(ASK_AGAIN_MS);
    }
  }
}
