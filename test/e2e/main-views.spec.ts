/** The five main views on a local cluster. `npm test` runs this if the machine has a browser. */
import { expect, goTo, test } from './fixtures.ts';

test('the five main views show a live cluster', async ({ page, etcd3 }) => {
  await test.step('Keys', async () => {
    await etcd3.put('/greeting').value('hello');
    await goTo(page, 'keys');
    await page.getByTestId('key-row').click();
    await expect(page.getByTestId('value-pane')).toContainText('hello');
  });

  await test.step('Watch', async () => {
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/services/');
    await page.getByTestId('watch-key').press('Enter');
    await expect(page.getByTestId('watch-status')).toHaveText(/Live/);
    await etcd3.lease(600, { autoKeepAlive: false }).put('/services/billing').value('10.0.0.7');
    await expect(page.getByTestId('watch-event')).toContainText('10.0.0.7');
  });

  await test.step('Leases', async () => {
    await goTo(page, 'leases');
    await expect(page.getByTestId('lease-row')).toContainText('billing');
  });

  await test.step('Storage', async () => {
    await goTo(page, 'storage');
    // The cluster is shared, so an earlier test may have compacted it.
    const forecasts = /being measured|is within its quota|The space lasts/;
    await expect(page.getByTestId('storage-say')).toHaveText(forecasts);
  });

  await test.step('ZooKeeper, Consul', async () => {
    await goTo(page, 'store-comparison');
    await expect(page.locator('[data-testid^="note-"][role="row"]').first()).toContainText(/\w/);
    await expect(page.getByRole('columnheader', { name: 'ZooKeeper' })).toBeVisible();
  });
});
