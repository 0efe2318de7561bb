// Takes the screenshots of dialogs, files and other stores. pictures.ts has those of the views.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import zk from 'node-zookeeper-client';
import { field } from '#services/kubernetes-codec/testing/protobuf.ts';
import { KEYS, openCompany } from '../e2e/company.ts';
import { addRemote, expect, goTo, ownApp } from '../e2e/fixtures.ts';
import { changeAllListed } from '../e2e/keys/editing.ts';
import { appEnv, etcdctl, ROOT, TestCluster } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { TestPostgres } from '../support/postgres.ts';
import { TestZooKeeper } from '../support/zookeeper.ts';
import { collectSamples, take, test } from './stage.ts';

const ORDER_SCHEMA = `syntax = "proto3"; package shop.v1;
  enum State { NEW = 0; PAID = 1; SHIPPED = 2; }
  message Item { string sku = 1; uint32 quantity = 2; uint32 price_cents = 3; }
  message Order { uint64 id = 1; string customer = 2; State state = 3; repeated Item items = 4; string warehouse = 5; }`;

const CHECKOUT_SETTINGS = `max-concurrent-requests: 2048
retry:
  max-attempts: 5
  initial-backoff-ms: 100
payment-providers:
  primary: card-gateway-eu
  fallback: bank-transfer
`;

/** Runs the command without a display, and returns its stderr whatever its exit code. */
function raftdeck(args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { env: { ...appEnv(), DISPLAY: '', WAYLAND_DISPLAY: '', ...env } };
  return new Promise((resolve) => {
    const line = [join(ROOT, 'bin/raftdeck'), ...args];
    execFile(process.execPath, line, options, (_error, _stdout, stderr) => resolve(stderr));
  });
}

test('first-start', ownApp, async ({ page }) => {
  await expect(page.getByTestId('sample-start')).toBeVisible();
  await collectSamples(page, 15);
  await take(page, 'first-start', 680);
});

test('compare, import, backups and palette', ownApp, async ({ page, dataDir, company: _ }) => {
  await goTo(page, 'compare');
  await page.getByTestId('compare-left-prefix').fill('/config/staging/us-east-1/');
  await page.getByTestId('compare-right-prefix').fill('/config/production/us-east-1/');
  await page.getByTestId('compare-run').click();
  await page.getByTestId('compare-row').filter({ hasText: 'logging.yaml' }).first().click();
  await page.getByTestId('compare-values').waitFor();
  await take(page, 'compare', 760);

  const file = join(dataDir, 'checkout.yaml');
  writeFileSync(file, CHECKOUT_SETTINGS);
  await goTo(page, 'keys');
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-import').click();
  await page.getByTestId('import-file').setInputFiles(file);
  await page.getByTestId('import-prefix').fill('/config/production/eu-west-1/checkout/');
  await page.getByTestId('import-prefix').press('Enter');
  await expect(page.getByTestId('import-conflicts')).toBeVisible();
  await expect(page.getByTestId('import-form')).toHaveAttribute('data-phase', 'checked');
  await take(page, 'import', 760);
  await page.keyboard.press('Escape');

  await goTo(page, 'storage');
  await expect(page.getByTestId('space-treemap')).toBeVisible();
  await page.getByTestId('backup-open-schedule').click();
  await page.getByTestId('backup-folder').fill('/var/backups/etcd');
  await expect(page.getByTestId('backup-schedule')).toContainText('/var/backups/etcd');
  await take(page, 'backups', 680);
  await page.keyboard.press('Escape');

  await goTo(page, 'keys');
  await page.getByTestId('open-palette').click();
  await page.getByTestId('palette-input').fill('lock');
  await expect(page.getByTestId('palette')).toContainText('nightly-reconciliation');
  await take(page, 'palette', 600);
});

test('review', ownApp, async ({ page, target: { client }, company: _ }) => {
  const stored = String((await client.get(KEYS.yaml)).kvs[0]?.value);
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill(KEYS.yaml);
  await page.getByTestId('key-row').filter({ hasText: KEYS.yaml }).click();
  await page.getByTestId('key-edit').click();
  await expect(page.getByTestId('draft-input')).toBeFocused();
  await page.keyboard.press('Control+A');
  await page.keyboard.insertText(stored.replace('compress: true', 'compress: false'));
  await page.getByTestId('changes-review').click();
  await expect(page.getByTestId('change-diff')).toContainText('false');
  const output = '  - type: file\n    path: /var/log/app.log\n';
  const theirs = stored.replace('initial: 100', 'initial: 20').replace('outputs:\n', `$&${output}`);
  await client.put(KEYS.yaml, theirs);
  await expect(page.getByTestId('their-field')).toHaveCount(2);
  await take(page, 'review', 720);
});

test('snapshot', ownApp, async ({ page, dataDir, target, company: _ }) => {
  const file = join(dataDir, 'last-night.db');
  const endpoints = target.nodes.slice(0, 1);
  expect(etcdctl(endpoints, 'snapshot', 'save', file).code).toBe(0);
  const folder = '/config/production/eu-west-1/checkout/';
  expect(etcdctl(endpoints, 'del', '--prefix', folder).code).toBe(0);
  await goTo(page, 'storage');
  await page.getByTestId('restore-open').click();
  await page.getByTestId('menu-restore-keys').click();
  await page.getByTestId('snapshot-path').fill(file);
  await page.keyboard.press('Enter');
  await page.getByTestId('snapshot-gone').click();
  await expect(page.getByTestId('compare-say')).toContainText('gone from dev');
  await page.getByTestId('compare-row').filter({ hasText: 'logging.yaml' }).click();
  await take(page, 'snapshot', 720);
});

