import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';

const LONG_MS = 10_000;

/** Tracks database outages. Periodic tasks fail repeatedly during an outage, so only its start and end are logged. */
export class Outage {
  readonly #logger: Logger;
  readonly #clock: Clock;
  #reason = '';
  #heardAtMs: number;

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
    this.#heardAtMs = clock.nowMs();
  }

  /** True if the outage has lasted long enough that clients should try another node. */
  get isLong(): boolean {
    return this.#clock.nowMs() - this.#heardAtMs > LONG_MS;
  }

  /** True if the last periodic query succeeded. */
  get isOver(): boolean {
    return this.#reason === '';
  }

  failed(error: unknown): void {
    const reason = errorMessage(error);
    if (this.#reason === '') this.#logger.warn('the database is not responding', { reason });
    else if (reason !== this.#reason)
      this.#logger.debug('the database is still not responding', { reason });
    this.#reason = reason;
  }

  /** Records a successful query. */
  over(): void {
    this.#heardAtMs = this.#clock.nowMs();
    if (this.#reason !== '') this.#logger.info('the database is responding again');
    this.#reason = '';
  }
}
