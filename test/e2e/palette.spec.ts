import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { endpoints, expect, goTo, screenshots, test } from './fixtures.ts';

test(
  'the command palette opens views, finds keys and runs actions by keyboard',
  inFull,
  async ({ page }) => {
    await page.getByTestId('nav-overview').focus();
    const palette = page.getByTestId('palette');
    await page.keyboard.press('Control+k');
    await expect(palette).toBeVisible();
    expect(await stumbles(page)).toEqual([]);
    await page.keyboard.type('go watch');
    await page.keyboard.press('Enter');
    await expect(palette).toBeHidden();
    await expect(page.getByTestId('watch-view')).toBeVisible();
    await page.keyboard.press('Control+k');
    await expect(palette.getByRole('option').first()).toContainText('Go to Watch');
    await expect(palette).toContainText('Recent');
    await expect(palette.getByTestId('palette-action-watch-new')).toContainText('W');
    await screenshots(page, 'palette');
    await page.keyboard.type('@nothing like it');
    await expect(palette.getByRole('status')).toContainText('Nothing matches');
    await page.keyboard.press('Escape');
    await expect(palette).toBeHidden();

    // The palette finds keys by prefix (the leading slash is optional), clusters and the view's actions.
    const client = new TestClient(`http://${(await endpoints(page))[0]}`);
    await client.put('/config/limits', '3');
    client.close();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('config/l');
    await expect(palette.getByRole('option', { name: '/config/limits' })).toBeVisible();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('key-name')).toContainText('limits');
    // Names are easy to mistype, so stopping a node opens a confirmation, which takes the focus.
    await goTo(page, 'overview');
    await page.keyboard.press('Control+k');
    await page.keyboard.type('stop n3');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('confirm')).toContainText('n1 and n2 stay available without n3');
    await expect(page.getByTestId('confirm').getByRole('button', { name: /Cancel/ })).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('confirm')).toBeHidden();
    await expect(page.getByTestId('nav-overview')).toBeFocused();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('>dark');
    await page.keyboard.press('Enter');
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  },
);

test('the palette finds Undo by its Chinese name from another view', async ({ page }) => {
  await page.getByTestId('open-palette').click();
  await page.getByTestId('palette-input').fill('撤销');
  await expect(page.getByRole('option').first()).toContainText('Undo');
  await screenshots(page, 'palette-synonym');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('history-view')).toBeVisible();
});
