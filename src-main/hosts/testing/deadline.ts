/** Time limits that keep working in a test process, which may fake its timers or stop at a breakpoint. */
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';
import type { Clock } from '#base/clock.ts';

const { setTimeout, clearTimeout, setImmediate } = timers;
/** A wait is counted in steps of this length, so a stall of this process uses up only one of them. */
const STEP_MS = 250;

export const ownerClock: Clock = {
  nowMs: () => performance.now(),
  setTimer(delayMs, callback) {
    let timer: NodeJS.Timeout;
    let isCancelled = false;
    const wait = (leftMs: number): void => {
      // The messages that have already arrived are read before the time is up.
      const expire = () => setImmediate(() => isCancelled || callback());
      const next = leftMs > STEP_MS ? () => wait(leftMs - STEP_MS) : expire;
      timer = setTimeout(next, Math.min(leftMs, STEP_MS));
    };
    wait(delayMs);
    return () => {
      isCancelled = true;
      clearTimeout(timer);
    };
  },
};

/** Settles as `work` does, or rejects with `late()` after `ms`. */
export function within<T>(ms: number, work: Promise<T>, late: () => Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = ownerClock.setTimer(ms, () => reject(late()));
    work.then(resolve, reject).finally(cancel);
  });
}
