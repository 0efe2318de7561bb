// Takes the manual's screenshots, one for each view, with a small example data set.
import { join } from 'node:path';
import { expect, type Locator, type Page, test } from '@playwright/test';
import { EtcdConnection } from '#remote/connection.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import { Examples } from '../e2e/examples.ts';
import { addRemote } from '../e2e/fixtures.ts';
import { closeChromium, openInBrowser, type RunningApp, serve } from '../e2e/hosts.ts';
import { fillLikeKubernetes, quotaFlags, RUNAWAY_KEY } from '../e2e/runaway-key.ts';
import { etcdctl, ROOT, removeDir, startMember, tempDir } from '../support/cluster.ts';
import { Shop } from './shop.ts';

const PICTURES = join(ROOT, 'docs/pictures');
const WIDTH = 1280;
const STORAGE_HEIGHT = 900;
const QUOTA_BYTES = 32 * 1024 * 1024;
/** Text stays sharp at this quality, and the file is half the size of a PNG. */
const QUALITY = 90;

const dataDir = tempDir();
let app: RunningApp;
let page: Page;
let shop: Shop | undefined;

// The tests share one app, and each builds on the state that the previous test left.
test.describe.configure({ mode: 'serial' });

test.beforeAll(async () => {
  app = await openInBrowser(await serve(dataDir));
  page = app.page;
  await page.emulateMedia({ colorScheme: 'light', reducedMotion: 'reduce' });
  await healthy();
});

test.afterAll(async () => {
  await shop?.close();
  await app.close();
  await closeChromium();
  removeDir(dataDir);
});

async function healthy(): Promise<void> {
  const health = page.getByTestId('cluster-health');
  await expect(health).toHaveAttribute('data-health', 'healthy', { timeout: 60_000 });
}

function finding(id: string): Locator {
  return page.locator(`[data-testid="finding"][data-id="${id}"]`);
}

async function goTo(view: string): Promise<void> {
  await page.getByTestId(`nav-${view}`).click();
}

/** Waits for the toasts to expire, because clicking to close them would race with their timeout. */
async function withoutToasts(): Promise<void> {
  await expect(page.getByTestId('toast')).toHaveCount(0, { timeout: 30_000 });
}

/** Takes a screenshot at the manual's width. `height` should fit the view's content, and the sidebar needs 560. */
async function take(name: string, height: number, top?: Locator): Promise<void> {
  await page.setViewportSize({ width: WIDTH, height });
  await top?.evaluate((element) => element.scrollIntoView({ block: 'start' }));
  await page.mouse.move(0, 0);
  // Lists and plots redraw after a resize.
  await page.waitForTimeout(500);
  const path = join(PICTURES, `${name}.webp`);
  await page.screenshot({ path, type: 'webp', quality: QUALITY, animations: 'disabled' });
}

test('a new local cluster', async () => {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('local-name').fill('shop');
  await page.getByTestId('local-more').click();
  await page.getByTestId('local-quota').fill('0.01');
  await page.getByTestId('local-compaction').getByRole('radio', { name: 'By time' }).click();
  await expect(page.getByTestId('local-engine')).not.toContainText('Searching');
  await take('new-cluster', 790);
  await page.getByTestId('local-start').click();
  await expect(page.getByTestId('cluster-menu')).toContainText('shop');
  await healthy();
  const endpoints = await page.getByTestId('nodes').innerText();
  shop = new Shop([...endpoints.matchAll(/127\.0\.0\.1:\d+/g)].map(([address]) => address));
  await shop.open();
});

test('a remote cluster', async () => {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('remote-connect').click();
  const hosts = ['etcd-1', 'etcd-2', 'etcd-3'].map((host) => `https://${host}.example.com:2379`);
  const command = `etcdctl --endpoints=${hosts.join(',')} --user=mia get /shop --prefix`;
  await page.getByTestId('connect-paste').fill(command);
  await page.getByTestId('connect-name').fill('shop, live');
  await page.getByTestId('connect-ca').fill('/home/mia/certs/ca.pem');
  await page.getByTestId('connect-password').fill('a-long-password');
  await take('connection', 920);
  await page.getByTestId('sidebar-shop').click();
});

