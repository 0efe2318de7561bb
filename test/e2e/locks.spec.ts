import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdctl, removeDir, tempDir } from '../support/tools.ts';
import { expectAccessible } from './a11y.ts';
import { expect, goTo, onEachKind, screenshots, test } from './fixtures.ts';

/** Longer than the test may run, so that no lock is lost before the test revokes its lease. */
const TTL = '--ttl=600';

onEachKind('locks and elections on', () => {
  const running: ChildProcess[] = [];
  test.skip(!has('etcdctl'), 'etcdctl is not on PATH');
  test.afterEach(() => {
    for (const child of running.splice(0)) child.kill('SIGKILL');
  });

  test('show the holder, the queue and the handover', async ({ page, target, etcd3 }) => {
    const keysOf = (name: string) =>
      etcd3.getAll().prefix(`${name}/`).sort('Create', 'Ascend').keys();
    /** Starts etcdctl, and returns its process and lease once it has joined the queue. */
    const contend = async (command: string, name: string, ...rest: string[]) => {
      const before = (await keysOf(name)).length;
      const child = spawn('etcdctl', [`--endpoints=${target.nodes}`, command, name, ...rest]);
      running.push(child);
      await expect.poll(() => keysOf(name)).toHaveLength(before + 1);
      return { child, lease: (await keysOf(name)).at(-1)?.split('/').at(-1) ?? '' };
    };
    const first = await contend('lock', '/locks/report', TTL);
    const second = await contend('lock', '/locks/report', TTL);
    const third = await contend('lock', '/locks/report', TTL);
    await contend('elect', '/leader/scheduler', 'scheduler-b');
    await contend('elect', '/leader/scheduler', 'scheduler-a');
    await etcd3
      .put('/workers/worker-5')
      .value('up')
      .lease(BigInt(`0x${second.lease}`).toString());

    await goTo(page, 'leases');
    const leaseRow = (id: string) => page.locator(`[data-testid=lease-row][data-id="${id}"]`);
    await expect(leaseRow(first.lease)).toContainText('holder');
    await expect(leaseRow(third.lease)).toContainText('waiting');
    await expect(leaseRow(third.lease).getByTitle('number 2 in the queue')).toBeVisible();
    await page.getByRole('radio', { name: 'Locks and elections' }).click();
    const [holder, queue] = [page.getByTestId('lock-holder'), page.getByTestId('lock-contender')];
    const outcome = page.getByTestId('lock-outcome');
    await expect(page.getByTestId('leases-say')).toHaveText('2 held, 3 waiting.');
    await expect(holder).toContainText('scheduler-b is the leader');
    await expect(outcome).toContainText('scheduler-a becomes the leader');

    await page.getByTestId('lock-row').filter({ hasText: '/locks/report' }).click();
    // Only Raftdeck's own nodes report their clients.
    const nameOf = ({ child, lease }: typeof first) =>
      target.etcd ? `lease ${lease.padStart(16, '0')}` : `etcdctl (${child.pid})`;
    await expect(queue).toContainText([nameOf(first), 'worker-5', nameOf(third)]);
    await expect(outcome).toContainText('worker-5 gets the lock');
    await screenshots(page, 'locks');

    // A killed holder keeps the lock for as long as its lease exists.
    first.child.kill('SIGKILL');
    await once(first.child, 'exit');
    await expect(queue).toHaveCount(3);
    await etcd3.leaseClient.leaseRevoke({ ID: BigInt(`0x${first.lease}`).toString() });
    await expect(holder).toHaveText(/^Held by .*worker-5$/);
    await page.getByTestId('lock-release').click();
    await expect(page.getByTestId('dialog-cluster')).toHaveText(target.etcd ? 'far' : 'dev');
    await expectAccessible(page, 'revoke-dialog');
    await page.getByTestId('revoke-submit').click();
    await expect(holder).toHaveText(`Held by ${nameOf(third)}`);
    await expect(outcome).toContainText('the lock is free');
  });
});

test(
  'a snapshot shows its locks frozen, and offers no changes',
  inFull,
  async ({ page, target, etcd3 }) => {
    test.skip(!has('etcdctl'), 'etcdctl is not on PATH');
    const name = '/controllers/production-europe-west/kube-system/leader-election/scheduler';
    for (const candidate of ['scheduler-7f9c6d5b8-zx2lp', 'scheduler-7f9c6d5b8-4kq7w']) {
      const lease = await etcd3.lease(600, { autoKeepAlive: false }).grant();
      await etcd3
        .put(`${name}/${BigInt(lease).toString(16)}`)
        .value(candidate)
        .lease(lease);
    }
    const dir = tempDir();
    const path = join(dir, 'locks.db');
    etcdctl(target.nodes.slice(0, 1), 'snapshot', 'save', path);
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('add-snapshot').click();
    await page.getByTestId('snapshot-path').fill(path);
    await page.getByTestId('snapshot-submit').click();
    await expect(page.getByTestId('cluster-health')).toHaveText('Frozen');

    await goTo(page, 'leases');
    await expect(page.getByTestId('lease-row')).toContainText(['Frozen', 'Frozen']);
    await page.getByTestId('lease-row').filter({ hasText: 'waiting' }).click();
    await expect(page.getByTestId('lease-renewal')).toHaveText(
      'Leases do not expire in a snapshot.',
    );
    const changes = page.getByRole('button', {
      name: /^(Grant|Revoke|Release|Renew|Keep alive|Add a key)/,
    });
    await expect(changes).toHaveCount(0);
    await screenshots(page, 'leases-frozen');
    await page.getByTestId('lease-lock').click();
    await expect(page.getByTestId('lock-holder')).toContainText('zx2lp is the leader');
    await expect(page.getByTestId('lock-outcome')).toContainText('4kq7w becomes the leader');
    await expect(changes).toHaveCount(0);
    await screenshots(page, 'locks-frozen');
    await goTo(page, 'overview');
    await page.getByTestId('snapshot-close').click();
    removeDir(dir);
  },
);
