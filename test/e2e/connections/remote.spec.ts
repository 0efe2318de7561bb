import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl, freeBasePort, startMember, type TestMember } from '../../support/cluster.ts';
import { expect, goTo, healthy, screenshots, test } from '../fixtures.ts';

test.describe('a remote etcd', () => {
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
  let etcd: TestMember;
  test.beforeAll(async () => {
    etcd = await startMember('etcd');
    etcdctl([etcd.address], 'put', '/far/key', 'away');
  });
  test.afterAll(() => etcd.dispose());

  test('is tested, added, read and watched, and a refused connection is explained', async ({
    page,
  }) => {
    await page.getByTestId('add-cluster').click();
    await screenshots(page, 'add-cluster');
    // Use a test port where nothing listens. The connection is tested immediately and not saved.
    await page.getByTestId('remote-address').fill(`127.0.0.1:${await freeBasePort(1)}`);
    await page.getByTestId('remote-address').press('Enter');
    const result = page.getByTestId('try-result');
    await expect(result).toHaveAttribute('data-problem', 'refused');
    await screenshots(page, 'connect-refused');
    // At the equivalent of 200% zoom, the error appears below the fields.
    await page.setViewportSize({ width: 640, height: 400 });
    await page.getByTestId('connect-paste').press('Enter');
    await expect(result.getByRole('heading')).toBeInViewport({ ratio: 1 });
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByTestId('connect-paste').fill(`etcdctl --endpoints=${etcd.address} get /far`);
    await expect(page.getByTestId('connect-page')).toContainText('Found: 1 address.');
    await page.getByTestId('connect-try').click();
    await expect(result).toContainText('etcd 3.');
    await screenshots(page, 'connect-works');
    await page.getByTestId('connect-save').click();
    await healthy(page);
    await expect(page.getByTestId('cluster-menu')).toContainText('127.0.0.1');
    await goTo(page, 'keys');
    await expect(page.getByTestId('key-row').filter({ hasText: '/far/key' })).toHaveCount(1);
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/far/');
    await page.getByTestId('watch-start').click();
    await expect(page.getByTestId('watch-status')).toBeVisible();
    etcdctl([etcd.address], 'put', '/far/other', 'seen');
    await expect(page.getByTestId('watch-event').filter({ hasText: '/far/other' })).toHaveCount(1);
    await goTo(page, 'storage');
    await expect(page.getByTestId('storage-quota')).toBeVisible();
    await goTo(page, 'leases');
    await expect(page.getByTestId('leases-empty')).toBeVisible();
    // The view explains what etcd's Status call does not report, instead of omitting it silently.
    await goTo(page, 'raft');
    await expect(page.getByTestId('raft-m0')).toHaveAttribute('data-source', 'status');
    await expect(page.getByTestId('raft-status-only')).toBeVisible();
    await expect(page.getByTestId('open-lab')).toHaveCount(0);
    await screenshots(page, 'raft-remote');
  });
});
