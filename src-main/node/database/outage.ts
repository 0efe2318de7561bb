import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { explainWorkerLogin } from './errors.ts';

const LONG_MS = 10_000;
/** How many different reasons are logged per outage. */
const MAX_REASONS = 8;

/**
 * Tracks database outages. Periodic tasks fail repeatedly during an outage, so each reason is logged only once. The
 * first is often just a broken connection, and a later one names the real cause.
 */
export class Outage {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #reasons = new Set<string>();
  #lastResponseMs: number;

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
    this.#lastResponseMs = clock.nowMs();
  }

  /** True if the outage has lasted long enough that clients should try another node. */
  get isLong(): boolean {
    return this.#clock.nowMs() - this.#lastResponseMs > LONG_MS;
  }

  /** True if the last periodic query succeeded. */
  get isOver(): boolean {
    return this.#reasons.size === 0;
  }

  failed(error: unknown): void {
    const reason = errorMessage(explainWorkerLogin(error));
    if (this.#reasons.has(reason) || this.#reasons.size >= MAX_REASONS) return;
    const message = this.isOver
      ? 'the database is not responding'
      : 'the database is still not responding';
    this.#logger.warn(message, { reason });
    this.#reasons.add(reason);
  }

  /** Records a successful query. */
  over(): void {
    this.#lastResponseMs = this.#clock.nowMs();
    if (!this.isOver) this.#logger.info('the database is responding again');
    this.#reasons.clear();
  }
}
