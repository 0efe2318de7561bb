import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { zipSync } from 'fflate';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { expectAccessible, stumbles } from './a11y.ts';
import { expect, goTo, putMany, screenshots, test } from './fixtures.ts';

const KEY = '/config/production/eu-west/payments/checkout-timeouts';
let dir: string;

test.skip(!hasEtcd, 'etcdctl is not on PATH');
test.beforeEach(() => {
  dir = tempDir();
});
test.afterEach(() => removeDir(dir));

function save(nodes: string[]): string {
  const path = join(dir, 'etcd-snapshot-nightly.db');
  etcdctl('--endpoints', nodes[0] ?? '', 'snapshot', 'save', path);
  return path;
}

async function drop(page: Page, testid: string, name: string, bytes: Buffer): Promise<void> {
  const dataTransfer = await page.evaluateHandle(
    ([fileName = '', base64 = '']) => {
      const transfer = new DataTransfer();
      const data = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
      transfer.items.add(new File([data], fileName));
      return transfer;
    },
    [name, bytes.toString('base64')],
  );
  await page.getByTestId(testid).dispatchEvent('drop', { dataTransfer });
}

test('a dropped archive opens frozen and read-only, and can be closed', async ({
  page,
  target,
}) => {
  await target.client.put(KEY, 'thirty seconds');
  const packed = gzipSync(readFileSync(save(target.nodes)));
  await target.client.delete(KEY);
  await drop(page, 'cluster-menu', 'notes.txt', Buffer.from('text'));
  await expect(page.getByTestId('snapshot-problem')).toContainText('is not an etcd snapshot');
  await expectAccessible(page, 'open-snapshot-dialog');
  await screenshots(page, 'snapshot-dialog');
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();

  await goTo(page, 'keys');
  await drop(page, 'keys-view', 'nightly.db.gz', packed);
  await expect(page.getByTestId('snapshot-checksum')).toContainText('Verified');
  await expect(page.getByTestId('cluster-health')).toHaveText('Frozen');
  for (const view of ['watch', 'raft', 'users', 'logs']) {
    await expect(page.getByTestId(`nav-${view}`)).toHaveCount(0);
  }
  expect(await stumbles(page)).toEqual([]);
  await screenshots(page, 'snapshot');
  await page.getByTestId('snapshot-copy').click();
  await expect(page.getByRole('dialog')).toContainText('Copy to another cluster');
  await page.keyboard.press('Escape');
  await goTo(page, 'keys');
  await expect(page.getByTestId('keys-view')).toContainText('checkout-timeouts');
  await goTo(page, 'overview');
  await page.getByTestId('snapshot-close').click();
  await expect(page.getByTestId('sidebar-nightly.db.gz')).toHaveCount(0);
});

test(
  'a truncated snapshot is reported as truncated, and its readable keys can be opened',
  inFull,
  async ({ page, target }) => {
    await putMany(target.client, 2_000, (i) => [`${KEY}/${i}`, 'x'.repeat(300)]);
    const path = save(target.nodes);
    const bytes = readFileSync(path);
    await page.getByTestId('add-cluster').click();
    await screenshots(page, 'snapshot-add');
    await page.getByTestId('add-snapshot').click();
    writeFileSync(path, bytes.subarray(0, 8_192));
    await page.getByTestId('snapshot-path').fill(path);
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('snapshot-problem')).toContainText('no key can be read');
    const entries = {
      'backups/production-eu-west/etcd-snapshot-2026-12-01.db': bytes,
      'backups/production-eu-west/etcd-snapshot-2026-12-05.db': bytes.subarray(0, -100_000),
    };
    writeFileSync(path, zipSync(entries, { level: 0 }));
    await page.getByTestId('snapshot-submit').click();
    await expect(page.getByTestId('snapshot-problem')).toContainText('several databases');
    await screenshots(page, 'snapshot-entries');
    await page.getByRole('listitem').filter({ hasText: '12-05' }).getByRole('button').click();
    await expect(page.getByTestId('snapshot-damage')).toContainText('truncated');
    await expect(page.getByTestId('snapshot-contents')).toContainText(/1,\d{3} readable/);
    await expect(page.getByTestId('cluster-health')).toHaveText('Damaged file');
    await goTo(page, 'keys');
    await expect(page.getByTestId('snapshot-damage')).toBeVisible();
    await screenshots(page, 'snapshot-truncated');
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-close-snapshot').click();
    await expect(page.getByTestId('sidebar-etcd-snapshot-nightly.db')).toHaveCount(0);
  },
);