test('values', ownApp, async ({ page, etcd3 }) => {
  const item = (sku: string, quantity: number, cents: number) =>
    field(4, field(1, sku), field(2, quantity), field(3, cents));
  for (let i = 0; i < 14; i++) {
    const order = [
      field(1, 7_204_100 + i),
      field(2, `customer-${48_210 + 37 * i}`),
      field(3, 1 + (i % 2)),
      item('desk-lamp-brass', 1 + (i % 3), 7_900),
      item('led-bulb-e27-warm', 4, 650),
      field(5, 'eu-west-1-dublin'),
    ];
    await etcd3.put(`/orders/eu-west-1/order-${7_204_100 + i}`).value(Buffer.concat(order));
  }
  await goTo(page, 'keys');
  await page.getByTestId('key-row').nth(3).click();
  await page.getByTestId('value-schemas').click();
  const schema = { name: 'order.proto', mimeType: 'text/plain', buffer: Buffer.from(ORDER_SCHEMA) };
  await page.getByTestId('schema-chooser').setInputFiles(schema);
  await page.getByTestId('schema-type').selectOption('shop.v1.Order');
  await page.getByTestId('schemas-save').click();
  await expect(page.getByTestId('key-value')).toContainText('"priceCents": 7900');
  await take(page, 'values', 680);
});

test('command', ownApp, async ({ page, company: _ }) => {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/config/staging/eu-west-1/inventory/');
  await expect(page.getByTestId('key-row').first()).toContainText('/inventory/');
  await changeAllListed(page, 'delete');
  await page.getByTestId('bulk-does').waitFor();
  await page.getByTestId('bulk-code-show').click();
  await expect(page.getByTestId('bulk-code-popover')).toContainText('--prefix');
  await take(page, 'command', 680);
});

test('upgrade', ownApp, async ({ page }) => {
  const etcd = builtEtcd('3.5.4');
  test.skip(etcd === undefined, 'etcd 3.5.4 is not built');
  const cluster = await TestCluster.start({
    engine: 'etcd',
    command: [etcd as string, '--enable-v2'],
  });
  try {
    await addRemote(page, cluster.at(0).address, 'prod-eu-west-1', 'degraded');
    await goTo(page, 'overview');
    await page.getByTestId('overview-more').click();
    await page.getByRole('menuitem', { name: 'Check an upgrade' }).click();
    await page.getByTestId('upgrade-flags').waitFor();
    await take(page, 'upgrade', 820);
  } finally {
    await cluster.dispose();
  }
});

test('failed-test', ownApp, async ({ page, dataDir }) => {
  const script = join(ROOT, 'test/e2e/failing-deposit.mjs');
  const run = ['run', '--keep-on-failure', process.execPath, script];
  const [, folder = ''] = /is kept in (.*)/.exec(await raftdeck(run, { TMPDIR: dataDir })) ?? [];
  await raftdeck(['open', folder, '--data-dir', dataDir]);
  await page.getByTestId('snapshot-requests').click();
  await page.getByTestId('request-row').filter({ hasText: 'response lost' }).click();
  await expect(page.getByTestId('request-reason')).toBeVisible();
  await take(page, 'failed-test', 720);
});

test('zookeeper-copy', ownApp, async ({ page }) => {
  const server = await TestZooKeeper.start();
  try {
    const nodes: Record<string, string> = { '/shop/jobs/invoice-0000000412': '{"order":7204100}' };
    for (const service of ['checkout', 'inventory', 'payments-gateway', 'shipping-quotes']) {
      nodes[`/shop/config/${service}/timeouts.json`] = '{"connectMs":250,"requestMs":2000}';
      nodes[`/shop/config/${service}/log-level`] = 'info';
    }
    await server.put(nodes);
    const owner = await server.client();
    await new Promise((done) => owner.create('/shop/leader', zk.CreateMode.EPHEMERAL, done));
    await addRemote(page, server.url, 'zookeeper-eu');
    await page.getByTestId('keys-search').fill('/shop/');
    await expect(page.getByTestId('keys-view')).toContainText('leader');
    await page.getByTestId('keys-copy-to').click();
    await expect(page.getByTestId('obstacle-sequential')).toBeVisible();
    await expect(page.getByTestId('apply-run')).toBeEnabled();
    await take(page, 'zookeeper-copy', 820);
  } finally {
    await server.dispose();
  }
});

test('database', ownApp, async ({ page }) => {
  const postgres = await TestPostgres.start();
  const nodes = await TestCluster.start({ engine: 'database', count: 3, postgres });
  const company = await openCompany(nodes.endpoints, { writeEveryMs: 50 });
  try {
    await addRemote(page, nodes.endpoints.join(','), 'prod-eu-west-1');
    await goTo(page, 'database');
    await collectSamples(page, 40);
    await expect(page.getByTestId('database-sentence')).toContainText('commits per second');
    await take(page, 'database', 760);
  } finally {
    await company.close();
    await nodes.dispose();
    await postgres.dispose();
  }
});
