import { etcdctl } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { expectAccessible } from './a11y.ts';
import { endpoints, expect, goTo, screenshots, test } from './fixtures.ts';
import { keyAction, saveChanges } from './keys/editing.ts';

test.skip(!has('etcdctl'), 'etcdctl was not found');

function put(endpoint: string, key: string, value: string): void {
  expect(etcdctl([endpoint], 'put', key, value)).toMatchObject({ code: 0, stdout: 'OK\n' });
}

test('a watch shows puts through every node once, and holds events while paused', async ({
  page,
}) => {
  const nodes = await endpoints(page);
  expect(nodes).toHaveLength(3);
  await goTo(page, 'watch');
  await screenshots(page, 'watch-empty');
  await page.getByTestId('watch-new').click();
  await page.getByTestId('watch-key').fill('/live/');
  await page.getByTestId('watch-start').click();
  await expect(page.getByTestId('watch-status')).toBeVisible();
  for (const [i, node] of nodes.entries()) put(node, `/live/${i}`, `through node ${i}`);
  const events = page.getByTestId('watch-event');
  await expect(events).toHaveCount(3);
  for (let i = 0; i < 3; i++) await expect(events.filter({ hasText: `/live/${i}` })).toHaveCount(1);
  await screenshots(page, 'watch');

  await page.getByTestId('watch-pause').click();
  put(nodes[0] as string, '/live/held', 'x');
  await expect(page.getByTestId('watch-held')).toContainText('1');
  await page.getByTestId('watch-pause').click();
  await expect(events).toHaveCount(4);
});

test('a key is created, found by prefix, edited and deleted, and the edit reaches every node', async ({
  page,
  target: { nodes },
  etcd3,
}) => {
  await goTo(page, 'keys');
  await expect(page.getByTestId('keys-empty')).toBeVisible();
  await screenshots(page, 'keys-empty');
  for (let i = 0; i < 40; i++) await etcd3.put(`/config/${i}`).value(`{"n":${i}}`);
  await page.getByTestId('keys-new').click();
  await expectAccessible(page, 'create-dialog');
  await page.getByTestId('create-key').fill('/app/settings.json');
  await page.getByTestId('create-value').fill('{"retries": 3}');
  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('key-name')).toContainText('settings.json');

  await page.getByTestId('keys-search').fill('/app/');
  await expect(page.getByTestId('key-row')).toHaveCount(1);
  await page.getByTestId('key-edit').click();
  await page.getByTestId('draft-input').fill('{"retries": 5}');
  await page.getByTestId('changes-review').click();
  await expect(page.getByTestId('change-diff')).toContainText('5');
  await page.getByTestId('changes-save').click();
  await expect(page.getByTestId('value-pane')).toContainText('5');
  for (const node of nodes) {
    const { stdout } = etcdctl([node], 'get', '/app/settings.json', '--print-value-only');
    expect(stdout.trim()).toBe('{"retries": 5}');
  }
  await page.getByTestId('keys-search').fill('/config/');
  await expect(page.getByTestId('key-row').filter({ hasText: '/config/0' })).toBeVisible();
  await screenshots(page, 'keys');
  await page.getByTestId('keys-search').fill('/app/');
  // Match by name, because the first row shows another key until the search returns.
  await page.getByTestId('key-row').filter({ hasText: 'settings.json' }).click();
  await expect(page.getByTestId('key-name')).toContainText('settings.json');
  await keyAction(page, 'delete');
  await expect(page.getByTestId('delete-key')).toHaveText('/app/settings.json');
  await expectAccessible(page, 'delete-dialog');
  await page.getByTestId('delete-submit').click();
  await expect(page.getByTestId('keys-none')).toBeVisible();
});

test('a concurrent change shows as a conflict, and is replaced only after a merge', async ({
  page,
}) => {
  const [node] = (await endpoints(page)) as [string];
  put(node, '/shared', 'first');
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/shared');
  await page.getByTestId('key-row').filter({ hasText: '/shared' }).click();
  await page.getByTestId('key-edit').click();
  await page.getByTestId('draft-input').fill('mine');
  put(node, '/shared', 'theirs');
  await page.getByTestId('draft-merge').click();
  await expect(page.getByTestId('key-conflict')).toBeVisible();
  await expect(page.getByTestId('key-conflict')).toContainText('theirs');
  await screenshots(page, 'keys-conflict');
  await page.getByTestId('merge-take').getByRole('radio').nth(1).click();
  await saveChanges(page);
  await expect(page.getByTestId('key-conflict')).toBeHidden();
  expect(etcdctl([node], 'get', '/shared', '--print-value-only').stdout.trim()).toBe('mine');
});

test(
  'a granted lease lists its key, and revoking the lease deletes the key',
  inFull,
  async ({ page }) => {
    const [node] = (await endpoints(page)) as [string];
    await goTo(page, 'leases');
    await page.getByTestId('leases-grant').click();
    await page.getByTestId('grant-ttl').fill('600');
    await expectAccessible(page, 'grant-dialog');
    await page.getByTestId('grant-submit').click();
    const row = page.getByTestId('lease-row');
    await expect(row).toHaveCount(1);
    const id = (await row.getAttribute('data-id')) as string;
    expect(etcdctl([node], 'put', '/leased', 'v', `--lease=${id}`).stdout).toBe('OK\n');
    await row.click();
    await expect(page.getByTestId('lease-drawer')).toBeVisible();
    await expect(page.getByTestId('lease-keys')).toContainText('/leased');
    await screenshots(page, 'leases');
    await page
      .getByTestId('lease-drawer')
      .getByRole('button', { name: /revoke/i })
      .click();
    await expect(page.getByTestId('revoke-deletes')).toContainText('1');
    await expectAccessible(page, 'revoke-dialog');
    await page.getByTestId('revoke-submit').click();
    await expect(page.getByTestId('leases-empty')).toBeVisible();
    expect(etcdctl([node], 'get', '/leased').stdout).toBe('');
  },
);
