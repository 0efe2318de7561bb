import { rm } from 'node:fs/promises';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import { expect, goTo, putMany, screenshots, test } from '../fixtures.ts';
import { changeAllListed } from './editing.ts';

/** After a listing that was slow and could not be used, the list pauses for up to 30 seconds before the next one. */
const RELISTED = { timeout: 60_000 };
const numbered = (i: number) => `/n/${String(i).padStart(4, '0')}`;

test('visible rows follow the cluster, and do not move under the pointer', async ({
  page,
  target: { client },
}) => {
  const rows = page.getByTestId('key-row');
  for (const name of ['host', 'password', 'user']) await client.put(`/db/${name}`, 'first');
  await page.clock.install();
  await goTo(page, 'keys');
  await expect(rows).toHaveText([/host.*first/s, /password.*masked/is, /user.*first/s]);
  await rows.last().hover();
  await client.put('/db/driver', 'pg');
  await client.delete('/db/host');
  await client.put('/db/user', 'second');
  await expect(page.getByTestId('keys-pending')).toHaveText('1 new · 1 deleted');
  await page.clock.runFor(3_000);
  await client.put('/db/user', 'third');
  await expect(rows).toHaveText([/host.*deleted/s, /password/, /user.*third/s]);
  expect(await stumbles(page, '[data-testid=keys-view]')).toEqual([]);
  await page.mouse.move(0, 0);
  await expect(rows).toHaveText([/driver.*pg/s, /password/, /user/]);
  await expect(page.getByTestId('keys-pending')).toBeHidden();
});

