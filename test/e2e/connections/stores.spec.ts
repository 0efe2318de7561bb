import zk from 'node-zookeeper-client';
import { hasConsul, TestConsul } from '../../support/consul.ts';
import { inFull } from '../../support/full.ts';
import { hasZooKeeper, TestZooKeeper } from '../../support/zookeeper.ts';
import { expectAccessible } from '../a11y.ts';
import { addRemote, expect, healthy, screenshots, test } from '../fixtures.ts';

const LONG = '/shop/payments-production-eu-west/checkout-gateway-canary-with-a-very-long-name';

test('browses ZooKeeper, and copies it to etcd', inFull, async ({ page, target }) => {
  test.skip(!hasZooKeeper, 'ZooKeeper is not installed');
  const server = await TestZooKeeper.start();
  try {
    await server.put({ '/shop/db': '{"port":5432}', '/shop/job-0000000007': '', [LONG]: 'on' });
    const owner = await server.client();
    owner.addAuthInfo('digest', Buffer.from('ann:word'));
    await new Promise((done) => owner.create('/shop/leader', zk.CreateMode.EPHEMERAL, done));
    await new Promise((done) =>
      owner.create('/shop/secret', [new zk.ACL(zk.Permission.ALL, new zk.Id('auth', ''))], done),
    );
    await addRemote(page, server.url, 'legacy');
    await page.getByTestId('folder-count').click();
    await expect(page.getByTestId('keys-view')).toContainText('secret');
    await expect(page.locator('[data-testid^=nav-]')).toHaveText([/Keys/, /ZooKeeper, Consul/]);
    await screenshots(page, 'zookeeper-tree');
    await page.getByTestId('keys-search').fill('leader');
    await page.getByTestId('key-row').click();
    await expect(page.getByTestId('keys-unreadable')).toContainText('/shop/secret');
    await expect(page.getByTestId('key-metadata')).toContainText(/Ephemeral owner\s*0x/);
    await expect(page.locator('body')).not.toContainText(/revision|lease|etcdctl|history/i);
    await screenshots(page, 'zookeeper-key');

    await page.getByTestId('keys-search').fill('/shop/');
    await expect(page.getByTestId('keys-say')).toHaveText('Folders are read when you open them');
    await page.getByTestId('keys-copy-to').click();
    await expect(page.getByTestId('apply-run')).toHaveText('Copy 4 keys');
    await expect(page.getByText('Create 4 missing keys')).toBeVisible();
    await page.getByTestId('obstacle-ephemeral').getByText('1 ephemeral node').click();
    await expect(page.getByTestId('obstacle-ephemeral')).toContainText('/shop/leader');
    await expectAccessible(page, 'apply-dialog');
    await screenshots(page, 'zookeeper-copy');
    await page.getByTestId('apply-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('4 keys copied');
    expect(Object.fromEntries(await target.client.local('/shop/db'))).toEqual({
      '/shop/db': '{"port":5432}',
    });
    await page.getByTestId('apply-close').click();
    await expect(page.getByTestId('compare-say')).toHaveText('1 key differs, 4 equal');
    await page.getByTestId('compare-row').click();
    await screenshots(page, 'zookeeper-compare');
    await page.getByRole('button', { name: /^Apply all/ }).click();
    await expect(page.getByTestId('obstacle-unreadable')).toContainText('1 unreadable subtree');
    await screenshots(page, 'zookeeper-apply');
  } finally {
    await server.dispose();
  }
});

test('reads only the expanded levels of a ZooKeeper tree', inFull, async ({ page }) => {
  test.skip(!hasZooKeeper, 'ZooKeeper is not installed');
  const server = await TestZooKeeper.start();
  try {
    const deep = Array.from({ length: 3_000 }, (_, i) => [`/wide/deep/${i}`, '']);
    await server.put(Object.fromEntries([...deep, ['/other/wide/x', '']]));
    const received = async () =>
      Number(/Received: (\d+)/.exec((await server.servers[0]?.status()) ?? '')?.[1]);
    const before = await received();
    await addRemote(page, server.url, 'wide');
    const counts = page.getByTestId('folder-count');
    await expect(counts).toHaveText(['1', '1']);
    await page.getByTestId('keys-search').pressSequentially('/wide/');
    await expect(counts).toHaveText(['3,000']);
    await screenshots(page, 'zookeeper-level');
    expect((await received()) - before).toBeLessThan(1_000);

    await page.getByTestId('find-run').click();
    await expect(page.getByTestId('keys-say')).toHaveText(
      '3,001 keys start with /wide/, and 1 other key matches.',
    );
    await page.getByTestId('keys-search').fill('');
    await expect(counts).toHaveText(['1', '1']);
    await page.getByRole('radio', { name: 'List' }).click();
    await expect(page.getByTestId('keys-say')).toHaveText('3,005 keys.');
  } finally {
    await server.dispose();
  }
});

test('connects to Consul with a token, and shows its metadata', inFull, async ({ page }) => {
  test.skip(!hasConsul, 'Consul is not installed');
  const server = await TestConsul.start({ acl: true });
  try {
    await server.first.write('kv/mode?flags=7', 'fast');
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('remote-address').fill(server.url);
    await page.getByTestId('remote-connect').click();
    await expect(page.getByTestId('try-result')).toHaveAttribute('data-problem', 'authRequired');
    await screenshots(page, 'consul-connect');
    await page.getByTestId('connect-password').fill(server.token);
    await page.getByTestId('connect-save').click();
    await healthy(page);
    await page.getByTestId('keys-view').getByText('mode', { exact: true }).click();
    await expect(page.getByTestId('key-metadata')).toContainText(/Flags\s*7/);
    await screenshots(page, 'consul-key');
  } finally {
    await server.dispose();
  }
});
