import type { Page } from '@playwright/test';
import { inFull } from '../../support/full.ts';
import { expect, goTo, healthy, onEachKind, putMany, screenshots, test } from '../fixtures.ts';
import { holdBack } from '../holds.ts';
import { keyAction } from './editing.ts';

const LONG_KEY = `/long/${'segment-of-a-name/'.repeat(22)}end`;
const MEGABYTE = 1_000_000;

/** Checks that nothing is wider than the window. Long text must end in an ellipsis. */
async function expectNoOverflow(page: Page): Promise<void> {
  const [content, window] = await page.evaluate<[number, number]>(
    '[document.documentElement.scrollWidth, innerWidth]',
  );
  expect(content).toBeLessThanOrEqual(window);
}

onEachKind('the key list of', () => {
  test(
    'handles no keys, one key, a very long key, a very large value and a cluster outage',
    inFull,
    async ({ page, target: { client, etcd } }) => {
      const rows = page.getByTestId('key-row');
      await goTo(page, 'keys');
      await expect(page.getByTestId('keys-empty')).toBeVisible();
      await screenshots(page, 'edge-none');

      await client.put('/one', 'value');
      await expect(rows).toHaveCount(1);
      await expect(page.getByTestId('keys-say')).toHaveText('1 key.');

      await client.put(LONG_KEY, 'of a long key');
      await rows.filter({ hasText: '/long/' }).click();
      await expect(page.getByTestId('value-pane')).toContainText('of a long key');
      await expectNoOverflow(page);
      await screenshots(page, 'edge-long-key');

      const value = JSON.stringify({ list: 'item '.repeat(MEGABYTE / 5) });
      await client.put('/big.json', value);
      await page.mouse.move(0, 0);
      await rows.filter({ hasText: '/big.json' }).click();
      await expect(page.getByTestId('key-size')).toContainText('977 KiB');
      await expect(page.getByTestId('value-pane')).toContainText('item item');
      await expectNoOverflow(page);
      await screenshots(page, 'edge-big-value');

      // The loaded keys stay visible, with a warning that they may be stale.
      if (etcd === undefined) {
        await page.getByTestId('cluster-menu').click();
        await page.getByTestId('menu-stop').click();
        await page.getByTestId('stop-dialog-do').click();
        await expect(page.getByTestId('keys-stopped')).toBeVisible({ timeout: 30_000 });
      } else {
        await etcd.kill();
        await expect(page.getByTestId('outage')).toBeVisible({ timeout: 30_000 });
      }
      await expect(rows).toHaveCount(3);
      await rows.filter({ hasText: '/one' }).click();
      await screenshots(page, `edge-gone-${etcd === undefined ? 'local' : 'etcd'}`);
      if (etcd === undefined) {
        await page.getByTestId('cluster-menu').click();
        await page.getByTestId('menu-start').click();
      } else {
        await etcd.start();
      }
      await healthy(page);
      await expect(page.getByTestId('value-pane')).toContainText('value', { timeout: 30_000 });
      await expect(rows).toHaveCount(3);
    },
  );
});

test(
  'Enter after typing a prefix opens its first key, not a key of the previous list',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/a/first', 'former');
    await client.put('/b/first', 'wanted');
    const search = page.getByTestId('keys-search');
    const enter = async (prefix: string) => {
      await search.fill(prefix);
      await search.press('Enter');
    };
    await goTo(page, 'keys');
    await search.fill('/a/');
    await expect(page.getByTestId('keys-say')).toContainText('1 key starts with /a/');
    await enter('/b/');
    await expect(page.getByTestId('key-pane')).toContainText('wanted');
    await expect(page.getByTestId('keys-list')).toBeFocused();

    await enter('/none/');
    await expect(page.getByTestId('keys-none')).toBeVisible();
    await expect(search).toBeFocused();
    await enter('/a/');
    await expect(page.getByTestId('key-pane')).toContainText('former');

    // The same holds in the tree and in search results.
    await page.keyboard.press('t');
    await enter('/b/');
    await expect(page.getByTestId('key-pane')).toContainText('wanted');
    await expect(page.getByTestId('keys-tree')).toBeFocused();
    await enter('first a/');
    await expect(page.getByTestId('key-pane')).toContainText('former');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await page.keyboard.press('t');

    // The field keeps the focus if the user continues typing before the keys load.
    const release = await holdBack(page, 'keys.list');
    await page.reload();
    await healthy(page);
    await enter('/b');
    await page.keyboard.type('/');
    release();
    await expect(page.getByTestId('keys-say')).toContainText('1 key starts with /b/');
    await expect(search).toBeFocused();
  },
);

test(
  'special characters in a key are marked, copied unchanged, and quoted for the chosen shell',
  inFull,
  async ({ page, target: { client } }) => {
    const name = '/odd/a  b\u202e\\c\nd';
    await client.put(name, 'value');
    await goTo(page, 'keys');
    await page.getByTestId('key-row').click();
    const title = page.getByTestId('key-name');
    const marks = title.locator('[data-mark]');
    await expect(marks).toHaveCount(3);
    await expect(marks.first()).toHaveAttribute('data-mark', '··');
    await title.selectText();
    expect(await page.evaluate('getSelection().toString()')).toBe(name);

    await keyAction(page, 'delete');
    await page.getByTestId('delete-dialog').getByTestId('command-show').click();
    const code = page.getByTestId('delete-dialog').locator('code');
    await expect(code).toContainText("printf '%s\\n'");
    await page.getByTestId('delete-dialog').getByTestId('shell').click();
    await expect(page.getByTestId('menu-shell-cmd')).toHaveAttribute('aria-disabled', 'true');
    await page.getByTestId('menu-shell-powershell').click();
    await expect(code).toContainText("'' | etcdctl");
  },
);

test(
  'End scrolls to the last key as soon as the key count arrives',
  inFull,
  async ({ page, target: { client } }) => {
    const name = (i: number) => `/many/${String(i).padStart(4, '0')}`;
    await putMany(client, 1_200, (i) => [name(i), '']);
    // The first listing reports where its first page ends, so the next page need not wait for a count.
    const rows = page.getByTestId('key-row');
    await goTo(page, 'keys');
    await expect(rows.first()).toContainText(name(0));
    const counted = await holdBack(page, 'keys.count');
    await page.reload();
    await expect(rows.first()).toContainText(name(0));
    // So far the list has only the first page. The header counts as a row.
    const list = page.getByTestId('keys-list');
    await expect(list).toHaveAttribute('aria-rowcount', '501');
    await list.focus();
    await page.keyboard.press('End');
    await expect(rows.filter({ hasText: name(499) })).toBeVisible();
    counted();
    await expect(rows.filter({ hasText: name(1_199) })).toBeInViewport({ ratio: 1 });
  },
);

test(
  'a search can be cancelled and cleared before its first result',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/slow', 'link');
    const release = await holdBack(page, 'keys.search');
    await page.reload();
    await healthy(page);
    await goTo(page, 'keys');
    await page.getByRole('main').press('f');
    await expect(page.getByTestId('keys-search')).toBeFocused();
    await page.keyboard.type('slow');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('find-status')).toHaveText('Searching…');
    await screenshots(page, 'find-begun');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('find-status')).toHaveText('Cancelled.');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('find-status')).toBeHidden();
    release();
    await expect(page.getByTestId('key-row')).toHaveCount(1);
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('keys-list')).toBeFocused();
  },
);
