import { constants } from 'node:os';
import { systemClock } from '#base/clock.ts';
import { supportNohup } from '#base/hang-up.ts';
import type { Logger } from '#base/logger.ts';

/** Ctrl-C in a terminal may arrive twice, from the terminal and from npm. Signals this close together count as one. */
const DUPLICATE_SIGNAL_MS = 100;

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

function exitBySignal(signal: NodeJS.Signals): void {
  process.exit(128 + constants.signals[signal]);
}

/** Makes a signal end the process until `stopSignal` is called. The first process of a container would ignore it. */
export function exitOnEarlySignal(): void {
  if (process.pid === 1) for (const signal of SIGNALS) process.on(signal, exitBySignal);
}

/**
 * Resolves at the first signal. A second signal exits immediately, which is safe because the data on disk suffices to
 * restart.
 */
export function stopSignal(logger: Logger): Promise<void> {
  supportNohup();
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
    for (const signal of SIGNALS) process.on(signal, asked).off(signal, exitBySignal);
  });
}
