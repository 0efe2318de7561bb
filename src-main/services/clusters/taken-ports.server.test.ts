/** Tests starting a cluster while another process holds one of its ports. */
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';

const clusterId = 'dev';
const key = bytes('/k');

let dir = '';
let app: App;
let client: TestClient;
let other: Server;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'ports-'));
  app = await openApp(dir);
  client = new TestClient(app);
  other = createServer();
});
afterEach(async () => {
  other.close();
  await app.close();
  await rm(dir, { recursive: true, force: true });
});

const healthy = () =>
  client.overviewWhere(clusterId, ({ cluster }) => cluster.health === 'healthy', 'healthy');
const nodes = () => app.clusters.get(clusterId).supervisor?.definition.nodes ?? [];

async function take(port: number): Promise<void> {
  await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve));
}

it.each([
  ['one of three nodes', 3, 'peerPort'],
  ['the only node', 1, 'clientPort'],
] as const)('moves %s to free ports, with its data', inFull, async (_, count, port) => {
  const name = clusterId;
  await client.call('clusters.createLocal', { name, nodes: count });
  await healthy();
  await client.call('keys.put', { clusterId, key, value: bytes('1'), expectModRevision: 0 });
  await client.call('clusters.stop', { clusterId });
  const before = nodes();
  await take(before[0]?.[port] ?? 0);
  const refused = client.call('clusters.start', { clusterId });
  await expect(refused).rejects.toMatchObject({ code: 'PortInUse' });

  await client.call('clusters.start', { clusterId, otherPorts: true });
  await healthy();
  const after = nodes();
  expect(after.slice(1)).toEqual(before.slice(1));
  const known = before.flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]);
  expect(known).not.toContain(after[0]?.clientPort);
  expect(known).not.toContain(after[0]?.peerPort);
  expect(text((await client.call('keys.get', { clusterId, key }))?.value)).toBe('1');
  const { members } = await client.call('members.list', { clusterId });
  const urls = members.flatMap(({ peerUrls }) => peerUrls).sort();
  expect(urls).toEqual(after.map(({ peerPort }) => `http://127.0.0.1:${peerPort}`).sort());
});

it('reports why a cluster failed to start with the app, until it starts', async () => {
  await client.call('clusters.createLocal', {
    name: clusterId,
    nodes: 1,
    engine: { kind: 'bundled' },
  });
  await healthy();
  const port = nodes()[0]?.clientPort ?? 0;
  await app.close();
  await take(port);
  app = await openApp(dir);
  client = new TestClient(app);
  await app.startDefault();
  const isReported = ({ cluster }: ClusterOverview) => cluster.startFailure !== undefined;
  const overview = await client.overviewWhere(clusterId, isReported, 'the reason');
  const startFailure = { code: 'PortInUse', message: expect.stringContaining(`${port}`) };
  expect(overview.cluster).toMatchObject({ health: 'stopped', startFailure });
  await client.call('clusters.start', { clusterId, otherPorts: true });
  expect((await healthy()).cluster.startFailure).toBeUndefined();
});
