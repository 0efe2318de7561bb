import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../../support/client.ts';
import { etcdctl, removeDir, startMember, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { addRemote, expect, goTo, screenshots, test } from '../fixtures.ts';

const DEPLOYMENTS = '/registry/deployments/payments-production-eu-west/';

async function applyAndClose(page: Page, outcome: string): Promise<void> {
  await page.getByTestId('apply-run').click();
  await expect(page.getByTestId('bulk-outcome')).toContainText(outcome);
  await page.getByTestId('apply-close').click();
}

test('Compare ignores a field, and does not apply the keys that differ only there', async ({
  page,
  target: { client },
}) => {
  const route = (uri: string, time: number) => JSON.stringify({ uri, update_time: time });
  for (const name of ['cart', 'orders', 'search']) {
    await client.put(`/blue/${name}`, route(`/${name}`, 1_760_000_000));
    await client.put(`/green/${name}`, route(name === 'cart' ? '/old' : `/${name}`, 1_770_000_000));
  }
  await goTo(page, 'compare');
  await page.getByTestId('compare-left-prefix').fill('/blue/');
  await page.getByTestId('compare-right-prefix').fill('/green/');
  await page.keyboard.press('Enter');
  const rows = page.getByTestId('compare-row');
  await expect(rows).toHaveCount(3);
  await rows.first().click({ button: 'right' });
  await expect(page.getByRole('menuitem')).toHaveText([/uri/, /update_time/]);
  await page.getByTestId('menu-ignore-update_time').click();
  await expect(rows).toHaveText([/cart/]);
  await expect(page.getByTestId('compare-ignored')).toContainText(
    /update_time\s+2 keys differ only/,
  );
  await screenshots(page, 'compare-ignored');

  await page.getByTestId('compare-apply-right').click();
  await page.getByTestId('apply-run').click();
  await expect(page.getByTestId('bulk-outcome')).toContainText('1 key');
  await page.getByTestId('apply-close').click();
  await expect(page.getByTestId('compare-none')).toBeVisible();
  await page.getByRole('button', { name: 'Stop ignoring update_time' }).click();
  await expect(rows).toHaveText([/orders/, /search/]);
  await expect(page.getByTestId('compare-ignored')).toBeHidden();
});

test(
  'Compare lists the changes since an entry of History, keeps a selection and reverts it',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put(
      '/config/eu/retry.json',
      '{"service":"checkout","maxAttempts":3,"initialMs":100}',
    );
    await client.put('/config/eu/timeout-ms', '2500');
    await client.put(`${DEPLOYMENTS}checkout-gateway-canary`, 'replicas: 2');
    await client.put(
      '/config/eu/retry.json',
      '{"service":"checkout","maxAttempts":5,"initialMs":50}',
    );
    await client.put('/config/eu/timeout-ms', '9000');
    await client.put(`${DEPLOYMENTS}checkout-gateway-stable`, 'replicas: 6');
    await client.delete(`${DEPLOYMENTS}checkout-gateway-canary`);

    await goTo(page, 'history');
    await page.getByTestId('history-entry').nth(3).click();
    await page.getByTestId('history-more').click();
    await page.getByTestId('menu-compare-since').click();
    const rows = page.getByTestId('compare-row');
    await expect(rows).toHaveText([
      /maxAttempts:\s+3\s*→\s*5/,
      /2500\s*→\s*9000/,
      /Deleted/,
      /Added/,
    ]);
    await expect(page.getByTestId('compare-folder')).toHaveCount(2);
    await screenshots(page, 'compare-changes');
    await rows.first().click();
    await expect(page.getByTestId('compare-values')).toContainText('"maxAttempts": 5');
    await page.getByTestId('compare-folder').first().getByRole('checkbox').check();
    await rows.nth(2).getByRole('checkbox').check();
    await page.getByTestId('compare-left-prefix').fill('/unfinished');
    await goTo(page, 'overview');
    await goTo(page, 'compare');
    await expect(page.getByTestId('compare-kept')).toBeVisible();
    await expect(page.getByTestId('compare-left-prefix')).toHaveValue('/unfinished');
    await expect(page.getByTestId('compare-selected')).toHaveText('3 selected');
    await screenshots(page, 'compare-selected');

    await page.getByTestId('compare-apply-right').click();
    await expect(page.getByTestId('apply-run')).toHaveText('Revert 3 keys');
    await expectAccessible(page, 'apply-dialog');
    await screenshots(page, 'compare-revert');
    await client.put('/config/eu/timeout-ms', 'theirs');
    await page.getByTestId('apply-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('2 keys reverted');
    await expect(page.getByTestId('left-keys')).toContainText('timeout-ms');
    await page.getByTestId('apply-close').click();
    await expect(rows).toHaveText([/theirs/, /Added/]);
  },
);

test('a selection in Compare survives other tabs and filters, and only it is applied', async ({
  page,
  target: { client },
}) => {
  const [from, to] = ['/config/staging/eu-west-1/', '/config/production/eu-west-1/'];
  for (const service of ['checkout', 'payments']) {
    for (const name of ['log-level', 'timeout-ms']) {
      await client.put(`${from}${service}/${name}`, 'staged');
      await client.put(`${to}${service}/${name}`, 'live');
    }
  }
  await client.put(`${from}search/replicas`, 'staged');
  await goTo(page, 'compare');
  await page.getByTestId('compare-left-prefix').fill(from);
  await page.getByTestId('compare-right-prefix').fill(to);
  await page.getByTestId('compare-run').click();
  const rows = page.getByTestId('compare-row');
  const [bar, filter] = [page.getByTestId('compare-selected'), page.getByTestId('compare-filter')];

  await rows.filter({ hasText: 'replicas' }).getByRole('checkbox').check();
  await page.getByRole('tab', { name: 'Different' }).click();
  await expect(bar).toHaveText('1 selected, including 1 hidden by the tab or filter');
  await filter.fill('timeout');
  await expect(rows).toHaveCount(2);
  await page.getByTestId('compare-select-all').check();
  await expect(bar).toHaveText('3 selected, including 1 hidden by the tab or filter');
  await filter.fill('payments');
  await expect(rows).toHaveText([/log-level/, /timeout-ms/]);
  await expect(rows.first().getByRole('checkbox')).not.toBeChecked();
  await expect(rows.last().getByRole('checkbox')).toBeChecked();
  await rows.last().getByText('Different').click();
  await screenshots(page, 'compare-hidden-selection');
  await rows.last().getByRole('checkbox').uncheck();
  // New differences move the others down, and are not selected, even if they match the earlier filter.
  await client.put(`${from}billing/timeout-ms`, 'staged');
  await client.put(`${from}cart/log-level`, 'staged');
  await page.getByTestId('compare-refresh').click();
  await expect(page.getByTestId('compare-say')).toContainText('7 keys differ');
  await filter.fill('no such key');
  await expect(bar).toHaveText('2 selected, including 2 hidden by the tab or filter');

  await page.getByTestId('compare-apply-right').click();
  await applyAndClose(page, '2 keys changed');
  expect(Object.fromEntries(await client.local(to))).toEqual({
    [`${to}checkout/log-level`]: 'live',
    [`${to}checkout/timeout-ms`]: 'staged',
    [`${to}payments/log-level`]: 'live',
    [`${to}payments/timeout-ms`]: 'live',
    [`${to}search/replicas`]: 'staged',
  });

  // The only selected key stops differing, and the button must not become "Apply all".
  await page.getByRole('tab', { name: 'All' }).click();
  await filter.fill('cart');
  await expect(rows).toHaveText([/cart/]);
  await rows.first().getByRole('checkbox').check();
  await expect(bar).toHaveText('1 selected');
  await filter.fill('');
  await client.put(`${to}cart/log-level`, 'staged');
  await page.getByTestId('compare-refresh').click();
  await expect(bar).toHaveText('0 selected');
  await expect(page.getByTestId('compare-apply-right')).toBeDisabled();
});

test(
  'Select all in Compare includes the differences that are not loaded',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/many/first', 'x');
    await goTo(page, 'history');
    await page.getByTestId('history-entry').first().click();
    await Promise.all(Array.from({ length: 699 }, (_, i) => client.put(`/many/${i}`, 'x')));
    await page.getByTestId('history-more').click();
    await page.getByTestId('menu-compare-since').click();
    await page.getByTestId('compare-row').first().click();
    await page.keyboard.press('ControlOrMeta+a');
    await expect(page.getByTestId('compare-selected')).toHaveText('700 selected');
  },
);

