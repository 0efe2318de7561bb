import { inFull } from '../support/full.ts';
import { expectAccessible } from './a11y.ts';
import { addRemote, expect, goTo, healthy, screenshots, test, withNode } from './fixtures.ts';
import { changeAllListed } from './keys/editing.ts';

test('a guarded cluster requires its name for destructive actions only', async ({
  page,
  target: { client },
}) => {
  await client.put('/precious', 'v');
  await page.getByTestId('cluster-menu').click();
  await page.getByTestId('menu-guard').click();
  await expect(page.getByTestId('guarded')).toBeVisible();
  // The setting survives a reload.
  await page.reload();
  await healthy(page);
  await expect(page.getByTestId('guarded')).toBeVisible();

  // Writing a key needs no confirmation.
  await goTo(page, 'keys');
  await page.getByTestId('keys-new').click();
  await page.getByTestId('create-key').fill('/more');
  await page.getByTestId('create-value').fill('v');
  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('create-dialog')).toBeHidden();

  // Killing a node needs confirmation.
  await goTo(page, 'overview');
  await withNode(page, 'n1', 'kill');
  const dialog = page.getByTestId('guard-dialog');
  await expectAccessible(page, 'guard-dialog');
  await expect(dialog).toContainText('n1 will be killed.');
  await page.getByTestId('guard-name').fill('prod');
  await expect(page.getByTestId('guard-do')).toHaveAttribute('aria-disabled', 'true');
  await page.keyboard.press('Enter');
  await expect(dialog).toContainText('The name does not match.');
  await screenshots(page, 'guard');
  await page.keyboard.press('Escape');
  await expect(dialog).toBeHidden();
  await expect(page.getByTestId('node-n1')).toHaveAttribute('data-state', 'running');

  expect((await client.get('/precious')).kvs).toHaveLength(1);
  await withNode(page, 'n1', 'kill');
  await page.getByTestId('guard-name').fill('dev');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('node-n1')).toHaveAttribute('data-role', 'down');

  // Disabling confirmation also requires typing the name.
  await page.getByTestId('cluster-menu').click();
  // The menu stays open while the state of the cluster changes.
  await healthy(page, 'degraded');
  await page.getByTestId('menu-unguard').click();
  await expect(dialog).toContainText('will no longer require confirmation');
  await page.getByTestId('guard-name').fill('dev');
  await page.getByTestId('guard-do').click();
  await expect(page.getByTestId('guarded')).toBeHidden();
});

test(
  'a second connection to a guarded cluster requires its name, also for an undo',
  inFull,
  async ({ page, target }) => {
    for (const key of ['/old/a', '/old/b']) await target.client.put(key, 'v');
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-guard').click();
    await addRemote(page, target.nodes[0] ?? '');
    await goTo(page, 'keys');
    await page.getByTestId('keys-search').fill('/old/');
    await changeAllListed(page, 'copy');
    await page.getByTestId('bulk-to').fill('/new/');
    await page.getByTestId('bulk-to').press('Enter');
    for (const button of ['bulk-run', 'bulk-undo']) {
      await page.getByTestId(button).click();
      await expect(page.getByTestId('guard-dialog')).toContainText('same ID as dev');
      await screenshots(page, 'guard-same-id');
      await page.getByTestId('guard-name').fill('dev');
      await page.getByTestId('guard-do').click();
    }
    await expect(page.getByTestId('bulk-outcome')).toContainText('Undone: 2 keys deleted.');
    await page.getByTestId('bulk-close').click();
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-distinct').click();
    await expect(page.getByText('far now ignores the protections')).toBeVisible();
  },
);
