import { Scheduler } from './scheduler.ts';
import { whenVisible } from './visibility.ts';

/**
 * Calls `read` now, or after `firstPauseMs`, and again after each pause while the window is visible. A pause starts
 * when a read ends, so reads never overlap. Returns a function that stops the loop. `read` must not reject.
 */
export function poll(read: () => Promise<unknown>, pauseMs: number, firstPauseMs = 0): () => void {
  let isStopped = false;
  const next = async (): Promise<void> => {
    await whenVisible();
    if (!isStopped) await read();
    if (!isStopped) pause.schedule();
  };
  const pause = new Scheduler(() => void next(), pauseMs);
  if (firstPauseMs > 0) pause.schedule(firstPauseMs);
  else void next();
  return () => {
    isStopped = true;
    pause.cancel();
  };
}
