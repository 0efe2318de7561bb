// The commonest jobs, each in the stated number of steps. Typing counts as one step.
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, putMany, runCode, screenshots, test } from '../fixtures.ts';
import { changeAllListed, keyAction } from './editing.ts';

const HOME = '/config/production/checkout/';

test.skip(!hasEtcd, 'etcdctl is not on PATH');

test('one key is renamed, duplicated and given a TTL in four steps, and created in five', async ({
  page,
  etcd3,
  target: { client, nodes },
}) => {
  for (const name of ['limits', 'replicas', 'timeouts']) await client.put(HOME + name, name);
  const stored = () => etcd3.getAll().prefix('/').strings();
  const finish = async (text: string) => {
    await page.keyboard.type(text);
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('one-key-dialog')).toBeHidden();
  };
  await goTo(page, 'keys');
  await page.getByTestId('key-row').filter({ hasText: 'replicas' }).click();

  await keyAction(page, 'move');
  await expectAccessible(page, 'one-key-dialog');
  await finish('instances');
  await expect(page.getByTestId('key-name')).toHaveText(`${HOME}instances`);
  await expect(page.getByTestId('key-tab')).toHaveCount(1);

  // A complete path replaces the folder too.
  await keyAction(page, 'copy');
  await finish('/staging/instances');
  await expect(page.getByTestId('key-name')).toHaveText('/staging/instances');

  await keyAction(page, 'lease');
  await finish('600');
  await expect(page.getByTestId('key-lease-left')).toContainText('of 10 min');
  const lease = /lease ([0-9a-f]+)/i.exec(await page.getByTestId('key-pane').innerText())?.[1];
  expect(etcdctl(nodes, 'lease', 'timetolive', lease ?? '', '--keys').stdout).toContain(
    'keys([/staging/instances])',
  );

  await page.getByTestId('key-row').filter({ hasText: 'limits' }).click();
  await page.keyboard.press('n');
  await page.keyboard.type('retries');
  await page.keyboard.press('Tab');
  await page.keyboard.type('3');
  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('key-name')).toHaveText(`${HOME}retries`);
  expect(await stored()).toEqual({
    [`${HOME}instances`]: 'replicas',
    [`${HOME}limits`]: 'limits',
    [`${HOME}retries`]: '3',
    [`${HOME}timeouts`]: 'timeouts',
    '/staging/instances': 'replicas',
  });
});

test(
  'the palette finds the actions of the open key, and their command has the same effect',
  inFull,
  async ({ page, etcd3, target: { client } }) => {
    for (const name of ['limits', 'replicas', 'timeouts']) await client.put(HOME + name, name);
    await goTo(page, 'keys');
    await page.getByTestId('key-row').filter({ hasText: 'replicas' }).click();
    await page.getByTestId('key-menu').click();
    await screenshots(page, 'key-menu');
    await page.keyboard.press('Escape');
    for (const [word, title] of [
      ['ttl', 'Set the TTL of this key'],
      ['expire', 'Set the TTL of this key'],
      ['duplicate', 'Duplicate this key'],
      ['delete', 'Delete this key'],
      ['rename', 'Rename this key'],
    ] as const) {
      await page.keyboard.press('ControlOrMeta+k');
      await page.keyboard.type(word);
      await page.keyboard.press('Enter');
      await expect(page.getByRole('dialog', { name: title })).toBeVisible();
      if (word === 'ttl') await screenshots(page, 'one-key-ttl');
      if (word !== 'rename') await page.keyboard.press('Escape');
    }
    await page.keyboard.type('limits');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('one-key-exists')).toBeVisible();
    await screenshots(page, 'one-key-exists');
    await page.getByTestId('one-key-name').fill(`${HOME}count`);
    await runCode(page, 'one-key-code', 'raftdeck');
    expect(await etcd3.getAll().prefix(HOME).strings()).toEqual({
      [`${HOME}count`]: 'replicas',
      [`${HOME}limits`]: 'limits',
      [`${HOME}timeouts`]: 'timeouts',
    });
  },
);

test(
  'keys that have expired by a TTL are found from a search, and restored from the undo',
  inFull,
  async ({ page, etcd3, target: { client, nodes } }) => {
    await putMany(client, 1_200, (i) => [`/sessions/${1_000 + i}`, `user ${i}`]);
    await client.put('/settings', 'stays');
    const stored = () => etcd3.getAll().prefix('/se').strings();
    const before = await stored();
    await goTo(page, 'keys');
    await page.getByTestId('folder-row').first().click({ button: 'right' });
    await screenshots(page, 'folder-menu');
    await page.keyboard.press('Escape');
    await page.getByTestId('keys-search').fill('/sessions/');
    await expect(page.getByTestId('keys-say')).toContainText('1,200 keys');
    await changeAllListed(page, 'lease');
    await page.keyboard.type('600');
    await page.getByTestId('bulk-check').dblclick({ delay: 150 });
    await expect(page.getByTestId('bulk-run')).toHaveText('Delete 1,200 keys in 10 min');
    await screenshots(page, 'bulk-ttl');
    await page.getByTestId('bulk-run').click();
    await expect(page.getByTestId('bulk-expiring')).toBeVisible();

    const fields = etcdctl(nodes, 'get', '/sessions/1000', '-w', 'fields').stdout;
    const lease = BigInt(/"Lease" : (\d+)/.exec(fields)?.[1] ?? 0).toString(16);
    expect(etcdctl(nodes, 'lease', 'revoke', lease).code).toBe(0);
    await page.getByTestId('bulk-close').click();

    await page.getByTestId('keys-search').fill('1007');
    await expect(page.getByTestId('keys-none')).toBeVisible();
    await screenshots(page, 'keys-none');
    await page.getByTestId('find-in-history').click();
    await expect(page.getByTestId('history-detail')).toContainText('/sessions/1007');
    await expect(page.getByTestId('history-detail')).toContainText(lease);
    await screenshots(page, 'keys-none-history');

    // The undo cannot restore the keys, but leads to their deletion.
    await goTo(page, 'keys');
    await page.keyboard.press('o');
    await page.getByTestId('history-entry').first().click();
    await page.getByTestId('operation-undo').click();
    await screenshots(page, 'history-expired');
    await page.getByTestId('expired-restore').click();
    await page.getByTestId('history-revert').click();
    await page.getByTestId('plan-leased').check();
    await page.getByTestId('revert-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('1,200 keys reverted');
    expect(await stored()).toEqual(before);
  },
);
