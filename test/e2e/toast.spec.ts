import { stumbles } from './a11y.ts';
import { expect, goTo, screenshots, test } from './fixtures.ts';
import { keepToasts } from './holds.ts';
import { keyAction } from './keys/editing.ts';

const KEY = '/config/production/eu-west-1/notification-dispatcher/retry-policy.json';

test('a toast neither covers nor moves the view, and a failure names its key and cluster', async ({
  page,
  target: { client },
}) => {
  await client.put(KEY, 'first');
  await keepToasts(page);
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('retry-policy');
  await page.getByTestId('key-row').click();
  const view = page.locator('.view-place');
  const toast = page.getByTestId('toast');
  await page.setViewportSize({ width: 1000, height: 800 });
  const before = await view.boundingBox();
  const expectViewIntact = async () => {
    expect(await view.boundingBox()).toEqual(before);
    const viewBottom = (before?.y ?? 0) + (before?.height ?? Number.NaN);
    expect((await toast.boundingBox())?.y).toBeGreaterThanOrEqual(viewBottom);
    await expect(toast).toBeInViewport({ ratio: 1 });
  };

  await keyAction(page, 'delete');
  await page.getByRole('button', { name: 'Delete key' }).click();
  await expect(toast).toContainText('Deleted');
  await expectViewIntact();

  await client.put(KEY, 'from another client');
  await toast.getByRole('button', { name: 'Undo' }).click();
  await expect(toast).toContainText(`${KEY} in dev: `);
  await expectViewIntact();
  await toast.evaluate((box) => Promise.all(box.getAnimations().map((one) => one.finished)));
  expect(await stumbles(page, '[data-testid=toast]')).toEqual([]);
  await screenshots(page, 'toast-failure');

  // A text of more than two lines is cut until the user opens it.
  await page.setViewportSize({ width: 560, height: 800 });
  const expand = toast.getByRole('button', { name: 'Show the whole message' });
  await expect(toast.locator('p')).not.toBeInViewport({ ratio: 1 });
  const expandBox = await expand.boundingBox();
  await expand.click();
  await expect(toast.locator('p')).toBeInViewport({ ratio: 1 });
  expect(await expand.boundingBox()).toEqual(expandBox);
  await page.setViewportSize({ width: 1280, height: 800 });
});
