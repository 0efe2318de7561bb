import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '../support/full.ts';
import { expect, goTo, screenshots, sidebarViews, test } from './fixtures.ts';

test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
test.use({ where: 'a remote etcd' });

test(
  'every view reports an outage once, with one button, and recovers without a click',
  inFull,
  async ({ page, target: { client, etcd } }) => {
    const main = page.getByRole('main');
    await client.put('/services/checkout/config', 'before');
    await goTo(page, 'keys');
    await expect(page.getByTestId('key-row')).toContainText('before');
    const views = (await sidebarViews(page)).filter((view) => view !== 'store-comparison');
    await etcd?.kill();
    await expect(page.getByTestId('outage')).toContainText(/Unreachable.*connection refused/s);
    await expect(page.getByTestId('key-row')).toContainText('before');

    for (const view of views) {
      await goTo(page, view);
      await expect(main.getByRole('button', { name: /^(Try again|Refresh)$/ })).toHaveCount(1);
      await expect(main.locator('.notice.warn, .notice.danger')).toHaveCount(
        view === 'overview' ? 0 : 1,
      );
      await screenshots(page, `outage-${view}`);
    }

    await goTo(page, 'history');
    await page.getByTestId('outage-retry').click();
    await expect(page.getByTestId('history-failed')).toHaveText('Waiting for the cluster');
    await etcd?.start();
    await expect(page.getByTestId('outage')).toBeHidden();
    await expect(main).toContainText('before');
  },
);
