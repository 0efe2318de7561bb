import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, ownApp, putMany, runCode, screenshots, test } from '../fixtures.ts';

const DEPLOYMENTS = '/shops/deployments/payments-production-eu-west/checkout-gateway-canary-';

test('History follows changes with their previous values, and reverts an edit', async ({
  page,
  target: { client },
}) => {
  const id = (name: string) => page.getByTestId(name);
  const rows = id('history-entry');
  await client.put('/app/db/host', 'db1');
  await client.put('/app/db/user', 'shop');
  await goTo(page, 'history');
  await expect(rows).toHaveCount(2);
  await client.put('/app/db/host', 'typo');
  await client.delete('/app/db/user');
  await expect(rows).toHaveText([/Deleted.*user.*shop/s, /db1\s*→\s*typo/, /Created/, /Created/]);

  await rows.nth(1).click();
  await expect(id('history-values')).toContainText('db1');
  await putMany(client, 60, (i) => [`${DEPLOYMENTS}${i}`, 'replicas: 2']);
  await expect(id('history-newer')).toBeVisible();
  await expect(rows).toHaveCount(4);
  await id('history-revert').click();
  await expect(id('revert-run')).toHaveText('Revert 1 key');
  await expectAccessible(page, 'revert-dialog');
  await screenshots(page, 'history-revert');
  await id('revert-run').click();
  await id('revert-close').click();
  expect(Object.fromEntries(await client.local('/app/'))).toEqual({ '/app/db/host': 'db1' });
  await expect(rows.first()).toHaveText(/Revert revision.*host.*typo\s*→\s*db1/s);
  await expect(rows.nth(1)).toContainText('60 keys created');
  await expect(rows).toHaveCount(6);
  await screenshots(page, 'history-operation');

  await id('history-prefix').fill('DB typo');
  await expect(rows).toHaveText([/Revert revision/, /db1\s*→\s*typo/]);
  await expect(id('history-matching')).toHaveText('Found 2 changes.');
  await id('history-is-prefix').click();
  await expect(id('history-none')).toContainText('start with exactly “DB typo”');
  await id('history-prefix').press('Escape');
  await expect(rows).toHaveCount(6);

  await rows.nth(3).click();
  await id('history-more').click();
  await id('menu-browse').click();
  await expect(id('past-bar')).toBeVisible();
  await expect(id('value-pane')).toContainText('typo');
});

test(
  'History folds a script into one row, and reverts all but one of its changes or restores its folder',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (name: string) => page.getByTestId(name);
    const rows = id('history-entry');
    await putMany(client, 120, (i) => [`${DEPLOYMENTS}${i}`, 'replicas: 2']);
    const stored = await client.local(DEPLOYMENTS);
    // A script that directly follows the compaction of the shared cluster could have begun before it.
    for (let i = 0; i < 3; i++) await client.put('/heartbeat', `${i}`);
    await Promise.all([...stored.keys()].map((key) => client.put(key, 'replicas: 0')));
    await client.put('/shops/settings/currency', 'EUR');
    await goTo(page, 'history');
    await expect(rows).toHaveText([/currency/, /eu-west\/.*at least 99 keys changed/s]);
    await rows.first().click();
    await id('history-more').click();
    await id('menu-revert-folder').click();
    await expect(id('compare-row')).toHaveText([/currency/]);

    await goTo(page, 'history');
    await rows.nth(1).click();
    await expect(rows.nth(1)).toContainText(/(?<!least )120 keys changed/);
    await page.keyboard.press('ArrowRight');
    await expect(rows.nth(2)).toContainText('canary');
    await screenshots(page, 'history-run');
    await id('history-expand').click();
    await id('history-tick').nth(3).uncheck();
    await expect(id('history-selected')).toHaveText('119 changes selected');
    await screenshots(page, 'history-selection');
    await id('history-revert').click();
    await expect(id('revert-key').first()).toHaveText(/canary.*replicas:\s*0\s*→\s*2/s);
    await expect(id('revert-neighbours')).toContainText('In between');
    await id('revert-key').nth(1).click();
    await expect(id('revert-dialog').getByTestId('history-values')).toContainText('replicas: 2');
    await screenshots(page, 'history-revert-selection');
    await id('revert-run').click();
    await expect(id('bulk-outcome')).toContainText('119 keys reverted');
    await id('revert-close').click();

    await rows.filter({ has: id('history-run') }).click();
    await id('history-more').click();
    await id('menu-revert-folder').click();
    await id('compare-apply-right').click();
    await id('apply-run').click();
    await expect(id('bulk-outcome')).toContainText('1 key');
    expect(await client.local('/shops/')).toEqual(stored.set('/shops/settings/currency', 'EUR'));
  },
);

