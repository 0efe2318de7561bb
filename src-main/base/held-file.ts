/** On Windows a file cannot be renamed or replaced while a virus scanner or indexer briefly has it open. */
const HELD_CODES: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY'];
const PAUSE_MS = 20;
const GIVE_UP_MS = 5_000;
/** Shorter, because the synchronous retry blocks the event loop. */
const GIVE_UP_SYNC_MS = 100;

/** Retries a file operation while another process has the file open. */
export async function retryWhileHeld<T>(
  act: () => Promise<T>,
  platform: NodeJS.Platform = process.platform,
): Promise<T> {
  const deadlineMs = performance.now() + GIVE_UP_MS;
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (!isHeld(error, platform) || performance.now() > deadlineMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}

export function retryWhileHeldSync<T>(
  act: () => T,
  platform: NodeJS.Platform = process.platform,
): T {
  const deadlineMs = performance.now() + GIVE_UP_SYNC_MS;
  for (;;) {
    try {
      return act();
    } catch (error) {
      if (!isHeld(error, platform) || performance.now() > deadlineMs) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
  }
}

/** On other systems these errors are permanent. */
function isHeld(error: unknown, platform: NodeJS.Platform): boolean {
  return platform === 'win32' && HELD_CODES.includes((error as { code?: unknown } | null)?.code);
}
