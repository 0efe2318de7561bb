// Takes the manual's screenshots. Each test has its own app, so `npm run pictures -- -g leases` retakes one picture.
import { EtcdConnection } from '#remote/connection.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import { KEYS, openCompany } from '../e2e/company.ts';
import { Examples } from '../e2e/examples.ts';
import { addRemote, expect, goTo, healthy, ownApp } from '../e2e/fixtures.ts';
import { quotaFlags } from '../e2e/runaway-key.ts';
import { startMember } from '../support/cluster.ts';
import { collectSamples, finding, inject, take, test } from './stage.ts';

const QUOTA_BYTES = 64 * 1024 * 1024;

test('new-cluster', ownApp, async ({ page }) => {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('local-name').fill('staging');
  await page.getByTestId('local-more').click();
  await page.getByTestId('local-compaction').getByRole('radio', { name: 'By time' }).click();
  await expect(page.getByTestId('local-engine')).not.toContainText('Searching');
  await take(page, 'new-cluster', 790);
});

test('connection', ownApp, async ({ page }) => {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('remote-connect').click();
  const hosts = ['etcd-1', 'etcd-2', 'etcd-3'].map((host) => `https://${host}.example.com:2379`);
  const command = `etcdctl --endpoints=${hosts.join(',')} --user=operations get /config --prefix`;
  await page.getByTestId('connect-paste').fill(command);
  await page.getByTestId('connect-name').fill('prod-eu-west-1');
  await page.getByTestId('connect-ca').fill('/etc/etcd/certs/ca.pem');
  await page.getByTestId('connect-password').fill('a-long-password');
  await take(page, 'connection', 920);
});

test('overview', ownApp, async ({ page }) => {
  await page.getByTestId('sample-start').click();
  await collectSamples(page, 90);
  await take(page, 'overview', 720);
});

test('keys and key-history', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('production logging');
  await page.getByTestId('keys-search').press('Enter');
  const row = (text: string) => page.getByTestId('key-row').filter({ hasText: text });
  await row(KEYS.yaml).click();
  await page.getByRole('tab', { name: 'History' }).click();
  await page.getByTestId('history-diff').waitFor();
  await take(page, 'key-history', 720);
  for (const service of ['checkout', 'inventory', 'recommendation-engine']) {
    const key = `/config/production/eu-west-1/${service}/logging.yaml`;
    await row(key).click();
    await expect(page.getByTestId('key-name')).toHaveText(key);
    await page.getByRole('tab', { name: 'Value' }).click();
    await page.getByTestId('key-edit').click();
    await expect(page.getByTestId('draft-input')).toBeFocused();
    await page.keyboard.press('Control+Home');
    await page.keyboard.press('Shift+End');
    await page.keyboard.insertText('level: trace');
  }
  await expect(page.getByTestId('changes-bar')).toContainText('3 unsaved changes');
  await take(page, 'keys', 720);
});

test('keys-zh', ownApp, async ({ page, company: _ }) => {
  expect(await page.evaluate(canDrawChinese), 'install a font such as Noto Sans CJK SC').toBe(true);
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('production logging');
  await page.getByTestId('keys-search').press('Enter');
  await page.getByTestId('key-row').filter({ hasText: KEYS.yaml }).click();
  await expect(page.getByTestId('key-name')).toHaveText(KEYS.yaml);
  await page.keyboard.press('Control+k');
  await page.keyboard.type('简体');
  await page.keyboard.press('Enter');
  await expect(page.locator('html')).toHaveAttribute('lang', 'zh-CN');
  await take(page, 'keys-zh', 720);
});

/** Without a Chinese font, the browser draws the same box for every character. */
function canDrawChinese(): boolean {
  const [first, second] = ['键', '值'].map((character) => {
    const canvas = document.createElement('canvas');
    canvas.getContext('2d')?.fillText(character, 10, 20);
    return canvas.toDataURL();
  });
  return first !== second;
}

