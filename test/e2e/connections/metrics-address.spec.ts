import { freePorts } from '#base/testing/free-ports.ts';
import { findServer } from '../../matrix/servers.ts';
import { startMember, type TestMember, url } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, screenshots, test } from '../fixtures.ts';

// This version reports its quota only in its metrics.
const server = findServer('3.5.37');

test.describe('an etcd whose client port has no metrics, as in k3s', inFull, () => {
  test.skip(server === undefined, 'etcd 3.5.37 was not built');
  let etcd: TestMember;
  let metrics: string;
  test.beforeAll(async () => {
    const [httpPort, metricsPort] = (await freePorts(2)) as [number, number];
    metrics = url(metricsPort);
    const flags = ['--listen-client-http-urls', url(httpPort), '--listen-metrics-urls', metrics];
    etcd = await startMember('etcd', flags, { command: server?.command });
  });
  test.afterAll(() => etcd.dispose());

  test('reports its quota once the user has added a metrics address', async ({ page }) => {
    await addRemote(page, etcd.address, 'k3s');
    await goTo(page, 'storage');
    await expect(page.getByTestId('storage-say')).toContainText('the quota is unknown');
    await goTo(page, 'overview');
    await expect(page.getByTestId('figure-latency')).toContainText(/\d\s+m?s/);
    await page.getByTestId('plots-toggle').click();
    await page.getByTestId('add-metrics').click();
    const field = page.getByTestId('connect-metrics');
    await expect(field).toBeFocused();
    await expect(field).toHaveValue('');
    await screenshots(page, 'connect-metrics');
    await page.getByTestId('connect-metrics-suggestion').click();
    await expect(field).toHaveValue('127.0.0.1:2381');
    await field.fill('127.0.0.1');
    await page.getByTestId('connect-save').click();
    await expect(field).toHaveAccessibleDescription(/not a metrics address/);
    await field.fill(`${metrics}/metrics`);
    await page.getByTestId('connect-save').click();
    await goTo(page, 'storage');
    await expect(page.getByTestId('storage-quota')).toContainText('of 2.00 GiB');
  });
});
