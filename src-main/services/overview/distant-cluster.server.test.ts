import { expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { inFull } from '#test/support/full.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { startDistantCluster } from '../testing/distant-cluster.ts';

const WAIT_MS = 90_000;

it.runIf(hasEtcd && hasOpenssl)(
  'uses a cluster 2 s away without calling it degraded, and notices a member that hangs',
  { ...inFull, timeout: 240_000 },
  async () => {
    const { cluster, urls, credentials } = await startDistantCluster({ roundTripMs: 2_000 });
    const app = await openApp(await tempDir());
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const connection = { name: 'far', endpoints: urls.slice(0, 1), ...credentials };
    const { id: clusterId } = await client.call('clusters.addRemote', connection);
    const { items } = client.open('cluster.overview', { clusterId });
    const becomes = (health: string) =>
      until(health, () => items.find(({ cluster }) => cluster.health === health), WAIT_MS);

    const key = bytes('/app/colour');
    await client.call('keys.put', { clusterId, key, value: bytes('blue') });
    const found = await client.call('keys.get', { clusterId, key });
    expect(text(found?.value)).toBe('blue');

    const healthy = await becomes('healthy');
    expect(healthy.nodes.map(({ isWorking }) => isWorking)).toEqual([true, true, true]);
    // The first item is sent before any request.
    const healths = new Set(items.slice(1).map(({ cluster }) => cluster.health));
    expect([...healths]).toEqual(['starting', 'healthy']);
    const nodes = items.flatMap((overview) => overview.nodes);
    expect(nodes.filter(({ reach }) => reach === 'silent')).toEqual([]);

    const hung = cluster.members.slice(1).find(({ name }) => name !== healthy.leader);
    hung?.signal('SIGSTOP');
    const failing = (await becomes('degraded')).nodes.filter(({ isWorking }) => !isWorking);
    expect(failing.map(({ name }) => name)).toEqual([hung?.name]);
  },
);
