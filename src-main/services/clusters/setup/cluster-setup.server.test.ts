import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { inFull } from '#test/support/full.ts';
import { hasLeader, openApp, TestClient } from '../../testing/client.ts';

it(
  'enables authentication after resets of a stopped TLS cluster, or reports why it cannot',
  inFull,
  async () => {
    const app = await openApp(await tempDir());
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const settings = {
      name: 'dev',
      nodes: 3,
      basePort: await freeBasePort(6),
      secure: true,
    } as const;
    const { id: clusterId, endpoints } = await client.call('clusters.createLocal', settings);
    await client.overviewWhere(clusterId, hasLeader, 'it has a leader');
    await client.call('users.enable', { clusterId, password: 'secret' });
    await client.call('clusters.stop', { clusterId });
    await client.call('clusters.reset', { clusterId, from: null });
    await client.call('clusters.reset', { clusterId, from: null });

    const start = () => client.call('nodes.start', { clusterId, node: 'n1' });
    const other = createServer().listen(Number(new URL(endpoints[2] ?? '').port), '127.0.0.1');
    other.on('connection', (socket) => socket.destroy());
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    await expect(start()).rejects.toMatchObject({ code: 'PortInUse' });

    await once(other.close(), 'close');
    await start();
    expect(await client.call('users.table', { clusterId })).toMatchObject({ enabled: true });
  },
);
