/**
 * Returns the result of `read`, or `fallback` if it throws. Use it where every failure means the same, as for a file that
 * may be missing or text that may be invalid. It does not catch the rejection of a promise.
 */
export function orElse<T, F>(read: () => T, fallback: F): T | F {
  try {
    return read();
  } catch {
    return fallback;
  }
}

/** Returns whether `act` returns without throwing. */
export function succeeds(act: () => unknown): boolean {
  return orElse(() => {
    act();
    return true;
  }, false);
}
