import type { ViewEntry } from '#components/view-entry.ts';
import { Scheduler } from '#lib/scheduler.ts';

/** The views whose first visit should not wait for their code, most used first. */
export const MAIN_VIEWS = ['keys', 'watch', 'leases', 'history', 'storage', 'store-comparison'];
/** The open view is idle while it waits for its first data, which must not find the window busy. */
export const PRELOAD_DELAY_MS = 200;

/** Loads the code of one view in each idle period, so that input never waits long. Returns a function that stops it. */
export function preload(views: readonly Pick<ViewEntry, 'load'>[]): () => void {
  let isStopped = false;
  const loadAll = async (): Promise<void> => {
    for (const view of views) {
      await new Promise((resolve) => requestIdleCallback(resolve));
      if (isStopped) return;
      // A load error is shown when the view is opened.
      await view.load().catch(() => {});
    }
  };
  const start = new Scheduler(() => void loadAll(), PRELOAD_DELAY_MS);
  start.schedule();
  return () => {
    isStopped = true;
    start.cancel();
  };
}
