/** Simulates a distant user: a 200 ms round trip at 1 Mbit/s. */
import { setTimeout as after } from 'node:timers/promises';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SlowLink } from '#remote/testing/slow-link.ts';
import { TestClient } from '../../support/client.ts';
import { TestCluster, type TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, ownApp, putMany, test } from '../fixtures.ts';
import { hide } from '../hosts.ts';

const LINK = { roundTripMs: 200, bitsPerSecond: 1_000_000 };
const STARTED = /^grpc_server_started_total\{.*\} (\S+)$/gm;
const MINUTE_MS = 60_000;

/** Returns the request rate as counted by the members. */
async function requestsPerMinute(
  members: readonly TestMember[],
  withinMs: number,
): Promise<number> {
  const count = async () => {
    let all = 0;
    for (const { clientUrl } of members) {
      const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
      for (const [, n] of metrics.matchAll(STARTED)) all += Number(n);
    }
    return all;
  };
  const startedAtMs = performance.now();
  const before = await count();
  await after(withinMs);
  const requests = (await count()) - before;
  return Math.round(requests * (MINUTE_MS / (performance.now() - startedAtMs)));
}

test.describe('a cluster behind a slow link', () => {
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
  const links: SlowLink[] = [];
  let members: TestMember[] = [];

  test.beforeAll(async () => {
    for (let i = 0; i < 3; i++) links.push(await SlowLink.open(LINK));
    members = (
      await TestCluster.start({ engine: 'etcd', count: 3, advertise: (i) => links[i]?.url ?? '' })
    ).members;
    for (const [i, link] of links.entries()) link.leadsTo(members[i]?.clientUrl ?? '');
    const client = new TestClient(members[0]?.clientUrl ?? '');
    await putMany(client, 5_000, (i) => [`/app/${i}`, 'x'.repeat(300)]);
    await client.put('/a', 'x'.repeat(300_000));
    client.close();
  });
  test.afterAll(async () => {
    for (const link of links) link.close();
    await Promise.all(members.map((member) => member.dispose()));
  });

  test('loads keys and large values, and receives few requests while the window is hidden', {
    tag: [inFull.tag, ownApp.tag],
  }, async ({ page }) => {
    await addRemote(page, links.map(({ url }) => url).join(','));
    const key = page.getByTestId('key-row').first();
    await goTo(page, 'keys');
    await expect(key).toBeVisible();
    await key.click();
    await expect(page.getByTestId('key-name')).toContainText('/a');
    await expect(page.getByTestId('value-pane')).toContainText('xxx');
    await goTo(page, 'overview');
    await hide(page, true);
    // The first checks of a new connection send more requests until they have enough samples.
    const measureHidden = () => requestsPerMinute(members, 10_000);
    // Ten seconds can contain two or three background polls. A visible view makes at least 250 requests per minute.
    await expect.poll(measureHidden, { timeout: 45_000 }).toBeLessThan(150);
  });
});
