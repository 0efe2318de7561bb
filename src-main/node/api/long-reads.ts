import type { Clock } from '#base/clock.ts';
import { isNodeError, nodeError } from '../errors.ts';
import type { CallContext } from '../rpc/service.ts';

/** Each long read holds one of the store's few views, and its complete response in memory. */
const MAX_RUNNING = 3;
const MAX_WAITING = 10_000;
/** The interval for rechecking a congested client or a store that has no free view. */
const RETRY_MS = 10;
const MAX_ATTEMPTS = 500;

export type LongReader = Partial<Pick<CallContext, 'peer' | 'aborted' | 'isCongested'>>;

/**
 * Limits the reads that span many event-loop ticks. A client has one at a time, and none while it is not reading its
 * responses.
 */
export class LongReads {
  readonly #clock: Clock;
  readonly #running = new Set<string | undefined>();
  readonly #waiting = new Set<{ reader: LongReader; start(): void }>();
  #isRetrying = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Repeats `read` if the store is busy, or if a snapshot replaces the state before its view is ready. If the read
   * need not wait, its first attempt starts synchronously.
   */
  async take<T>(reader: LongReader, read: () => Promise<T>): Promise<T> {
    if (this.#waiting.size >= MAX_WAITING) throw nodeError('TooManyRequests');
    const waiting = { reader, start() {} };
    this.#waiting.add(waiting);
    this.#startNext();
    if (this.#waiting.has(waiting)) {
      await new Promise<void>((resolve) => {
        waiting.start = resolve;
      });
    }
    try {
      for (let attempt = 1; ; attempt++) {
        try {
          return await read();
        } catch (error) {
          const isBusy = isNodeError(error) && error.code === 'TooManyRequests';
          if (!isBusy || attempt === MAX_ATTEMPTS) throw error;
        }
        await new Promise<void>((resolve) => this.#clock.setTimer(RETRY_MS, resolve));
      }
    } finally {
      // By then the response counts towards the client's congestion.
      this.#clock.setTimer(0, () => {
        this.#running.delete(reader.peer);
        this.#startNext();
      });
    }
  }

  #startNext(): void {
    for (const waiting of this.#waiting) {
      if (this.#running.size >= MAX_RUNNING) return;
      const { peer, aborted, isCongested } = waiting.reader;
      if (this.#running.has(peer)) continue;
      if (isCongested && !aborted) {
        this.#retryLater();
        continue;
      }
      this.#waiting.delete(waiting);
      this.#running.add(peer);
      waiting.start();
    }
  }

  #retryLater(): void {
    if (this.#isRetrying) return;
    this.#isRetrying = true;
    this.#clock.setTimer(RETRY_MS, () => {
      this.#isRetrying = false;
      this.#startNext();
    });
  }
}
