import { type ChildProcess, spawn } from 'node:child_process';
import { onPath } from '../support/tools.ts';
import { expectAccessible } from './a11y.ts';
import { expect, goTo, onEachKind, screenshots, test } from './fixtures.ts';

onEachKind('locks and elections on', () => {
  const running: ChildProcess[] = [];
  test.skip(!onPath('etcdctl'), 'etcdctl is not on PATH');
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
    const first = await contend('lock', '/locks/report', '--ttl=3');
    const second = await contend('lock', '/locks/report');
    const third = await contend('lock', '/locks/report');
    await contend('elect', '/leader/scheduler', 'scheduler-b');
    await contend('elect', '/leader/scheduler', 'scheduler-a');
    await etcd3
      .put('/workers/worker-5')
      .value('up')
      .lease(BigInt(`0x${second.lease}`).toString());

    await goTo(page, 'leases');
    const leaseRow = (id: string) => page.locator(`[data-testid=lease-row][data-id="${id}"]`);
    await expect(leaseRow(first.lease)).toContainText('holder');
    await expect(leaseRow(third.lease)).toContainText('waiter 2');
    await page.getByRole('radio', { name: 'Locks and elections' }).click();
    const [holder, queue] = [page.getByTestId('lock-holder'), page.getByTestId('lock-contender')];
    const outcome = page.getByTestId('lock-outcome');
    await expect(page.getByTestId('leases-say')).toHaveText('2 held, 3 waiting.');
    await expect(holder).toHaveText('scheduler-b is the leader');
    await expect(outcome).toContainText('scheduler-a becomes the leader');

    await page.getByTestId('lock-row').filter({ hasText: '/locks/report' }).click();
    await expect(queue).toContainText([first.lease, 'worker-5', third.lease]);
    await expect(outcome).toContainText('worker-5 gets the lock');
    await screenshots(page, 'locks');

    // A killed holder keeps the lock until its lease expires.
    first.child.kill('SIGKILL');
    await expect(holder).toHaveText('Held by worker-5', { timeout: 15_000 });
    await page.getByTestId('lock-release').click();
    await expect(page.getByTestId('dialog-cluster')).toHaveText(target.etcd ? 'far' : 'dev');
    await expectAccessible(page, 'revoke-dialog');
    await page.getByTestId('revoke-submit').click();
    await expect(holder).toHaveText(`Held by lease ${third.lease}`);
    await expect(outcome).toContainText('the lock is free');
  });
});