test('keys', async () => {
  await goTo('keys');
  await page.getByTestId('keys-list').focus();
  await page.keyboard.press('t');
  const row = (name: string) => page.getByTestId('tree-row').filter({ hasText: name }).first();
  await row('config/').click();
  await row('cart').dblclick();
  await row('checkout').click();
  await expect(page.getByTestId('key-value')).toContainText('retries');
  await take('keys', 560);
  for (let i = 0; i < 3; i++) await page.getByTestId('divider').press('ArrowLeft');
  await page.getByRole('tab', { name: 'History' }).click();
  await take('key-history', 760);
});

test('watch', async () => {
  shop?.startSelling();
  await goTo('watch');
  await page.getByTestId('watch-new').click();
  await page.getByTestId('watch-key').fill('/shop/orders/');
  await page.getByTestId('watch-key').press('Enter');
  await page.getByTestId('watch-new').click();
  await page.getByTestId('watch-key').fill('/shop/stock/');
  await page.getByTestId('watch-key').press('Enter');
  await expect(page.getByTestId('watch-count')).toHaveText(/^[2-9]\d events/);
  await take('watch', 600);
});

test('history', async () => {
  await goTo('history');
  await page.getByTestId('history-entry').first().click();
  await page.getByTestId('history-values').waitFor();
  await take('history', 600);
});

test('leases', async () => {
  await goTo('leases');
  await expect(page.getByTestId('lease-row')).toHaveCount(5);
  await take('leases', 560);
});

test('clients', async () => {
  await goTo('overview');
  const address = /127\.0\.0\.1:\d+/.exec(await page.getByTestId('nodes').innerText())?.[0];
  await goTo('clients');
  await page.getByTestId('clients-record').click();
  await expect(page.getByTestId('clients-say')).toContainText('Requests are being recorded');
  const examples = new Examples();
  try {
    for (const name of ['wrong-prefix', 'lost-lease', 'stale-swap'] as const)
      await examples.start(name, address);
    await page.getByTestId('requests-prefix').fill('/shop/stock/lamp');
    const failures = page.locator('[data-testid=request-row][data-failed=true]');
    await failures.nth(4).click();
    await expect(page.getByTestId('request-command-show')).toBeVisible();
    await take('clients', 680);
  } finally {
    examples.stop();
  }
  await page.getByTestId('clients-record').click();
});

test('overview', async () => {
  await goTo('overview');
  await expect(page.getByTestId('plot-walSyncMs')).toContainText(/ms, others/);
  await take('overview', 800);
});

test('a slow disk', async () => {
  await goTo('raft');
  await page.getByTestId('open-lab').click();
  await page.getByTestId('fault-kind').selectOption('slowDisk');
  await page.getByTestId('fault-node').selectOption('n2');
  await page.getByTestId('fault-inject').click();
  await goTo('overview');
  await expect(finding('slow-disk')).toBeVisible();
  await expect(page.getByTestId('plot-walSyncMs')).toContainText(/2\d\d ms, others/);
  await withoutToasts();
  await take('incident-slow-disk', 800);
  await page.getByTestId('title-heal').click();
  await healthy();
});

test('members', async () => {
  await page.getByTestId('member-add').click();
  await page.getByTestId('member-submit').click();
  const joined = page.getByTestId('node-n4');
  await expect(joined).toHaveAttribute('data-role', 'learner', { timeout: 90_000 });
  await healthy();
  await withoutToasts();
  await take('members', 560);
});

