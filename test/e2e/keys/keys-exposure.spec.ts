/** Values that Keys must not show: credentials that nobody asked for, and those that another user has read. */
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, healthy, test } from '../fixtures.ts';

test(
  'a search and the review of a deletion show values, except credentials',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/db', '{"host":"db1","password":"hunter2"}');
    await client.put('/host', 'db1');
    await goTo(page, 'keys');
    await page.getByTestId('find-values').click();
    await page.getByTestId('keys-search').fill('db1');
    const values = page.getByTestId('key-row-value');
    await expect(values.last().locator('mark')).toHaveText('db1');
    await expect(values).toHaveText(['masked', 'db1']);

    for (const row of await page.getByTestId('key-row').all()) {
      await row.click({ button: 'right' });
      await page.getByRole('menuitem', { name: 'Delete later' }).click();
    }
    await page.getByTestId('changes-review').click();
    await expect(page.getByTestId('change-deleted')).toHaveText(['35 B · masked', '3 B · db1']);
    await client.put('/db', 'password=hunter3');
    await expect(page.getByTestId('change-deleted')).toHaveText(['16 B · masked', '3 B · db1']);
  },
);

test.describe('after a switch to a restricted user', inFull, () => {
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
  test.use({ where: 'a remote etcd' });

  test('only the readable keys are listed, and drafts stay', async ({
    page,
    target: { client, nodes },
  }) => {
    await client.put('/app/a', 'old');
    await client.put('/private', 'confidential');
    await goTo(page, 'keys');
    const rows = page.getByTestId('key-row');
    await rows.first().click();
    await page.keyboard.press('e');
    await expect(page.getByTestId('draft-input')).toBeFocused();
    await page.keyboard.insertText('new');
    await rows.last().click({ button: 'right' });
    await page.getByRole('menuitem', { name: 'Delete later' }).click();
    await rows.last().click();
    for (const command of [
      'user add root:word',
      'user grant-role root root',
      'user add app:word',
      'role add app',
      'role grant-permission app --prefix readwrite /app/',
      'user grant-role app app',
      'auth enable',
    ]) {
      etcdctl(nodes, ...command.split(' '));
    }
    await page.getByTestId('cluster-menu').click();
    await page.getByRole('menuitem', { name: 'Edit connection…' }).click();
    await page.getByTestId('connect-try').click();
    await page.getByTestId('connect-user').fill('app');
    await page.getByTestId('connect-password').fill('word');
    await page.getByTestId('connect-save').click();
    await healthy(page);
    await goTo(page, 'keys');
    await expect(rows).toHaveCount(1);
    await expect(page.getByTestId('key-failed')).toContainText('Permission denied');
    await expect(page.getByTestId('keys-view')).not.toContainText('confidential');
    await expect(page.getByTestId('changes-bar')).toContainText('2 unsaved changes');
    await page.getByTestId('changes-review').click();
    const denied = page.getByTestId('change-item').filter({ hasText: 'no permission to write' });
    await expect(denied).toHaveText(/\/private/);
  });
});