test.describe('Compare with a second cluster', inFull, () => {
  test.skip(!hasEtcd, 'etcd is not on PATH');

  test('copies keys, undoes the copy, and applies the differences in the opposite direction', async ({
    page,
    target,
  }) => {
    const etcd = await startMember('etcd');
    const far = new TestClient(`http://${etcd.address}`);
    try {
      for (const name of ['a', 'b']) await far.put(`/app/${name}`, 'far');
      await target.client.put('/app/b', 'near');
      await addRemote(page, etcd.address);
      await goTo(page, 'keys');
      await page.getByTestId('keys-more').click();
      await page.getByTestId('menu-copy-to').click();
      await expect(page.getByTestId('dialog-cluster')).toHaveText('dev');
      await expect(page.getByTestId('apply-run')).toHaveText('Copy 1 key');
      await page.getByTestId('apply-change').check();
      await screenshots(page, 'compare-copy');
      await page.getByTestId('apply-run').click();
      await expect(page.getByTestId('bulk-outcome')).toContainText('2 keys copied');
      await page.getByTestId('apply-undo').click();
      await expect(page.getByTestId('bulk-outcome')).toContainText('1 key deleted, 1 restored');
      await page.getByTestId('apply-close').click();
      await expect(page.getByTestId('keys-view')).toBeVisible();

      await goTo(page, 'compare');
      await page.getByTestId('compare-run').click();
      await expect(page.getByTestId('compare-row')).toHaveText([
        /Only in far/,
        /far\s*far\s*·.*near/s,
      ]);
      await screenshots(page, 'compare-compare');
      await page.getByTestId('compare-apply-left').click();
      await expect(page.getByTestId('plan-sample')).toContainText(/far\s*→\s*near/);
      await page.getByTestId('apply-delete').check();
      await applyAndClose(page, '2 keys changed');
      await expect(page.getByTestId('compare-none')).toBeVisible();
      await screenshots(page, 'compare-none');
      expect(Object.fromEntries(await far.local('/app/'))).toEqual({ '/app/b': 'near' });
    } finally {
      far.close();
      await etcd.dispose();
    }
  });

  test('restores one key from a snapshot', async ({ page, target }) => {
    const dir = tempDir();
    try {
      const file = join(dir, 'nightly.db');
      for (const name of ['gone', 'kept']) await target.client.put(`/app/${name}`, name);
      expect(etcdctl(target.nodes.slice(0, 1), 'snapshot', 'save', file).code).toBe(0);
      await target.client.delete('/app/gone');
      await target.client.put('/app/kept', 'changed');
      await page.getByTestId('add-cluster').click();
      await page.getByTestId('add-snapshot').click();
      await page.getByTestId('snapshot-path').fill(file);
      await page.keyboard.press('Enter');
      await page.getByTestId('snapshot-gone').click();
      // Nothing ties this file to a cluster, not even to the only one.
      await expect(page.getByTestId('compare-choose-origin')).toBeVisible();
      await page.getByTestId('compare-right-cluster').selectOption('dev');
      await page.getByTestId('compare-run').click();
      await expect(page.getByTestId('compare-say')).toContainText('1 key is gone from dev');
      await screenshots(page, 'compare-snapshot');
      await page.getByTestId('compare-row-restore').click();
      await applyAndClose(page, '1 key restored');
      const stored = Object.fromEntries(await target.client.local('/app/'));
      expect(stored).toEqual({ '/app/gone': 'gone', '/app/kept': 'changed' });
      await goTo(page, 'history');
      await expect(page.getByTestId('history-entry')).toHaveText([/kept/, /gone/]);
      await page.getByTestId('history-entry').last().click();
      await expect(page.getByTestId('history-values')).toContainText('gone');
      await expect(page.getByTestId('history-revert')).toHaveCount(0);
      await goTo(page, 'overview');
      await page.getByTestId('snapshot-close').click();
    } finally {
      removeDir(dir);
    }
  });
});
