// @module-tag full
/** A connection is bound to one cluster. Tests the app against real etcd servers. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import type { App } from '../app/app.ts';
import { bytes, hasLeader, openApp, TestClient } from '../testing/client.ts';

/** Gives a busy machine time to respond to a survey. */
const timeoutSeconds = 30;
const ctl = (etcd: TestMember, ...args: string[]) =>
  etcdctl('--endpoints', etcd.clientUrl, ...args);

describe.runIf(hasEtcd)('the cluster ID of a connection', () => {
  let dir: string;
  let app: App;
  let client: TestClient;
  let a: TestMember;
  let b: TestMember;

  async function open() {
    app = await openApp(dir);
    client = new TestClient(app);
  }
  const reopen = () => app.close().then(open);
  const put = (clusterId: string) =>
    client.call('keys.put', { clusterId, key: bytes('/k'), value: bytes('v') });
  const summary = async () => (await client.call('clusters.list', {}))[0];
  const add = async (...endpoints: string[]) =>
    (await client.call('clusters.addRemote', { name: 'far', endpoints, timeoutSeconds })).id;

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-app-'));
    [a, b] = await Promise.all([startMember('etcd'), startMember('etcd'), open()]);
  });
  afterEach(async () => {
    await Promise.all([app.close(), a.dispose(), b.dispose()]);
    await rm(dir, { recursive: true, force: true });
  });

  it('must be the same at all addresses to test, save, edit or use an imported connection', async () => {
    const input = { endpoints: [a.address, b.address], timeoutSeconds };
    const mixed = { message: `${a.address} and ${b.address} belong to different clusters` };
    const failed = { ok: false, problem: 'mixedClusters', error: mixed.message };
    expect(await client.call('clusters.testEndpoints', input)).toMatchObject([failed, failed]);
    await expect(add(...input.endpoints)).rejects.toMatchObject(mixed);
    const clusterId = await add(a.address);
    const edit = client.call('profiles.edit', { ...input, clusterId, name: 'far' });
    await expect(edit).rejects.toMatchObject(mixed);

    const { text } = await client.call('profiles.export', {});
    await client.call('clusters.remove', { clusterId, deleteData: false });
    const both = text.replace(`"${a.clientUrl}"`, `"${a.clientUrl}", "${b.clientUrl}"`);
    await client.call('profiles.import', { text: both });
    await expect(put((await summary())?.id ?? '')).rejects.toMatchObject(mixed);
    expect((await summary())?.wrongCluster).toMatchObject(mixed);
    expect(ctl(a, 'get', '/k') + ctl(b, 'get', '/k')).toBe('');
  });

  it('is persisted, so that another cluster is not used while the expected one is down', async () => {
    await b.kill();
    const clusterId = await add(a.address, b.address);
    await Promise.all([a.kill(), b.start(), reopen()]);
    await expect(put(clusterId)).rejects.toMatchObject({
      message: expect.stringContaining(`${b.address} belongs to another cluster`),
    });
    expect(ctl(b, 'get', '/k')).toBe('');
    await a.start();
    await put(clusterId);
    expect(ctl(a, 'get', '/k', '--print-value-only')).toBe('v\n');
  });

  it('follows a re-created cluster, with a notice that stays until it is dismissed', async () => {
    const clusterId = await add(a.address);
    await put(clusterId);
    await client.call('storage.compact', { clusterId, revision: 2, physical: true });
    const previousId = (await summary())?.etcdClusterId;
    await a.kill();
    await rm(a.dataDir, { recursive: true });
    await a.start('--initial-cluster-token', 'second');

    expect(await put(clusterId)).toMatchObject({ revision: 2 });
    // The overview learns the new ID at its next poll, which may follow the write.
    const { clusterIdHex } = await client.overviewWhere(
      clusterId,
      (overview) => hasLeader(overview) && ![null, previousId].includes(overview.clusterIdHex),
      'the new cluster ID',
    );
    expect(await client.call('keys.bounds', { clusterId })).toMatchObject({ compactedAt: 0 });
    await reopen();
    expect((await summary())?.replacement).toEqual({ clusterId: clusterIdHex, previousId });
    await client.call('clusters.dismissReplacement', { clusterId });
    await reopen();
    await put(clusterId);
    expect((await summary())?.replacement).toBeUndefined();
  });

  it('changes without a notice when the user enters other addresses', async () => {
    const clusterId = await add(a.address);
    await put(clusterId);
    await client.call('profiles.edit', { clusterId, name: 'far', endpoints: [b.address] });
    await put(clusterId);
    expect(ctl(b, 'get', '/k', '--print-value-only')).toBe('v\n');
    expect((await summary())?.replacement).toBeUndefined();
  });

  it('keeps a stopped local cluster from using another server on its port', async () => {
    const basePort = await freeBasePort(2);
    const local = { name: 'dev', nodes: 1, basePort, start: false } as const;
    const { id, endpoints } = await client.call('clusters.createLocal', local);
    await b.kill();
    await b.start('--listen-client-urls', `${b.clientUrl},${endpoints[0]}`);
    await expect(put(id)).rejects.toMatchObject({ code: 'Unavailable' });
    expect(ctl(b, 'get', '/k')).toBe('');
  });
});