test('watch', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'watch');
  for (const prefix of ['/locks/', '/']) {
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill(prefix);
    await page.getByTestId('watch-key').press('Enter');
  }
  await collectSamples(page, 20);
  await page.getByTestId('watch-event').filter({ hasText: 'heartbeat' }).last().click();
  await take(page, 'watch', 720);
});

test('history', ownApp, async ({ page, target: { client }, company: _ }) => {
  await collectSamples(page, 5);
  const services = ['checkout', 'inventory', 'user-profile'];
  for (const service of services) {
    const key = `/config/production/eu-west-1/${service}/logging.yaml`;
    const value = String((await client.get(key)).kvs[0]?.value);
    await client.put(key, value.replace('collector.internal', 'localhost'));
    await collectSamples(page, 1);
  }
  await goTo(page, 'history');
  const entries = page.getByTestId('history-entry').filter({ hasText: 'localhost' });
  await expect(entries).toHaveCount(services.length);
  for (const entry of await entries.all()) await entry.getByTestId('history-tick').check();
  await take(page, 'history', 720);
});

test('leases', ownApp, async ({ page, company }) => {
  await goTo(page, 'leases');
  await collectSamples(page, 45);
  const { key } = company.stopRenewing();
  const row = page
    .getByTestId('lease-row')
    .filter({ hasText: key.slice(key.lastIndexOf('/') + 1) });
  await row.click();
  await expect(row).toContainText('Stopped renewing', { timeout: 30_000 });
  await take(page, 'leases', 720);
});

test('clients', ownApp, async ({ page, target }) => {
  await page.getByTestId('sample-start').click();
  await goTo(page, 'clients');
  await page.getByTestId('clients-record').click();
  await expect(page.getByTestId('clients-say')).toContainText('Requests are being recorded');
  const examples = new Examples();
  try {
    for (const name of ['wrong-prefix', 'lost-lease', 'stale-swap'] as const)
      await examples.start(name, target.nodes[0]);
    await page.getByTestId('requests-prefix').fill('/shop/stock/lamp');
    const failures = page.locator('[data-testid=request-row][data-failed=true]');
    await failures.nth(4).click();
    await expect(page.getByTestId('request-command-show')).toBeVisible();
    await take(page, 'clients', 680);
  } finally {
    examples.stop();
  }
});

test('incident-slow-disk', ownApp, async ({ page, company: _ }) => {
  await collectSamples(page, 20);
  await goTo(page, 'raft');
  await inject(page, 'slowDisk', 'n2');
  await goTo(page, 'overview');
  await expect(finding(page, 'slow-disk')).toBeVisible({ timeout: 60_000 });
  await collectSamples(page, 10);
  await take(page, 'incident-slow-disk', 800);
});

test('members', ownApp, async ({ page, company: _ }) => {
  await collectSamples(page, 20);
  await page.getByTestId('member-add').click();
  await page.getByTestId('member-submit').click();
  const joined = page.getByTestId('node-n4');
  await expect(joined).toHaveAttribute('data-role', 'learner', { timeout: 90_000 });
  await healthy(page);
  await take(page, 'members', 600);
});

test('users', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'users');
  const dialog = page.getByTestId('users-dialog');
  const save = async () => {
    await page.getByTestId('users-do').click();
    await expect(dialog).toBeHidden();
  };
  for (const [name, key] of [
    ['orders', '/orders/eu-west-1/'],
    ['settings', '/config/production/'],
  ] as const) {
    await page.getByTestId('role-new').click();
    await page.getByTestId('role-name').fill(name);
    await page.getByTestId('role-key').fill(key);
    await dialog.getByLabel('Access').selectOption('both');
    await save();
  }
  for (const [name, role] of [
    ['checkout', 'orders'],
    ['operations', 'settings'],
  ] as const) {
    await page.getByTestId('user-new').click();
    await page.getByTestId('user-name').fill(name);
    await page.getByTestId('user-password').fill('a-long-password');
    await page.getByTestId('user-password-again').fill('a-long-password');
    await page.getByTestId(`role-${role}`).check();
    await save();
  }
  await page.getByTestId('user-row').filter({ hasText: 'checkout' }).click();
  await page.getByTestId('who-key').fill(KEYS.json);
  await take(page, 'users', 560);
});

