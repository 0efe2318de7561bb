import { TestCluster } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { addRemote, expect, goTo, screenshots, test } from '../fixtures.ts';

const ETCD = builtEtcd('3.5.4');
/** The check includes a full examination, which a busy machine extends. */
const EXAMINED = { timeout: 90_000 };

test('the overview names what blocks an upgrade, and the steps', inFull, async ({ page }) => {
  test.skip(ETCD === undefined, 'etcd 3.5.4 is not built');
  const cluster = await TestCluster.start({
    engine: 'etcd',
    command: [ETCD as string, '--enable-v2'],
  });
  try {
    await addRemote(page, cluster.at(0).address, 'far', 'degraded');
    await goTo(page, 'overview');
    await page.getByTestId('overview-more').click();
    await page.getByRole('menuitem', { name: 'Check an upgrade' }).click();
    await expect(page.getByTestId('upgrade-summary')).toHaveText(
      'Do not upgrade to etcd 3.6 yet.',
      EXAMINED,
    );
    await expect(page.getByTestId('upgrade-members')).toContainText('Yes');
    await expect(page.getByTestId('upgrade-flags')).toContainText('Remove --enable-v2.');
    await expect(page.locator('[data-testid="plan-step"][data-id="change-flags"]')).toBeVisible();
    await page.getByTestId('upgrade-dialog').getByTestId('plan-deployment').selectOption('k3s');
    const patch = page.getByTestId('upgrade-dialog').locator('[data-id="upgrade"]');
    await expect(patch).toContainText('v1.33.7+k3s3', EXAMINED);
    await expectAccessible(page, 'upgrade-dialog');
    await screenshots(page, 'upgrade');
  } finally {
    await cluster.dispose();
  }
});
