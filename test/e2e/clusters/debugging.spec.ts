import { spawn } from 'node:child_process';
import { chromium } from '@playwright/test';
import { startCluster } from '#hosts/testing/index.ts';
import { inFull } from '../../support/full.ts';
import { has, programPath } from '../../support/programs/find.ts';
import { expect, goTo, ownApp, screenshots, test, withNode } from '../fixtures.ts';
import { CHROMIUM_ARGS } from '../hosts.ts';

/** Holds a lock. It has accepted a connection, as every server has, so its exit proves nothing to the pause. */
const SERVER = `
  process.title = 'vault';
  const server = net.createServer(async () => {
    const client = new (require('etcd3').Etcd3)({ hosts: process.argv[1] });
    const lease = client.lease(15);
    const id = BigInt(await lease.grant()).toString(16);
    await lease.put('/vault/core/lock/' + id).value('');
    await client.watch().key('/vault/core/lock/' + id).create();
  });
  server.listen(0, '127.0.0.1', () => net.connect(server.address().port, '127.0.0.1'));`;

test(
  'Release names the holder that has exited during a pause',
  inFull,
  async ({ page, target }) => {
    test.skip(process.platform !== 'linux');
    await goTo(page, 'leases');
    await page.getByTestId('leases-pause').click();
    await expect(page.getByTestId('lease-expiry')).toBeVisible();
    const server = spawn(process.execPath, ['-e', SERVER, `http://${target.nodes[0]}`]);
    try {
      await page.getByRole('radio', { name: 'Locks and elections' }).click();
      await page.getByTestId('lock-row').click();
      const holder = page.getByTestId('lock-detail').getByTestId('paused-holder');
      await expect(holder).toHaveText(`Held by vault, pid ${server.pid}.`);
      server.kill('SIGKILL');
      await expect(holder).toContainText(`vault, pid ${server.pid}, which has exited`);
      await screenshots(page, 'paused-holder');
      await page.getByTestId('lock-release').click();
      await expect(page.getByTestId('revoke-dialog')).toContainText('which has exited');
      await screenshots(page, 'paused-holder-release');
      await page.getByTestId('revoke-submit').click();
      await expect(page.getByTestId('lock-row')).toHaveCount(0);
    } finally {
      server.kill('SIGKILL');
      await page.getByTestId('lease-expiry').click();
    }
  },
);

test('Resume names the client of a killed node', { tag: [inFull.tag, ownApp.tag] }, async ({
  page,
  target,
  etcd3,
}) => {
  test.skip(!has('etcdctl'));
  const { ID } = await etcd3.leaseClient.leaseGrant({ TTL: 600 });
  await goTo(page, 'leases');
  await page.getByTestId('leases-pause').click();
  await expect(page.getByTestId('lease-expiry')).toBeVisible();
  const args = [
    '--endpoints',
    `${target.nodes[0]}`,
    'lease',
    'keep-alive',
    BigInt(ID).toString(16),
  ];
  const client = spawn(programPath('etcdctl'), args);
  try {
    await page.getByTestId('lease-row').click();
    await page.keyboard.press('Delete');
    await expect(page.getByTestId('revoke-dialog')).toContainText(`etcdctl, pid ${client.pid}`);
    await page.keyboard.press('Escape');
    await goTo(page, 'overview');
    await withNode(page, 'n1', 'kill');
    await expect(page.getByTestId('nodes')).toContainText(/stopped|killed/i);
    await page.getByTestId('lease-expiry').click();
    await expect(
      page.getByText(`could not notify etcdctl (pid ${client.pid})`).first(),
    ).toBeVisible();
    await screenshots(page, 'untold-client');
  } finally {
    client.kill('SIGKILL');
  }
});

test('a web page cannot read a node after DNS rebinding', inFull, async () => {
  test.skip(!has('chromium'));
  await using cluster = await startCluster({ flags: ['--enable-v2'] });
  const { port } = new URL(cluster.endpoints[0] ?? '');
  await fetch(`http://127.0.0.1:${port}/v2/keys/secret?value=planted-value`, { method: 'PUT' });
  const args = [
    ...CHROMIUM_ARGS,
    '--no-proxy-server',
    '--host-resolver-rules=MAP rebind.test 127.0.0.1',
  ];
  await using browser = await chromium.launch({ executablePath: programPath('chromium'), args });
  const page = await browser.newPage();
  /** Even an error page has the origin that a rebound page would have. */
  const statusesAt = async (host: string) => {
    await page.goto(`http://${host}:${port}/version`);
    return page.evaluate(() => {
      const headers = {
        'user-agent': 'Deno/2.8.0',
        'accept-encoding': 'gzip,br',
        'accept-language': '*',
        'sec-fetch-mode': 'cors',
      };
      const requests = ['/v2/keys/?recursive=true', '/metrics'].flatMap((path) => [
        fetch(path),
        fetch(path, { headers, referrerPolicy: 'no-referrer' }),
      ]);
      const body = JSON.stringify({ key: btoa('secret') });
      requests.push(fetch('/v3/kv/range', { method: 'POST', body, headers }));
      return Promise.all(requests.map(async (response) => (await response).status));
    });
  };
  expect(await statusesAt('rebind.test')).toEqual([421, 421, 421, 421, 403]);
  expect(await statusesAt('127.0.0.1')).toEqual([200, 200, 200, 200, 200]);
});
