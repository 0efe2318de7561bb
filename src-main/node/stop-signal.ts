import { systemClock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';

/** Ctrl-C in a terminal may arrive twice, from the terminal and from npm. Signals this close together count as one. */
const DUPLICATE_SIGNAL_MS = 100;

/**
 * Resolves at the first signal. A second signal exits immediately, which is safe because the data on disk suffices to
 * restart.
 */
export function stopSignal(logger: Logger): Promise<void> {
  return new Promise((resolve) => {
    let askedAtMs: number | undefined;
    const asked = (signal: NodeJS.Signals) => {
      const nowMs = systemClock.nowMs();
      if (askedAtMs !== undefined && nowMs - askedAtMs < DUPLICATE_SIGNAL_MS) return;
      if (askedAtMs !== undefined) {
        logger.warn('exiting immediately after a second signal', { signal });
        process.exit(1);
      }
      askedAtMs = nowMs;
      logger.info('stopping', { signal });
      resolve();
    };
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, asked);
  });
}