test('History restores deleted keys, and states a compaction and an unknown period', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, target: { client } }) => {
  test.skip(!hasEtcd, 'etcdctl is not on PATH');
  const id = (name: string) => page.getByTestId(name);
  const rows = id('history-entry');
  const stored = async (key: string) => (await client.get(key)).kvs[0]?.value.toString();
  for (const key of ['/t/a', '/t/b', '/t/c', '/other']) await client.put(key, `last of ${key}`);
  for (const key of ['/t/a', '/t/b', '/other']) await client.delete(key);
  await goTo(page, 'keys');
  await id('keys-list').focus();
  await page.keyboard.press('b');
  await expect(rows).toHaveText([/\/other/, /\/t\/b/, /\/t\/a/]);
  await expect(id('history-entries')).toBeFocused();

  await rows.first().click();
  await runCode(page, 'history-restore-code', 'etcdctl');
  expect(await stored('/other')).toBe('last of /other');

  await id('history-prefix').fill('/t/');
  await page.keyboard.press('Enter');
  await expect(id('history-say')).toContainText('under /t/');
  await expect(rows).toHaveCount(2);
  await rows.last().click();
  await expect(id('history-values')).toContainText('last of /t/a');
  await screenshots(page, 'history-deletions');
  await id('history-revert').click();
  await id('revert-run').click();
  await id('revert-close').click();
  expect(await stored('/t/a')).toBe('last of /t/a');

  const { header } = await client.put('/t/b', 'created again');
  await rows.first().click();
  await id('history-revert').click();
  await expect(id('plan-changedAgain')).toContainText('1 key with a later change');
  await expect(id('revert-run')).toBeDisabled();
  await page.keyboard.press('Escape');

  await client.compact(header?.revision ?? 0);
  await rows.last().click();
  await expect(id('history-revert')).toBeDisabled();
  await page.reload();
  await expect(id('history-none')).toContainText('after revision');
  await expect(id('history-reach')).toContainText('have been compacted');
  await screenshots(page, 'history-compacted');
  await id('history-only').getByRole('radio', { name: 'All' }).click();
  await expect(rows).toHaveText([/Revert revision.*last of \/t\/a/s]);
  // The cluster has been observed since it was empty, so only a later hour is unknown.
  await page.clock.setSystemTime(Date.now() + 7_200_000);
  await id('history-since').selectOption('1h');
  await expect(id('history-unknown')).toContainText('records no times');
  await expect(rows).toHaveCount(0);
});

test(
  'History pages backwards, and keeps its place and its search',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (name: string) => page.getByTestId(name);
    const transaction = id('history-entry').filter({ hasText: '60 keys created' });
    await putMany(client, 60, (i) => [`${DEPLOYMENTS}${i}`, 'replicas: 2']);
    await Promise.all(
      Array.from({ length: 150 }, (_, i) => client.put(`${DEPLOYMENTS}${i % 7}`, `replicas: ${i}`)),
    );
    await goTo(page, 'history');
    await expect(id('history-reach')).toContainText('not been read yet');
    await screenshots(page, 'history-long');
    await id('history-entries').press('End');
    await expect(id('history-older')).toHaveCount(0);
    await id('history-prefix').fill('canary');
    await expect(id('history-matching')).toBeVisible();
    await id('history-entries').press('End');
    await expect(id('history-older')).toHaveCount(0);
    await id('history-entries').press('End');
    await transaction.click();
    await goTo(page, 'overview');
    await client.put('/later', 'canary');
    await goTo(page, 'history');
    await expect(transaction).toBeInViewport();
    await expect(id('history-prefix')).toHaveValue('canary');
    await expect(id('history-newer')).toBeVisible();
    await screenshots(page, 'history-transaction');

    await page.reload();
    await expect(id('history-keys')).toBeVisible();
    await id('history-revert').click();
    await expect(id('revert-run')).toHaveText('Revert 53 keys (delete 53)');
    await page.keyboard.press('Escape');
    await id('history-newer').click();
    await expect(id('history-entry').first()).toContainText('/later');
  },
);

test(
  'History lists the keys that have changed again first, and overwrites the chosen one',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (name: string) => page.getByTestId(name);
    const folder = '/service/orders-production/';
    const config = (ttl: number) => JSON.stringify({ ttl, loop_wait: 10, retry_timeout: 10 });
    await putMany(client, 9, (i) => [`${folder}archive/${i}`, `{"timeline":${i}}`]);
    await client.put(`${folder}config`, config(90));
    await client.put(`${folder}members/orders-db-0`, '{"role":"primary"}');
    for (const key of (await client.local(folder)).keys()) await client.delete(key);
    await client.put(`${folder}config`, config(30));
    await client.put(`${folder}members/orders-db-0`, '{"role":"replica"}');
    await goTo(page, 'history');
    await id('history-only').getByRole('radio', { name: 'Deletions' }).click();
    await expect(id('history-entry')).toHaveCount(11);
    await id('history-tick').first().check();
    await id('history-tick')
      .nth(9)
      .click({ modifiers: ['Shift'] });
    await id('history-revert').click();
    const first = id('revert-key').first();
    await expect(first).toHaveText(/config.*ttl.*30\s*→\s*90/s);
    await expect(id('revert-neighbours')).toContainText('archive/0');
    await first.getByRole('radio', { name: 'Overwrite' }).click();
    await expect(id('revert-run')).toHaveText('Revert 9 keys');
    await first.getByRole('gridcell').first().click();
    await expect(id('revert-dialog').getByTestId('history-values')).toContainText('90');
    await expectAccessible(page, 'revert-dialog');
    await screenshots(page, 'history-changed-again');
    await id('revert-run').click();
    await expect(id('bulk-outcome')).toContainText('9 keys reverted');
    await expect(id('revert-key')).toHaveText([/config/, /orders-db-0/]);
    await screenshots(page, 'history-changed-again-outcome');
    const stored = await client.local(folder);
    expect(stored.get(`${folder}config`)).toBe(config(90));
    expect(stored.get(`${folder}members/orders-db-0`)).toContain('replica');
  },
);
