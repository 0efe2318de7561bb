import { inFull } from '../../support/full.ts';
import { expect, goTo, putMany, screenshots, test } from '../fixtures.ts';
import { changeAllListed } from './editing.ts';

const KEYS = 5_000;
const KINDS = ['orders', 'Users', 'carts'];

test.describe('key search', () => {
  test('finds the keys with the field at the cursor', async ({ page, target: { client } }) => {
    for (const [name, id] of Object.entries({ cart: '4', orders: '40', search: '4' }))
      await client.put(`/routes/${name}`, JSON.stringify({ upstream_id: id, code: 429 }));
    await goTo(page, 'keys');
    const rows = page.getByTestId('key-row');
    await rows.first().click();
    await page.getByTestId('key-value').getByText('"upstream_id"').click();
    await page.getByTestId('key-menu').click();
    await page.getByTestId('menu-key-find-field').click();
    await expect(page.getByTestId('keys-search')).toHaveValue('"upstream_id": "4"');
    await expect(rows).toHaveText([/cart/, /search/]);
    await expect(rows.first().locator('mark')).toHaveText('"upstream_id":"4"');
    await screenshots(page, 'find-field');
    await page.goBack();
    await expect(rows).toHaveCount(3);
  });

  test('finds texts and patterns in keys and values', async ({ page, target: { client } }) => {
    await putMany(client, KEYS, (i) => [
      `/app/${KINDS[i % 3]}/${String(i).padStart(5, '0')}`,
      i === 1234 ? '{"note":"a Needle in here"}' : `value ${i}`,
    ]);
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-list')).toBeVisible();
    await page.getByTestId('keys-list').focus();
    await page.keyboard.press('f');
    const text = page.getByTestId('keys-search');
    await expect(text).toBeFocused();
    const hits = page.getByTestId('key-row');

    // Words match anywhere, in any order and case, without Enter.
    await text.fill('/0000 USERS');
    await expect(hits).toHaveCount(3);
    await expect(page.getByTestId('keys-say')).toHaveText('3 of 5,000 keys match.');
    await expect(page.getByTestId('folder-row').locator('mark')).toHaveText('Users/');
    await expect(hits.first().locator('mark')).toHaveText('0000');

    // Keys that start with the text come first, and only those are the scope of the menu.
    await client.put('carts/0000', 'x');
    await text.fill('carts/0000');
    await expect(hits).toHaveText([/^\s*carts/, /app.carts/, /app.carts/, /app.carts/]);
    await page.getByTestId('keys-more').click();
    await expect(page.getByTestId('keys-more-menu')).toContainText(
      'only to the keys that start with carts/0000',
    );
    await page.keyboard.press('Escape');

    // A toggle searches again.
    await text.fill('needle');
    await expect(page.getByTestId('keys-none')).toContainText('5,001 keys');
    await page.getByTestId('find-values').click();
    await expect(hits).toHaveText([/Users.01234.*"a Needle in here/s]);
    await screenshots(page, 'find-values');
    await page.getByTestId('find-values').click();
    await expect(page.getByTestId('keys-none')).toBeVisible();

    // Search for a pattern and open the result by keyboard.
    await text.fill('/0123[0-4]$');
    await page.getByTestId('find-regex').click();
    await expect(hits).toHaveCount(5);
    await text.press('ArrowDown');
    await page.keyboard.press('End');
    await expect(page.getByTestId('key-pane')).toContainText('orders/01233');
    await page.keyboard.press('e');
    await expect(
      page.getByTestId('key-pane').getByRole('textbox', { name: /value/i }),
    ).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('keys-list')).toBeFocused();

    // A leading folder limits the search.
    await text.fill('/app/orders/ /0123[0-4]$');
    await expect(hits).toHaveCount(2);
    await text.fill('(unclosed');
    await expect(page.getByTestId('find-failed')).toContainText('Invalid regular expression');
    await text.press('Escape');
    await expect(page.getByTestId('keys-list')).toContainText('/app/Users/00001');
  });

  test(
    'aborts a regular expression that times out',
    inFull,
    async ({ page, target: { client } }) => {
      await client.put(`/slow/${'a'.repeat(60)}!`, 'x');
      await goTo(page, 'keys');
      await page.getByTestId('find-regex').click();
      await page.getByTestId('keys-search').fill('^/slow/(a+)+$');
      await expect(page.getByTestId('find-failed')).toContainText('The pattern timed out');
    },
  );

  test(
    'lets matches be selected, renamed and deleted as in the key list',
    inFull,
    async ({ page, target: { client } }) => {
      await putMany(client, 8, (i) => [`/${i}/${i % 2 === 0 ? 'old' : 'new'}`, 'x']);
      await goTo(page, 'keys');
      await page.keyboard.press('f');
      await page.getByTestId('keys-search').fill('old');
      const hits = page.getByTestId('key-row');
      await expect(hits).toHaveCount(4);
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Delete');
      await page.getByRole('button', { name: 'Delete key' }).press('Enter');
      // The next search result is selected, not the next key overall.
      await expect(page.getByTestId('key-name')).toHaveText('/2/old');
      await page.keyboard.press('F2');
      await expect(page.getByTestId('one-key-name')).toHaveValue('/2/old');
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('keys-list')).toBeFocused();
      await page.keyboard.press('Shift+ArrowDown');
      await expect(page.getByTestId('keys-marked')).toContainText('2 selected');
      // The menu of a selected row applies to the whole selection.
      await page.keyboard.press('ContextMenu');
      await page.getByTestId('menu-bulk-delete').click();
      await page.getByTestId('bulk-run').click();
      await page.getByTestId('bulk-close').click();
      await expect(hits).toHaveText([/6\/old/]);
      // Select all takes exactly the matches.
      await page.getByTestId('keys-search').fill('new');
      await expect(hits).toHaveCount(4);
      await changeAllListed(page, 'delete');
      await page.getByTestId('bulk-run').click();
      await page.getByTestId('bulk-close').click();
      await page.getByTestId('keys-search').fill('');
      await expect(hits).toHaveText([/6\/old/]);
    },
  );

  test(
    'finds a substring of a key from the command palette, by keyboard',
    inFull,
    async ({ page, target: { client } }) => {
      await client.put('/shop/config/payments/limits', '3');
      await goTo(page, 'overview');
      const hits = page.getByTestId('key-row');
      // Until the search finishes, Esc would only cancel it.
      const isDone = () =>
        expect(page.getByTestId('keys-say')).toHaveAttribute('data-scan', 'done');
      await page.keyboard.press('Control+k');
      await page.keyboard.type('ments/lim');
      // The search is the only option, because no prefix matches.
      await expect(page.getByTestId('palette').getByRole('option')).toHaveCount(1);
      await page.keyboard.press('Enter');
      await expect(hits).toHaveText(/payments\/limits/);
      await isDone();
      await expect(page.getByTestId('keys-search')).toHaveValue('ments/lim');

      // Esc clears the box and then leaves it, so letters are shortcuts again.
      await page.keyboard.press('/');
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('keys-say')).toHaveText('1 key.');
      await page.keyboard.press('Escape');
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-tree')).toBeFocused();
      await page.keyboard.press('t');
      await expect(page.getByTestId('keys-list')).toBeFocused();

      // The box keeps the focus if the list fails to load. Otherwise the next letters would trigger shortcuts.
      await page.getByTestId('cluster-menu').click();
      await page.getByTestId('menu-stop').click();
      await page.getByTestId('stop-dialog-do').click();
      await expect(page.getByTestId('keys-stopped')).toBeVisible({ timeout: 30_000 });
      await page.getByTestId('keys-search').fill('shop limits');
      await expect(hits).toHaveCount(0);
      await expect(page.getByTestId('keys-search')).toBeFocused();
    },
  );
});
