import { storedObjects } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { inFull } from '../../support/full.ts';
import { builtSqliteKine } from '../../support/kine.ts';
import { TestKine } from '../../support/kine-server.ts';
import { expect, goTo, healthy, screenshots, test } from '../fixtures.ts';

test(
  'opens kine on a Unix socket read-only, with only the views that it supports',
  inFull,
  async ({ page }) => {
    test.skip(builtSqliteKine() === undefined, 'kine has not been built');
    const kine = await TestKine.start();
    try {
      await kine.create(storedObjects().map(({ key, value }) => [key, value]));
      await kine.create(Array.from({ length: 1_200 }, (_, i) => [`/web/${i}`, 'v']));
      await kine.create([['/leased', 'v']], 3_600n);
      await kine.change('/web/0', 'changed');
      await page.getByTestId('add-cluster').click();
      await page.getByTestId('remote-connect').click();
      await page.getByTestId('connect-addresses').fill(kine.url);
      await page.getByTestId('connect-try').click();
      await expect(page.getByTestId('connect-kine')).toBeVisible();
      await screenshots(page, 'kine-connect');
      await page.getByTestId('connect-save').click();
      await healthy(page);

      await expect(page.getByTestId('keys-say')).toContainText('1,254 keys');
      await expect(page.getByTestId('read-only')).toBeVisible();
      await expect(page.getByTestId('nav-kubernetes')).toBeVisible();
      for (const view of ['overview', 'leases', 'storage', 'raft', 'database', 'users']) {
        await expect(page.getByTestId(`nav-${view}`)).toHaveCount(0);
      }
      await page.getByTestId('key-row').filter({ hasText: '/leased' }).click();
      await expect(page.getByTestId('key-ttl')).toContainText('TTL');
      await expect(page.locator('body')).not.toContainText(/leader|quorum|candidate|expired/i);
      await screenshots(page, 'kine-keys');
      await page.getByTestId('keys-search').fill('/web/');
      await expect(page.getByTestId('key-row').first()).toContainText('changed');
      await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
      await kine.change('/web/0', 'followed');
      await expect(page.getByTestId('key-row').first()).toContainText('followed');
      await goTo(page, 'kubernetes');
      await expect(page.getByTestId('kubernetes-summary')).toContainText('52 objects');
      await screenshots(page, 'kine-kubernetes');
      await goTo(page, 'history');
      await expect(page.getByText('/leased').first()).toBeVisible();
      await screenshots(page, 'kine-changes');
    } finally {
      await kine.dispose();
    }
  },
);
