import { expectAccessible } from './a11y.ts';
import { expect, goTo, healthy, screenshots, test } from './fixtures.ts';

test.describe('a change to a cluster', () => {
  test('is refused while it is marked read-only, until that is taken back', async ({
    page,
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
    await screenshots(page, 'read-only');
    await goTo(page, 'leases');
    await page.getByTestId('leases-grant').click();
    await page.getByTestId('grant-ttl').fill('60');
    await page.getByTestId('grant-submit').click();
    await expect(page.getByTestId('grant-error')).toContainText('is marked read-only');
    await page.keyboard.press('Escape');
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
