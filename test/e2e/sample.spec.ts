import { inFull } from '../support/full.ts';
import { expect, goTo, test } from './fixtures.ts';

test(
  'the sample application starts with one click, and removes only its own keys',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/config/mine', '1');
    await goTo(page, 'overview');
    await page.getByTestId('sample-start').click();
    await expect(page.getByTestId('first-steps')).toHaveAttribute('data-sample', 'running');
    await page.getByTestId('first-watch').click();
    await expect(
      page.getByTestId('watch-event').filter({ hasText: 'heartbeat' }).first(),
    ).toBeVisible();

    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-sample-stop').click();
    await expect(page.getByTestId('toast')).toContainText(/Removed \d+ keys/);
    expect([...(await client.local('')).keys()]).toEqual(['/config/mine']);
  },
);
