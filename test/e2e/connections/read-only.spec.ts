import { expectAccessible } from '../a11y.ts';
import { expect, goTo, healthy, inShell, screenshots, test } from '../fixtures.ts';

test.describe('a change to a cluster', () => {
  test('is rejected while the cluster is marked read-only, until writes are allowed again', async ({
    page,
    dataDir,
    target: { client },
  }) => {
    await client.put('kept', 'as it is');
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-read-only').click();
    await expect(page.getByTestId('read-only')).toBeVisible();

    // The view explains why writes are disabled, and the main process rejects them too.
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-new')).toBeDisabled();
    await expect(page.getByTestId('keys-new')).toHaveAttribute('title', /read-only/);
    await page.getByTestId('key-row').filter({ hasText: 'kept' }).click();
    await page.keyboard.press('Delete');
    await expect(page.getByTestId('toast')).toContainText('kept in dev: This cluster is read-only');
    await screenshots(page, 'read-only');
    await goTo(page, 'leases');
    await expect(page.getByTestId('leases-grant')).toBeDisabled();
    await expect(page.getByTestId('leases-grant')).toHaveAttribute('title', /read-only/);
    const put = `raftdeck keys put kept changed --cluster dev --data-dir ${dataDir}`;
    expect(() => inShell(put)).toThrow('is marked read-only');
    expect((await client.get('kept')).kvs[0]?.value.toString()).toBe('as it is');

    // The setting survives a reload, and disabling it needs confirmation.
    await page.reload();
    await healthy(page);
    await expect(page.getByTestId('read-only')).toBeVisible();
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-allow-writing').click();
    await expectAccessible(page, 'allow-writing');
    await page.getByTestId('allow-writing-do').click();
    await expect(page.getByTestId('read-only')).toBeHidden();
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-new')).toBeEnabled();
  });
});
