import { inFull } from '../../support/full.ts';
import { expect, goTo, screenshots, test } from '../fixtures.ts';

const KEY = '/config/gateway/upstreams.json';

/** An indented file of 300 lines, with a counter in each item. */
function fileAt(tick: number, weight: number): string {
  const nodes = Array.from({ length: 50 }, (_, i) => ({
    host: `10.0.0.${i}`,
    load: tick,
    zone: i === 38 ? 'CITY' : 'west',
    weight: i === 38 ? weight : 1,
  }));
  return `${JSON.stringify({ nodes }, null, 4).replace('CITY', '\\u5317\\u4eac')}\n`;
}

test(
  'a field of a busy file is found, changed, and reverted from History',
  inFull,
  async ({ page, etcd3: client }) => {
    await client.put(KEY).value(fileAt(0, 1));
    await goTo(page, 'keys');
    await page.getByTestId('key-row').click();
    const [viewer, editor] = [page.getByTestId('key-value'), page.getByTestId('draft-input')];
    const find = async () => {
      await page.keyboard.press('ControlOrMeta+F');
      await page.keyboard.insertText('北京');
      await page.keyboard.press('End');
    };
    await viewer.focus();
    await find();
    for (const key of ['Enter', 'Escape']) await page.keyboard.press(key);
    await expect(viewer.getByText('10.0.0.38')).toBeInViewport();
    await page.getByTestId('key-edit').click();
    await expect(editor).toBeFocused();
    await expect(editor.getByText('10.0.0.38')).toBeInViewport();
    for (const key of ['End', 'ArrowDown', 'End', 'Backspace', '0']) await page.keyboard.press(key);
    await client.put(KEY).value(fileAt(1, 1));
    await find();
    await page.getByRole('button', { name: 'Find as \\u5317\\u4eac' }).click();
    await page.getByTestId('changes-review').click();
    const save = page.getByTestId('changes-save').filter({ hasText: 'Merge and save' });
    await save.click();
    await expect(viewer.getByText('10.0.0.38')).toBeInViewport();
    expect(await client.get(KEY)).toBe(fileAt(1, 0));

    await client.put(KEY).value(fileAt(2, 0));
    await goTo(page, 'history');
    await page.getByRole('row').filter({ hasText: 'Save' }).click();
    await expect(page.getByTestId('revert-edit')).toBeVisible();
    await screenshots(page, 'busy-history');
    await page.getByTestId('revert-edit').click();
    await save.click();
    await expect.poll(() => client.get(KEY).string()).toBe(fileAt(2, 1));
  },
);