test('logs', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'logs');
  await take(page, 'logs', 560);
});

test('comparison', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'store-comparison');
  await page.getByTestId('note-watch-missed').click();
  await take(page, 'comparison', 900);
});

test('raft', ownApp, async ({ page, target: { client } }) => {
  for (let rate = 1; rate <= 8; rate++) await client.put('/config/rate', String(rate));
  await goTo(page, 'raft');
  await collectSamples(page, 10);
  await page.getByTestId('open-lab').click();
  await page.getByRole('tab', { name: 'Scenarios' }).click();
  await page.getByTestId('scenario-minority-partition').getByRole('button').click();
  for (const step of [0, 1]) {
    await page.getByTestId('scenario-step').nth(step).getByTestId('scenario-next').click();
  }
  await expect(page.getByTestId('raft-sentence')).toContainText('will be replaced');
  await collectSamples(page, 3);
  await take(page, 'raft', 720);
});

test('incident-isolated', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'raft');
  await collectSamples(page, 20);
  const leader = page.locator('[data-testid="raft-members"] [role="row"][data-role="leader"]');
  const name = (await leader.getAttribute('data-testid'))?.replace('raft-', '') ?? '';
  await inject(page, 'isolate', name);
  await expect(page.getByTestId(`raft-${name}`)).not.toHaveAttribute('data-role', 'leader');
  await expect(leader).toHaveCount(1);
  await goTo(page, 'overview');
  await expect(finding(page, 'member-isolated')).toContainText(name);
  await take(page, 'incident-isolated', 720);
});

test('storage and incident-quota', ownApp, async ({ page }) => {
  const etcd = await startMember('etcd', quotaFlags(QUOTA_BYTES));
  const company = await openCompany([etcd.address]);
  try {
    await addRemote(page, etcd.address, 'prod-eu-west-1');
    await goTo(page, 'storage');
    await collectSamples(page, 60);
    // Faulty jobs rewrite their results in a loop.
    const results = [
      ...Array<string>(5).fill(KEYS.large),
      ...Array<string>(2).fill('/orders/eu-west-1/indexes/open-orders-by-warehouse.json'),
      '/routing/snapshots/eu-west-1/compiled-route-table.json',
      '/tenants/usage/current-billing-period/totals-by-plan.json',
    ];
    const report = (await etcd.client.get(KEYS.large)).kvs[0]?.value.toString() ?? '';
    const fillTo = async (share: number, pauseMs: number) => {
      for (let i = 0; (await etcd.client.status()).dbSize < share * QUOTA_BYTES; i++) {
        await etcd.client.put(results[i % results.length] ?? KEYS.large, report);
        await page.waitForTimeout(pauseMs);
      }
    };
    await fillTo(0.89, 60);
    // The view's own scan may predate the growth, and the next one is due only after a pause.
    await page.getByTestId('space-start').click();
    const note = page.getByTestId('space-note');
    await expect(page.getByTestId('storage-space')).toHaveAttribute('data-state', 'done');
    await expect(note).toHaveText('Scanned just now');
    await take(page, 'storage', 954);
    await expect(note).toContainText('Scanned');

    await expect(fillTo(2, 0)).rejects.toThrow(/space exceeded/);
    await goTo(page, 'overview');
    await expect(finding(page, 'quota')).toContainText('Database is full');
    await take(page, 'incident-quota', 760);
  } finally {
    await company.close();
    await etcd.dispose();
  }
});

// A Kubernetes store has keys of its own.
test('kubernetes', ownApp, async ({ page }) => {
  const member = await startMember('etcd');
  const etcd = new EtcdConnection([member.clientUrl]);
  try {
    await fillStore(etcd);
    await addRemote(page, member.address, 'production');
    await goTo(page, 'kubernetes');
    await expect(page.getByTestId('kubernetes-summary')).toContainText('objects');
    await take(page, 'kubernetes', 640);
  } finally {
    etcd.dispose();
    await member.dispose();
  }
});
