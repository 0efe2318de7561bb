import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { TestClient } from '../../support/client.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expectAccessible } from '../a11y.ts';
import {
  endpoints,
  expect,
  goTo,
  healthy,
  inShell,
  ownApp,
  screenshots,
  test,
} from '../fixtures.ts';

test(
  'a clone copies the data and uses its own ports; its order and group survive a reload',
  inFull,
  async ({
    page,
    target: {
      nodes: [original],
      client,
    },
  }) => {
    await client.put('/shared', 'from dev');

    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-clone').click();
    await expectAccessible(page, 'clone-cluster');
    await expect(page.getByTestId('clone-name')).toHaveValue('dev-copy');
    await page.getByTestId('clone-do').click();
    await expect(page.getByTestId('sidebar-dev-copy')).toHaveAttribute('aria-current', 'page');
    await healthy(page);
    // An open confirmation does not carry over to the next cluster.
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-remove').click();
    await expect(page.getByTestId('remove-cluster')).toContainText('Remove dev-copy');
    await page.goBack();
    await expect(page.getByTestId('sidebar-dev')).toHaveAttribute('aria-current', 'page');
    await expect(page.getByTestId('remove-cluster')).toBeHidden();
    await page.goForward();
    await expect(page.getByTestId('sidebar-dev-copy')).toHaveAttribute('aria-current', 'page');
    const twin = (await endpoints(page))[0] as string;
    expect(twin).not.toBe(original);
    const other = new TestClient(`http://${twin}`);
    expect((await other.get('/shared')).kvs[0]?.value.toString()).toBe('from dev');
    await other.put('/shared', 'changed');
    expect((await client.get('/shared')).kvs[0]?.value.toString()).toBe('from dev');
    other.close();

    // The cluster moves past its neighbor, and the order survives a reload.
    const entries = page.locator('.cluster-list [data-testid^="sidebar-"]');
    await expect(entries.first()).toHaveAttribute('data-testid', 'sidebar-dev');
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-look').click();
    await page.getByTestId('look-up').click();
    await expect(entries.first()).toHaveAttribute('data-testid', 'sidebar-dev-copy');
    await expect(page.getByTestId('look-up')).toBeDisabled();
    await expectAccessible(page, 'cluster-look');
    await page.getByTestId('cluster-look').getByText('Teal').click();
    await page.getByTestId('look-group').fill('copies');
    await screenshots(page, 'cluster-look');
    await page.getByTestId('look-save').click();
    await expect(page.getByRole('navigation', { name: 'Clusters' })).toContainText('copies');
    await page.reload();
    await expect(page.getByTestId('sidebar-dev-copy')).toHaveAttribute('title', /copies/);
    await goTo(page, 'overview');
    await screenshots(page, 'sidebar-groups');
  },
);

test('a cluster is renamed, then removed after a data loss warning', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir }) => {
  const menu = async (item: string) => {
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId(item).click();
  };
  await menu('menu-look');
  await expect(page.getByTestId('look-name')).toHaveValue('dev');
  await expect(page.getByTestId('look-save')).toBeDisabled();
  await page.getByTestId('look-name').fill(' ');
  await expect(page.getByTestId('cluster-look')).toContainText('Enter a name.');
  await expect(page.getByTestId('look-save')).toBeDisabled();
  await page.getByTestId('look-name').fill('payments');
  await page.getByTestId('look-name').press('Enter');
  await expect(page.getByTestId('cluster-look')).toBeHidden();
  await page.reload();
  await expect(page.getByTestId('cluster-menu')).toContainText('payments');

  await menu('menu-remove');
  await expect(page.getByTestId('remove-cluster')).toContainText('3');
  await page.getByTestId('remove-delete-data').check();
  await expect(page.getByTestId('remove-data-text')).toContainText('permanently deleted');
  await screenshots(page, 'remove-cluster');
  await page.getByTestId('remove-do').click();
  await expect(page.getByTestId('add-screen')).toBeVisible();
  expect(readdirSync(join(dataDir, 'clusters'))).toEqual([]);
});

test(
  'the displayed connection command and variables reach the cluster',
  inFull,
  async ({ page }) => {
    test.skip(!has('etcdctl'), 'etcdctl was not found');
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-connect').click();
    const code = page.getByTestId('connection-code').locator('code');
    const command = (await code.textContent()) ?? '';
    expect(inShell(`export ETCDCTL_API=3\n${command}`)).toContain('127.0.0.1');
    await page.getByRole('tab', { name: 'Variables' }).click();
    const variables = (await code.textContent()) ?? '';
    expect(inShell(`export ETCDCTL_API=3\n${variables}\netcdctl put from here`)).toBe('OK\n');
    await page.getByRole('tab', { name: 'Go' }).click();
    await screenshots(page, 'connection');
  },
);
