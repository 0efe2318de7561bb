import { inFull } from '../support/full.ts';
import { expect, goTo, putMany, screenshots, test } from './fixtures.ts';

const KEYS = 5_000;
const KINDS = ['orders', 'Users', 'carts'];

test.describe('key search', () => {
  test('finds texts and patterns in keys and values', async ({ page, target: { client } }) => {
    await putMany(client, KEYS, (i) => [
      `/app/${KINDS[i % 3]}/${String(i).padStart(5, '0')}`,
      i === 1234 ? '{"note":"a Needle in here"}' : `value ${i}`,
    ]);
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-list')).toBeVisible();
    await page.getByTestId('keys-list').focus();
    await page.keyboard.press('f');
    const text = page.getByTestId('find-text');
    await expect(text).toBeFocused();
    const status = page.getByTestId('find-status');
    const hits = page.getByTestId('find-hit');

    // A text, with the case ignored and not.
    await text.fill('USERS/0000');
    await page.keyboard.press('Enter');
    await expect(status).toHaveAttribute('data-state', 'done');
    await expect(hits).toHaveCount(3);
    await expect(hits.first().locator('mark')).toHaveText('Users/0000');
    await page.getByTestId('find-fold').uncheck();
    await page.getByTestId('find-run').click();
    await expect(page.getByTestId('find-none')).toContainText(`${KEYS.toLocaleString('en')} keys`);

    // A pattern, opened by the keyboard.
    await page.getByTestId('find-mode').getByRole('radio', { name: 'Regex' }).click();
    await text.fill('/0123[0-4]$');
    await text.press('Enter');
    await expect(hits).toHaveCount(5);
    await text.press('ArrowDown');
    await page.keyboard.press('End');
    await expect(page.getByTestId('key-pane')).toContainText('orders/01233');
    await page.keyboard.press('Enter');
    await expect(
      page.getByTestId('key-pane').getByRole('textbox', { name: /value/i }),
    ).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('find-list')).toBeFocused();
    await screenshots(page, 'find-regex');

    // Below the prefix of the list only.
    await page.getByTestId('keys-search').fill('/app/orders/');
    await expect(hits).toHaveCount(2);
    await page.getByTestId('keys-search').fill('');
    await expect(hits).toHaveCount(5);

    // What is no pattern is said, and what takes for ever is ended.
    await text.fill('(unclosed');
    await text.press('Enter');
    await expect(page.getByTestId('find-failed')).toContainText('Invalid regular expression');
    await client.put(`/slow/${'a'.repeat(60)}!`, 'x');
    await text.fill('^/slow/(a+)+$');
    await text.press('Enter');
    await expect(page.getByTestId('find-failed')).toContainText('The pattern timed out');

    // Values too, when asked.
    await page.getByTestId('find-mode').getByRole('radio', { name: 'Text' }).click();
    await text.fill('Needle');
    await text.press('Enter');
    await expect(page.getByTestId('find-none')).toBeVisible();
    await page.getByTestId('find-values').check();
    await text.press('Enter');
    await expect(hits).toHaveCount(1);
    await expect(hits.first()).toContainText('/app/Users/01234');
    await expect(hits.first().locator('mark')).toHaveText('Needle');
    await expect(page.getByRole('gridcell', { name: /^…note":"a Needle/ })).toBeVisible();
    await screenshots(page, 'find-values');

    // Escape ends a search that still runs; of one that has ended it goes back to the list.
    await expect(status).toHaveAttribute('data-state', 'done');
    await text.press('Escape');
    await expect(page.getByTestId('keys-list')).toContainText('/app/Users/00001');
    await expect(page.getByTestId('find-bar')).toHaveCount(0);
  });

  test(
    'matches can be selected, renamed and deleted as in the list',
    inFull,
    async ({ page, target: { client } }) => {
      await putMany(client, 8, (i) => [`/${i}/${i % 2 === 0 ? 'old' : 'new'}`, 'x']);
      await goTo(page, 'keys');
      await page.keyboard.press('f');
      await page.getByTestId('find-text').fill('old');
      await page.keyboard.press('Enter');
      const hits = page.getByTestId('find-hit');
      await expect(hits).toHaveCount(4);
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Delete');
      await page.getByRole('button', { name: 'Delete key' }).press('Enter');
      // The next one that was found, not the next of all keys.
      await expect(page.getByTestId('key-name')).toHaveText('/2/old');
      await page.keyboard.press('F2');
      await expect(page.getByTestId('bulk-to')).toHaveValue('/2/old');
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('find-list')).toBeFocused();
      await page.keyboard.press('Shift+ArrowDown');
      await expect(page.getByTestId('keys-marked')).toContainText('2 selected');
      // The menu of a selected row is that of all.
      await page.keyboard.press('ContextMenu');
      await page.getByTestId('menu-row-delete').click();
      await page.getByTestId('bulk-run').click();
      await page.getByTestId('bulk-close').click();
      await expect(hits).toHaveText([/6\/old/]);
    },
  );

  test(
    'finds a part of a name that no key starts with, by the keyboard',
    inFull,
    async ({ page, target: { client } }) => {
      await client.put('/shop/config/payments/limits', '3');
      await goTo(page, 'overview');
      const hits = page.getByTestId('find-hit');
      // Until then Esc would only cancel it.
      const isDone = () =>
        expect(page.getByTestId('find-status')).toHaveAttribute('data-state', 'done');
      await page.keyboard.press('Control+k');
      await page.keyboard.type('ments/lim');
      // Alone: there is no prefix to show.
      await expect(page.getByTestId('palette').getByRole('option')).toHaveCount(1);
      await page.keyboard.press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await isDone();
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('keys-list')).toBeFocused();

      // A prefix that nothing has is no dead end.
      await page.keyboard.press('/');
      await page.keyboard.type('ments/lim');
      await page.getByTestId('keys-none').getByTestId('find-anywhere').press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await expect(page.getByTestId('keys-search')).toHaveValue('');
      await isDone();
      await page.keyboard.press('Escape');

      // Esc leaves the field, and the next letter is a shortcut again. The other list has the keyboard at once.
      await expect(page.getByTestId('keys-list')).toBeFocused();
      await page.keyboard.press('/');
      await expect(page.getByTestId('keys-search')).toBeFocused();
      await page.keyboard.press('Escape');
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-tree')).toBeFocused();
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-list')).toBeFocused();

      // The search stays as it is while the list is read for another prefix, and leaves the keyboard where it is.
      await page.keyboard.press('f');
      await expect(page.getByTestId('find-text')).toBeFocused();
      const field = await page.getByTestId('find-text').elementHandle();
      await page.getByTestId('keys-search').fill('/none');
      await expect(page.getByTestId('find-none')).toBeVisible();
      await expect(page.getByTestId('keys-search')).toBeFocused();
      expect(await field?.evaluate((input) => input.isConnected)).toBe(true);
      await page.getByTestId('find-none').getByTestId('find-anywhere').press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await expect(page.getByTestId('find-text')).toBeFocused();
      await page.getByTestId('keys-search').press('ArrowDown');
      await expect(page.getByTestId('find-list')).toBeFocused();

      // So it does where the list cannot be read: the next letters would be shortcuts.
      await page.getByTestId('cluster-menu').click();
      await page.getByTestId('menu-stop').click();
      await page.getByTestId('stop-dialog-do').click();
      await expect(page.getByTestId('keys-stopped')).toBeVisible({ timeout: 30_000 });
      await page.getByTestId('keys-search').fill('/shop/');
      await page.getByTestId('find-text').focus();
      await expect(page.getByTestId('find-failed')).toBeVisible();
      await expect(page.getByTestId('find-text')).toBeFocused();
    },
  );
});
