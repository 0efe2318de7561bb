/** The source of time and timers. It is injected, so that tests and the simulator can control time. */
export interface Clock {
  /** Returns monotonic time in milliseconds. */
  nowMs(): number;
  /** Calls back once after `delayMs`. Returns a function that cancels the timer. */
  setTimer(delayMs: number, callback: () => void): () => void;
}

/** The longest delay of setTimeout, about 25 days. With a longer one it fires immediately. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  setTimer(delayMs, callback) {
    let timer: ReturnType<typeof setTimeout>;
    const wait = (leftMs: number): void => {
      timer =
        leftMs > MAX_TIMEOUT_MS
          ? setTimeout(wait, MAX_TIMEOUT_MS, leftMs - MAX_TIMEOUT_MS)
          : setTimeout(callback, leftMs);
    };
    // A deadline may have passed already, and Node prints a warning for a negative delay.
    wait(Math.max(0, delayMs));
    return () => clearTimeout(timer);
  },
};

/** Returns whether a promise resolves or rejects within `ms`. */
export function settlesWithin(
  ms: number,
  action: Promise<unknown>,
  clock: Clock = systemClock,
): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = clock.setTimer(ms, () => resolve(false));
    const end = () => {
      cancel();
      resolve(true);
    };
    action.then(end, end);
  });
}

export function sleep(ms: number, clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.setTimer(ms, resolve));
}
