// @module-tag full
/** Tests clones of local clusters that run the etcd binary. */
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { ETCD, hasOldEtcd } from '#remote/testing/etcd.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';

let dir = '';
let app: App;
let client: TestClient;

/** Since etcd 3.6, only etcdutl restores a snapshot. */
const canRestore = hasOldEtcd || existsSync(join(dirname(ETCD), 'etcdutl'));

describe.skipIf(!canRestore)('a cloned cluster', () => {
  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'clone, #?%20-'));
    app = await openApp(dir);
    client = new TestClient(app);
    await client.createDev();
    await client.overviewWhere('dev', (o) => o.cluster.health === 'healthy', 'dev is healthy');
    await client.call('keys.put', { clusterId: 'dev', key: bytes('k'), value: bytes('dev') });
  });
  afterAll(async () => {
    await app?.close();
    await rm(dir, { recursive: true, force: true });
  });

  const definitionOf = async (id: string) =>
    JSON.parse(await readFile(join(dir, 'clusters', id, 'cluster.json'), 'utf8'));
  const get = async (clusterId: string) => {
    await client.overviewWhere(clusterId, (o) => o.cluster.health === 'healthy', 'it is healthy');
    return client.call('keys.get', { clusterId, key: bytes('k') });
  };

  it('has the settings and data of the original, and is independent of it', async () => {
    const clone = { clusterId: 'dev', name: 'Twin', withData: true };
    const { id, nodeCount } = await client.call('clusters.clone', clone);
    expect([id, nodeCount]).toEqual(['twin', 3]);
    expect(text((await get(id))?.value)).toBe('dev');
    await client.call('keys.put', { clusterId: id, key: bytes('k'), value: bytes('twin') });
    expect(text((await get('dev'))?.value)).toBe('dev');

    // The initial snapshot file is deleted, and the definition no longer refers to it.
    const forgot = async () => (await definitionOf(id)).restoreFrom === undefined || undefined;
    await until('the snapshot is forgotten', forgot);
    const [dev, twin] = [await definitionOf('dev'), await definitionOf(id)];
    expect(twin).toMatchObject({ engine: dev.engine, timing: dev.timing });
    expect(twin.token).not.toBe(dev.token);
    const ports = [...dev.nodes, ...twin.nodes].map((node) => node.clientPort);
    expect(new Set(ports).size).toBe(6);
    expect((await readdir(dir)).filter((name) => name.endsWith('.snapshot'))).toEqual([]);
    await client.call('clusters.remove', { clusterId: id, deleteData: true });
  });

  it('of a stopped cluster can be created only without data, and is empty', async () => {
    await client.call('clusters.stop', { clusterId: 'dev' });
    const clone = { clusterId: 'dev', name: 'empty' };
    const refused = client.call('clusters.clone', { ...clone, withData: true });
    await expect(refused).rejects.toMatchObject({ code: 'Unavailable' });
    expect(await readdir(join(dir, 'clusters'))).toEqual(['dev']);
    const { id } = await client.call('clusters.clone', { ...clone, withData: false });
    expect(await get(id)).toBeNull();
  });

  it("can be created from the database file in a node's data folder", async () => {
    const restoreFrom = join(dir, 'clusters', 'dev', 'nodes', 'n1', 'data', 'member', 'snap', 'db');
    const copy = { name: 'copy', nodes: 1, restoreFrom } as const;
    const checked = client.call('clusters.createLocal', { ...copy, checkedOnly: true });
    await expect(checked).rejects.toMatchObject({ code: 'Conflict' });
    const { id } = await client.call('clusters.createLocal', copy);
    expect(text((await get(id))?.value)).toBe('dev');
  });
});
