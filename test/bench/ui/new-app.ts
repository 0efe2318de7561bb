/** Starts an app without cached data for one measurement, and opens views in it. */
import type { Page } from '@playwright/test';
import { connectToApp } from '#hosts/control/client.ts';
import { openInBrowser, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';

/** The route of the only view that shows no cluster. */
export const COMPARISON = 'notes';

export interface NewApp {
  page: Page;
  dataDir: string;
}

export async function withNewApp<T>(run: (app: NewApp) => Promise<T>): Promise<T> {
  const dataDir = tempDir();
  const served = await serve(dataDir);
  const stop = () => served.process.kill();
  process.once('exit', stop);
  const { page, close } = await openInBrowser(served);
  try {
    return await run({ page, dataDir });
  } finally {
    await close();
    process.off('exit', stop);
    removeDir(dataDir);
  }
}

/** Adds the server as a remote cluster, and opens the route once the cluster offers the view `after`. */
export async function openView(
  { page, dataDir }: NewApp,
  url: string,
  route: string,
  after = 'keys',
): Promise<void> {
  const app = await connectToApp(dataDir);
  if (app === null) throw new Error('the app has exited');
  const { id } = await app.call('clusters.addRemote', { name: 'far', endpoints: [url] });
  app.close();
  await page.getByTestId('sidebar-far').click();
  await page.getByTestId(`nav-${after}`).waitFor();
  if (route === COMPARISON) {
    await page.evaluate(`location.hash = '#/${route}'`);
    await page.getByTestId(`nav-${after}`).waitFor({ state: 'detached' });
  } else {
    await page.evaluate(`location.hash = '#/c/${id}/${route}'`);
    await page.locator(`[data-testid=nav-${route.split('?')[0]}][aria-current]`).waitFor();
  }
}
