// The fixtures and helpers that the pictures share.
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { openCompany, type RunningCompany } from '../e2e/company.ts';
import { test as base, expect } from '../e2e/fixtures.ts';
import { ROOT } from '../support/cluster.ts';

const PICTURES = join(ROOT, 'docs/pictures');
const WIDTH = 1280;
/** Text stays sharp at this quality, and the file is half the size of a PNG. */
const QUALITY = 90;

/** A test that lists `company` gets the example company in its cluster, alive until the test ends. */
export const test = base.extend<{ company: RunningCompany }>({
  page: async ({ page }, use) => {
    await page.emulateMedia({ colorScheme: 'light', reducedMotion: 'reduce' });
    await use(page);
  },
  company: async ({ page, target }, use) => {
    // The suggestions for an empty cluster do not fit one that is in use.
    await page.getByTestId('first-close').click();
    const company = await openCompany(target.nodes);
    await use(company);
    await company.close();
  },
});

/**
 * Takes a screenshot at the manual's width. `height` should fit the view's content, and the sidebar needs 560.
 * It waits for the toasts to expire, because clicking to close them would race with their timeout.
 */
export async function take(page: Page, name: string, height: number): Promise<void> {
  await expect(page.getByTestId('toast')).toHaveCount(0, { timeout: 30_000 });
  await page.setViewportSize({ width: WIDTH, height });
  await page.mouse.move(0, 0);
  // Lists and plots redraw after a resize.
  await page.waitForTimeout(500);
  await page.evaluate(showCommandsAsInstalled);
  const path = join(PICTURES, `${name}.webp`);
  await page.screenshot({ path, type: 'webp', quality: QUALITY, animations: 'disabled' });
}

/**
 * Removes the paths of this checkout and of the test's data folder, which an installed app does not print. A schedule
 * always has both paths and that of Node, so it gets those of an installation with npm.
 */
function showCommandsAsInstalled(): void {
  for (const word of document.querySelectorAll('code > span')) {
    const isSchedule = word.closest('[data-testid=backup-schedule]') !== null;
    if (word.textContent?.endsWith('/bin/raftdeck')) {
      word.textContent = isSchedule ? '/usr/lib/node_modules/raftdeck/bin/raftdeck' : 'raftdeck';
    }
    if (word.textContent?.endsWith('/bin/node')) word.textContent = '/usr/bin/node';
    if (word.textContent !== '--data-dir') continue;
    const folder = word.nextElementSibling ?? word;
    if (isSchedule) {
      folder.replaceChildren('/home/me/.local/share/raftdeck');
      continue;
    }
    // The range includes the spaces, which would otherwise leave a gap.
    const flag = new Range();
    flag.setStartAfter(word.previousElementSibling ?? word);
    flag.setEndAfter(folder);
    flag.deleteContents();
  }
}

/** Lets the cluster work for a while, so that the plots have something to show. */
export function collectSamples(page: Page, seconds: number): Promise<void> {
  return page.waitForTimeout(seconds * 1_000);
}

export function finding(page: Page, id: string): Locator {
  return page.locator(`[data-testid="finding"][data-id="${id}"]`);
}

/** Injects a fault from the Raft view's fault lab. */
export async function inject(page: Page, kind: string, node: string): Promise<void> {
  await page.getByTestId('open-lab').click();
  await page.getByTestId('fault-kind').selectOption(kind);
  await page.getByTestId('fault-node').selectOption(node);
  await page.getByTestId('fault-inject').click();
}
