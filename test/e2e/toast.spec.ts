import type { Locator } from '@playwright/test';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { expect, goTo, putMany, screenshots, test } from './fixtures.ts';
import { keepToasts } from './holds.ts';
import { keyAction } from './keys/editing.ts';

const KEY = '/config/production/eu-west-1/notification-dispatcher/retry-policy.json';

async function topOf(part: Locator): Promise<number> {
  // A list reacts to its new height in the frame after the layout.
  for (let i = 0; i < 3; i++) await part.page().evaluate('new Promise(requestAnimationFrame)');
  return (await part.boundingBox())?.y ?? Number.NaN;
}

test(
  'a toast covers nothing, and a failure names its key and cluster',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put(KEY, 'first');
    await keepToasts(page);
    await goTo(page, 'keys');
    await page.getByTestId('keys-search').fill('retry-policy');
    await page.getByTestId('key-row').click();
    const view = page.locator('.view-place');
    const toast = page.getByTestId('toast');
    await page.setViewportSize({ width: 1000, height: 800 });
    const viewBottom = () => view.evaluate((place) => place.getBoundingClientRect().bottom);
    expect(await viewBottom()).toBe(800);
    const expectViewIntact = async () => {
      expect((await toast.boundingBox())?.y).toBeGreaterThanOrEqual(await viewBottom());
      await expect(toast).toBeInViewport({ ratio: 1 });
    };

    await keyAction(page, 'delete');
    await page.getByRole('button', { name: 'Delete key' }).click();
    await expect(toast).toContainText('Deleted');
    await expectViewIntact();

    await client.put(KEY, 'from another client');
    await toast.getByRole('button', { name: 'Undo' }).click();
    await expect(toast).toContainText(`${KEY} in dev: `);
    await expectViewIntact();
    await toast.evaluate((box) => Promise.all(box.getAnimations().map((one) => one.finished)));
    expect(await stumbles(page, '[data-testid=toast]')).toEqual([]);
    await screenshots(page, 'toast-failure');

    // A text of more than two lines is cut until the user opens it.
    await page.setViewportSize({ width: 560, height: 800 });
    const expand = toast.getByRole('button', { name: 'Show the whole message' });
    await expect(toast.locator('p')).not.toBeInViewport({ ratio: 1 });
    const expandBox = await expand.boundingBox();
    await expand.click();
    await expect(toast.locator('p')).toBeInViewport({ ratio: 1 });
    expect(await expand.boundingBox()).toEqual(expandBox);
    await page.setViewportSize({ width: 1280, height: 800 });
  },
);

test(
  'a toast moves no row, at the end of a list or above a detail',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (testid: string) => page.getByTestId(testid);
    await putMany(client, 100, (i) => [`${KEY}.${100 + i}`, 'first']);
    await keepToasts(page);
    await goTo(page, 'keys');
    await id('key-row').first().click();
    await page.keyboard.press('End');
    await expect(id('key-name')).toContainText('199');
    const row = id('key-row').filter({ hasText: '.190' });
    const rowTop = await topOf(row);
    await id('value-mode').selectOption('hex');
    await expect(id('toast')).toBeVisible();
    expect(await topOf(row)).toBe(rowTop);
    await screenshots(page, 'toast-keys');

    await goTo(page, 'history');
    await id('history-entry').first().click();
    await expect(id('history-detail')).toBeVisible();
    const detailTop = await topOf(id('history-detail'));
    await id('toast').getByRole('button', { name: 'Close' }).click();
    expect(await topOf(id('history-detail'))).toBeCloseTo(detailTop, 0);
  },
);

test(
  'a toast neither moves nor hides the newest row of a full live list',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (testid: string) => page.getByTestId(testid);
    await keepToasts(page);
    await goTo(page, 'watch');
    await page.getByRole('button', { name: 'Watch all keys' }).click();
    await expect(id('watch-status')).toHaveText('Live');
    await putMany(client, 60, (i) => [`/jobs/${i}`, 'queued']);
    await client.put('/jobs/newest', 'queued');
    const newest = id('watch-event').filter({ hasText: 'newest' });
    const top = await topOf(newest);
    await id('cluster-menu').click();
    await id('menu-copy-endpoints').click();
    await expect(id('toast')).toBeVisible();
    expect(await topOf(newest)).toBe(top);
    await expect(newest).toBeInViewport({ ratio: 0.9 });
    await id('toast').getByRole('button', { name: 'Close' }).click();
    expect(await topOf(newest)).toBe(top);
    await expect(id('watch-status')).toHaveText('Live');
  },
);
