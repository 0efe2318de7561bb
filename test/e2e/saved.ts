import type { Page } from '@playwright/test';
import { electronOf } from './hosts.ts';

interface Saved {
  path: string;
  /** The file name that the UI suggests. */
  name: string;
}

/** Runs `work` and returns the file that the UI saves. */
export async function savedBy(page: Page, work: () => Promise<void>): Promise<Saved> {
  const electron = electronOf(page);
  if (electron === undefined) {
    const arrives = page.waitForEvent('download');
    await work();
    const download = await arrives;
    return { path: await download.path(), name: download.suggestedFilename() };
  }
  // In Electron, Playwright gets no download event, and Electron would show a save dialog.
  const next = await electron.evaluateHandle(({ app, session }) => ({
    saved: new Promise<Saved>((resolve) =>
      session.defaultSession.once('will-download', (_event, item) => {
        const path = `${app.getPath('userData')}/saved-${Date.now()}`;
        item.setSavePath(path);
        item.once('done', () => resolve({ path, name: item.getFilename() }));
      }),
    ),
  }));
  await work();
  return next.evaluate(({ saved }) => saved);
}