test(
  'the tree and search results follow the cluster',
  inFull,
  async ({ page, target: { client } }) => {
    for (const name of ['a/port', 'b/port', 'c/port', 'top']) await client.put(`/${name}`, 'first');
    await goTo(page, 'keys');
    await page.getByRole('radio', { name: 'Tree' }).click();
    const lines = page.getByTestId('tree-row');
    await lines.first().click();
    await client.put('/a/port', 'second');
    await client.put('/b/host', 'db');
    await client.delete('/c/port');
    await client.put('/d/port', 'first');
    await expect(lines).toHaveText([/a\//, /port.*second/s, /b\/\s*2/, /c\/.*deleted/s, /top/]);
    await screenshots(page, 'live-tree');
    await page.mouse.move(0, 0);
    await expect(lines).toHaveText([/a\//, /port/, /b\//, /d\//, /top/]);

    const rows = page.getByTestId('key-row');
    await page.getByTestId('keys-search').fill('port');
    await rows.nth(2).hover();
    await client.put('/d/port', 'third');
    await client.delete('/b/port');
    await expect(rows).toHaveText([/second/, /deleted/, /third/]);
    await page.keyboard.press('ArrowDown');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await page.keyboard.press('r');
    await expect(rows).toHaveText([/second/, /third/]);
  },
);

test(
  'the list keeps its place through new keys, another view and a compaction',
  inFull,
  async ({ page, target: { client } }) => {
    await putMany(client, 3_000, (i) => [numbered(i), 'v']);
    await goTo(page, 'keys');
    const list = page.getByTestId('keys-list');
    const row = (name: string) => page.getByTestId('key-row').filter({ hasText: name });
    // The list reuses its row elements, so a row must be found and measured in one step.
    const topsOf = (name: string) =>
      list.evaluate(
        (grid, text) =>
          [...grid.querySelectorAll('[data-testid=key-row]')]
            .filter(({ textContent }) => textContent?.includes(text))
            .map((element) => element.getBoundingClientRect().top),
        name,
      );
    await expect(page.getByTestId('keys-say')).toContainText('3,000');
    await list.hover();
    await page.mouse.wheel(0, 26 * 700);
    await row('0705').getByRole('checkbox').click();
    const tops = await topsOf('0705');
    expect(tops).toHaveLength(1);
    await page.mouse.move(0, 0);
    await putMany(client, 600, (i) => [`/above/${i}`, 'v']);
    await client.put('/n/0710-new', 'v');
    await expect(row('0710-new')).toBeVisible(RELISTED);
    expect(await topsOf('0705')).toEqual(tops);

    await goTo(page, 'leases');
    await goTo(page, 'keys');
    await expect(row('0705').getByRole('checkbox')).toBeChecked();
    await expect.poll(() => topsOf('0705')).toEqual(tops);

    await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
    await client.compact((await client.put(numbered(2_999), 'last')).header?.revision ?? 0);
    await list.press('End');
    await expect(row('/n/2999')).toContainText('last', RELISTED);
    await expect(page.getByTestId('keys-stale')).toBeHidden();
  },
);

test(
  'rows are opened, compared, and deleted now or later',
  inFull,
  async ({ page, target: { client } }) => {
    const prefix = '/shop/production/eu-west-1/checkout-service/config/';
    await putMany(client, 9, (i) => [`${prefix}limit-${i}`, `value ${i}`]);
    await goTo(page, 'keys');
    const rows = page.getByTestId('key-row');
    await page.getByTestId('keys-search').fill(prefix);
    await expect(page.getByTestId('keys-say')).toContainText('9 keys start with');
    // The second click lands on the pane that the first one opens.
    await rows.nth(1).getByTestId('key-row-value').dblclick();
    await page.keyboard.press('Home');
    await page.getByTestId('keys-search').focus();
    await page.keyboard.press('ArrowDown');
    await expect(page.getByTestId('value-pane')).toContainText('value 0');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('value-pane')).toBeVisible();
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await rows.nth(6).dblclick();
    await rows.nth(2).click();
    await rows.nth(3).click();
    await expect(page.getByTestId('key-tab')).toHaveText([/-1/, /-0/, /-6/, /-3/]);

    await page.getByTestId('keys-more').click();
    const note = page.getByTestId('keys-more-menu').getByText(prefix);
    expect(await note.evaluate((text) => text.scrollWidth - text.clientWidth)).toBe(0);
    await page.keyboard.press('Escape');
    await changeAllListed(page, 'delete');
    await expect(page.getByTestId('plan-sample').getByRole('row').nth(8)).toBeInViewport();
    await expect(page.getByTestId('bulk-dialog').getByRole('radio')).toHaveCount(0);
    await expectAccessible(page, 'bulk-dialog');
    await screenshots(page, 'bulk-delete');
    await page.keyboard.press('Escape');

    await page.getByRole('button', { name: 'Clear selection' }).click();
    for (const i of [4, 5]) await rows.nth(i).getByRole('checkbox').check();
    await page.getByTestId('keys-compare-two').click();
    await expect(page.getByTestId('comparison-diff')).toContainText(/value 4.*value 5/s);
    await screenshots(page, 'keys-two-selected');
    await page.getByTestId('keys-marked-more').click();
    await page.getByTestId('menu-bulk-delete-later').click();
    await expect(page.getByTestId('row-unsaved')).toHaveText(['to delete', 'to delete']);
    expect((await client.local(prefix)).size).toBe(9);
  },
);

test(
  'the History tab of a key reports a change, and restores over it only on request',
  inFull,
  async ({ page, target: { client } }) => {
    for (const value of ['first', 'second']) await client.put('/a', value);
    await goTo(page, 'keys');
    await page.getByTestId('key-row').click();
    await page.getByRole('tab', { name: 'History' }).click();
    const versions = page.getByTestId('history-row');
    const outdated = page.getByTestId('history-outdated');
    await versions.nth(1).click();
    await page.getByTestId('history-restore').click();
    await expect(page.getByTestId('past-diff')).toBeVisible();
    await client.put('/a', 'third');
    await expect(outdated).toBeVisible();
    await expect(page.getByTestId('key-version')).toContainText('Version 3,');
    await expect(versions).toHaveText([/first\s*→\s*second(?!.*current)/s, /created/]);
    await screenshots(page, 'live-history');
    await expect(page.getByTestId('newer-diff')).toContainText('third');
    await expect(page.getByTestId('past-restore-do')).toBeDisabled();
    await page.getByTestId('replace-newest').click();
    await expect(versions.first()).toHaveText(/third\s*→\s*first.*current/s);

    await client.delete('/a');
    await expect(page.getByTestId('key-tab')).toContainText('deleted');
    await outdated.getByRole('button', { name: 'Refresh' }).click();
    await expect(versions.first()).toHaveAttribute('data-kind', 'delete');
    await expect(outdated).toBeHidden();
  },
);

test.describe('on a hung or wiped etcd', inFull, () => {
  test.use({ where: 'a remote etcd' });
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');

  test('rows show another value at the same revision', async ({
    page,
    target: { etcd, nodes },
  }) => {
    if (etcd === undefined) throw new Error('no etcd');
    etcdctl(nodes, 'put', '/a', 'first');
    await goTo(page, 'keys');
    await expect(page.getByTestId('key-row')).toContainText('first');
    await goTo(page, 'leases');
    await etcd.kill();
    await rm(etcd.dataDir, { recursive: true });
    await etcd.start();
    etcdctl(nodes, 'put', '/a', 'second');
    await goTo(page, 'keys');
    await expect(page.getByTestId('key-row')).toContainText('second');
  });

  test('rows are marked as outdated, and recover', async ({ page, target: { client, etcd } }) => {
    await client.put('/a', 'first');
    await goTo(page, 'keys');
    await expect(page.getByTestId('key-row')).toContainText('first');
    await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
    etcd?.signal('SIGSTOP');
    await expect(page.getByTestId('outage')).toBeVisible();
    await screenshots(page, 'live-outdated');
    etcd?.signal('SIGCONT');
    await expect(page.getByTestId('outage')).toBeHidden();
    await client.put('/a', 'second');
    await expect(page.getByTestId('key-row')).toContainText('second');
  });
});
