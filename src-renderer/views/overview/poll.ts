import { whenVisible } from '#lib/visibility.ts';

/** Calls `read` now, and again after each pause while the window is visible. Returns a function that stops it. */
export function poll(read: () => Promise<void>, pauseMs: number): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  const next = async (): Promise<void> => {
    await whenVisible();
    if (!isStopped) await read();
    if (!isStopped) timer = setTimeout(() => void next(), pauseMs);
  };
  void next();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