test('users and roles', async () => {
  await goTo('users');
  const dialog = page.getByTestId('users-dialog');
  const save = async () => {
    await page.getByTestId('users-do').click();
    await expect(dialog).toBeHidden();
  };
  for (const [name, key] of [
    ['seller', '/shop/orders/'],
    ['settings', '/shop/config/'],
  ] as const) {
    await page.getByTestId('role-new').click();
    await page.getByTestId('role-name').fill(name);
    await page.getByTestId('role-key').fill(key);
    await dialog.getByLabel('Access').selectOption('both');
    await save();
  }
  for (const [name, role] of [
    ['checkout', 'seller'],
    ['ops', 'settings'],
  ] as const) {
    await page.getByTestId('user-new').click();
    await page.getByTestId('user-name').fill(name);
    await page.getByTestId('user-password').fill('a-long-password');
    await page.getByTestId(`role-${role}`).check();
    await save();
  }
  await page.getByTestId('user-row').filter({ hasText: 'checkout' }).click();
  await page.getByTestId('who-key').fill('/shop/config/checkout');
  await withoutToasts();
  await take('users', 560);
});

test('logs and notes', async () => {
  await goTo('logs');
  await take('logs', 560);
  await goTo('notes');
  await page.getByTestId('note-watch-missed').click();
  await take('notes', 900);
});

test('raft and an isolated leader', async () => {
  await goTo('raft');
  const leader = page.locator('[data-testid="raft-members"] [role="row"][data-role="leader"]');
  const name = (await leader.getAttribute('data-testid'))?.replace('raft-', '') ?? '';
  // The fault lab is still open from the slow disk.
  await page.getByTestId('fault-kind').selectOption('isolate');
  await page.getByTestId('fault-node').selectOption(name);
  await page.getByTestId('fault-inject').click();
  await expect(page.getByTestId(`raft-${name}`)).not.toHaveAttribute('data-role', 'leader');
  await expect(leader).toHaveCount(1);
  await withoutToasts();
  await take('raft', 720);
  await goTo('overview');
  await expect(finding('member-isolated')).toContainText(name);
  await take('incident-isolated', 640);
});

// These come last, because their clusters would appear in the other screenshots.
test('storage', async () => {
  const etcd = await startMember('etcd', quotaFlags(QUOTA_BYTES));
  try {
    await fillLikeKubernetes(etcd.client, QUOTA_BYTES);
    const runAway = async () => {
      for (let i = 0; i < 1_000; i++) await etcd.client.put(RUNAWAY_KEY, 'x'.repeat(200_000));
    };
    await expect(runAway()).rejects.toThrow(/space exceeded/);
    await addRemote(page, etcd.address, 'staging', 'degraded');
    await expect(finding('quota')).toContainText('Database is full');
    await withoutToasts();
    await take('incident-quota', 600);
    await goTo('storage');
    await page.getByTestId('recovery-scan').click();
    await expect(page.getByTestId('recovery-culprits')).toBeVisible();
    await withoutToasts();
    await take('storage', STORAGE_HEIGHT);
  } finally {
    await etcd.dispose();
  }
});

test('Kubernetes and a snapshot', async () => {
  const member = await startMember('etcd');
  const etcd = new EtcdConnection([member.clientUrl]);
  try {
    await fillStore(etcd);
    const file = join(dataDir, 'last-night.db');
    expect(etcdctl([member.address], 'snapshot', 'save', file).code).toBe(0);
    await addRemote(page, member.address, 'production');
    await goTo('kubernetes');
    await expect(page.getByTestId('kubernetes-summary')).toContainText('objects');
    await withoutToasts();
    await take('kubernetes', 640);

    for (const kind of ['configmaps', 'deployments', 'secrets']) {
      const folder = `/registry/${kind}/shop`;
      await etcd.deleteRange({
        key: Buffer.from(`${folder}/`),
        rangeEnd: Buffer.from(`${folder}0`),
      });
    }
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('add-snapshot').click();
    await page.getByTestId('snapshot-path').fill(file);
    await page.keyboard.press('Enter');
    await page.getByTestId('snapshot-gone').click();
    await expect(page.getByTestId('diff-say')).toContainText('gone from production');
    await page.getByTestId('diff-row').first().click();
    await take('snapshot', 640);
  } finally {
    etcd.dispose();
    await member.dispose();
  }
});
