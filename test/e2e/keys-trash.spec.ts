import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { copied, expect, goTo, inShell, screenshots, test } from './fixtures.ts';

test.describe('deleted keys', () => {
  test.skip(!hasEtcd, 'etcdctl is not on PATH');

  test(
    'are listed with their last values and can be restored',
    inFull,
    async ({ page, target: { nodes, client } }) => {
      for (const name of ['a', 'b', 'c']) await client.put(`/t/${name}`, `last of ${name}`);
      await client.put('/other', 'x');
      for (const name of ['/t/a', '/t/b', '/other'])
        expect(etcdctl(nodes, 'del', name).code).toBe(0);

      await goTo(page, 'keys');
      await expect(page.getByTestId('keys-list')).toBeVisible();
      await page.getByTestId('keys-list').focus();
      await page.keyboard.press('b');
      const rows = page.getByTestId('trash-row');
      await expect(rows).toHaveCount(3);
      await expect(page.getByTestId('trash-list')).toBeFocused();
      await expect(rows.first()).toContainText('/other');
      await page.getByTestId('trash-prefix').fill('/t/');
      await page.getByTestId('trash-prefix').press('Enter');
      await expect(rows).toHaveCount(2);
      await rows.filter({ hasText: '/t/a' }).click();
      await expect(page.getByTestId('trash-value')).toHaveText('last of a');
      await screenshots(page, 'trash');
      await page.getByTestId('trash-restore').click();
      await expect(rows).toHaveCount(1);
      expect(etcdctl(nodes, 'get', '--print-value-only', '/t/a').stdout.trim()).toBe('last of a');

      // A key that was recreated meanwhile is skipped.
      await rows.first().click();
      await expect(page.getByTestId('trash-value')).toHaveText('last of b');
      await client.put('/t/b', 'made anew');
      await page.getByTestId('trash-restore').click();
      await expect(page.getByTestId('trash-error')).toContainText(
        'Another client has recreated this key',
      );
      expect(etcdctl(nodes, 'get', '--print-value-only', '/t/b').stdout.trim()).toBe('made anew');

      // A copied command does the same.
      await page.getByTestId('trash-prefix').fill('/other');
      await page.getByTestId('trash-prefix').press('Enter');
      await rows.filter({ hasText: '/other' }).click();
      await page.getByTestId('trash-copy-as').click();
      await page.getByTestId('menu-restore-etcdctl').click();
      inShell(await copied(page));
      expect(etcdctl(nodes, 'get', '--print-value-only', '/other').stdout.trim()).toBe('x');
      expect(etcdctl(nodes, 'del', '/other').code).toBe(0);

      // Compacted keys cannot be restored, and the UI reports that.
      const revision = Number(
        JSON.parse(etcdctl(nodes, 'get', 'x', '-w', 'json').stdout).header.revision,
      );
      expect(etcdctl(nodes, 'compaction', String(revision)).code).toBe(0);
      await page.getByTestId('trash-prefix').fill('/other');
      await page.getByTestId('trash-prefix').press('Enter');
      await expect(page.getByTestId('trash-none')).toBeVisible();
      await page.keyboard.press('Escape');
      await expect(page.getByTestId('keys-list')).toContainText('/t/a');
    },
  );
});
