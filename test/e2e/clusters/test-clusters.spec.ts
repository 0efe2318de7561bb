import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, healthy, screenshots, test } from '../fixtures.ts';

test(
  'Leases pauses lease expiry, and the title bar resumes it',
  inFull,
  async ({ page, etcd3 }) => {
    const toggle = page.getByTestId('lease-expiry');
    await goTo(page, 'leases');
    await expect(toggle).toBeHidden();
    await screenshots(page, 'lease-expiry-running');
    await page.getByRole('button', { name: 'Pause lease expiry' }).click();
    await expect(toggle).toContainText('paused');
    await screenshots(page, 'lease-expiry-paused');
    const { ID } = await etcd3.leaseClient.leaseGrant({ TTL: 600 });
    const left = async () => Number((await etcd3.leaseClient.leaseTimeToLive({ ID })).TTL);
    // Without the pause, the TTL would be at most 597 by now.
    await page.waitForTimeout(2_100);
    expect(await left()).toBeGreaterThan(597);

    await toggle.click();
    await expect(toggle).toBeHidden();
    await expect.poll(left).toBeLessThan(599);
    await etcd3.leaseClient.leaseRevoke({ ID });
  },
);

test(
  'a test cluster is listed with its clients until its owner is killed',
  inFull,
  async ({ page, dataDir }) => {
    const watch = `fetch(process.env.ETCD_ENDPOINTS + '/v3/watch', {
    method: 'POST', body: JSON.stringify({ create_request: { key: btoa('/watched') } }) }).then((r) => r.text())`;
    const flags = ['--data-dir', dataDir, '--', process.execPath, '-e', watch];
    const top = async () => (await page.getByTestId('nav-keys').boundingBox())?.y;
    const topBefore = await top();
    const run = spawn(process.execPath, [join(ROOT, 'bin', 'raftdeck'), 'run', ...flags]);
    const entry = page.getByTestId(/^sidebar-test_/);
    try {
      await entry.waitFor();
      expect(await top()).toBe(topBefore);
      await entry.click();
      await healthy(page);
      await expect(page.getByTestId('cluster-menu')).toContainText('test, 1 node');
      await screenshots(page, 'test-cluster');
      await goTo(page, 'clients');
      await expect(page.getByRole('main')).toContainText('1 watch');
      await screenshots(page, 'test-cluster-clients');
    } finally {
      run.kill('SIGKILL');
    }
    await expect(entry).toHaveCount(0);
    await page.getByTestId('sidebar-dev').click();
  },
);
