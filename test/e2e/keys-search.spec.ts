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

    // Search for text, ignoring case and then matching it.
    await text.fill('USERS/0000');
    await page.keyboard.press('Enter');
    await expect(status).toHaveAttribute('data-state', 'done');
    await expect(hits).toHaveCount(3);
    await expect(hits.first().locator('mark')).toHaveText('Users/0000');
    await page.getByTestId('find-fold').uncheck();
    await page.getByTestId('find-run').click();
    await expect(page.getByTestId('find-none')).toContainText(`${KEYS.toLocaleString('en')} keys`);

    // Search for a pattern and open the result by keyboard.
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

    // The search is limited to the list's prefix.
    await page.getByTestId('keys-search').fill('/app/orders/');
    await expect(hits).toHaveCount(2);
    await page.getByTestId('keys-search').fill('');
    await expect(hits).toHaveCount(5);

    // An invalid pattern is reported, and a runaway pattern is aborted.
    await text.fill('(unclosed');
    await text.press('Enter');
    await expect(page.getByTestId('find-failed')).toContainText('Invalid regular expression');
    await client.put(`/slow/${'a'.repeat(60)}!`, 'x');
    await text.fill('^/slow/(a+)+$');
    await text.press('Enter');
    await expect(page.getByTestId('find-failed')).toContainText('The pattern timed out');

    // Values are searched on request.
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

    // Escape cancels a running search. After a finished search, it returns to the list.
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
      // The next search result is selected, not the next key overall.
      await expect(page.getByTestId('key-name')).toHaveText('/2/old');
      await page.keyboard.press('F2');
      await expect(page.getByTestId('bulk-to')).toHaveValue('/2/old');
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('find-list')).toBeFocused();
      await page.keyboard.press('Shift+ArrowDown');
      await expect(page.getByTestId('keys-marked')).toContainText('2 selected');
      // The menu of a selected row applies to the whole selection.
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
      // Until the search finishes, Esc would only cancel it.
      const isDone = () =>
        expect(page.getByTestId('find-status')).toHaveAttribute('data-state', 'done');
      await page.keyboard.press('Control+k');
      await page.keyboard.type('ments/lim');
      // The search is the only option, because no prefix matches.
      await expect(page.getByTestId('palette').getByRole('option')).toHaveCount(1);
      await page.keyboard.press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await isDone();
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('keys-list')).toBeFocused();

      // A prefix with no keys offers a search instead.
      await page.keyboard.press('/');
      await page.keyboard.type('ments/lim');
      await page.getByTestId('keys-none').getByTestId('find-anywhere').press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await expect(page.getByTestId('keys-search')).toHaveValue('');
      await isDone();
      await page.keyboard.press('Escape');

      // Esc leaves the field, so letters are shortcuts again. The other list gets the focus immediately.
      await expect(page.getByTestId('keys-list')).toBeFocused();
      await page.keyboard.press('/');
      await expect(page.getByTestId('keys-search')).toBeFocused();
      await page.keyboard.press('Escape');
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-tree')).toBeFocused();
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-list')).toBeFocused();

      // The search keeps its state and the focus while the list loads another prefix.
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

      // The same holds if the list fails to load. Otherwise the next letters would trigger shortcuts.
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
