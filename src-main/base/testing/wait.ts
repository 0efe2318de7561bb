const POLL_MS = 20;

type Probe<T> = () => Promise<T | false | undefined> | T | false | undefined;

/** A probe's result that means "not yet" and carries the reason. */
class NotYet {
  readonly cause: unknown;

  constructor(cause: unknown) {
    this.cause = cause;
  }
}

/**
 * Polls `probe` until it returns something other than `undefined` or `false`, and returns that value. An error that the
 * probe throws fails the wait immediately; wrap the probe in `passes` to retry instead.
 */
export async function until<T>(what: string, probe: Probe<T>, timeoutMs = 60_000): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const value = await probe();
    const failed = value instanceof NotYet ? value : undefined;
    if (value !== undefined && value !== false && failed === undefined) return value;
    if (performance.now() > deadlineMs) {
      const reason = failed === undefined ? '' : `: ${failed.cause}`;
      throw new Error(`timed out after ${timeoutMs} ms waiting for "${what}"${reason}`, failed);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Makes a probe that succeeds once `check` neither throws nor returns `false`. A timeout reports the last error. */
export function passes(check: () => unknown): Probe<unknown> {
  return async () => {
    try {
      return (await check()) !== false;
    } catch (error) {
      return new NotYet(error);
    }
  };
}
