/** Tests creating local clusters, including temporary ones. */

import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient } from '../testing/client.ts';
import { ProfileSecrets } from './secrets/profile-secrets.ts';

let dir = '';
let app: App;
let client: TestClient;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'new-cluster-'));
  app = await openApp(dir);
  client = new TestClient(app);
});
afterEach(async () => {
  await app.close();
  await rm(dir, { recursive: true, force: true });
});

const definitionOf = async (id: string) =>
  JSON.parse(await readFile(join(dir, 'clusters', id, 'cluster.json'), 'utf8'));

describe('a new local cluster', () => {
  it('is saved with the requested settings', async () => {
    const { id } = await client.call('clusters.createLocal', {
      name: 'paper',
      nodes: 1,
      engine: { kind: 'bundled' },
      timing: 'paper',
      quotaBytes: 123_456_789,
      autoCompaction: { mode: 'periodic', retention: '30m' },
      strictCapability: true,
      v2Api: true,
      start: false,
    });
    expect(await definitionOf(id)).toMatchObject({
      engine: { kind: 'bundled' },
      timing: { heartbeatMs: 30, electionMs: 150 },
      quotaBytes: 123_456_789,
      autoCompaction: { mode: 'periodic', retention: '30m' },
      strictCapability: true,
      v2Api: true,
    });
  });

  it('is not created if its engine or retention is invalid', async () => {
    const base = { name: 'x', nodes: 1, start: false } as const;
    const engine = { kind: 'binary', path: '/bin/sh' } as const;
    const wrong = client.call('clusters.createLocal', { ...base, engine });
    await expect(wrong).rejects.toMatchObject({ code: 'InvalidArgument' });
    const retention = client.call('clusters.createLocal', {
      ...base,
      autoCompaction: { mode: 'revision', retention: '1h' },
    });
    await expect(retention).rejects.toMatchObject({ code: 'InvalidArgument' });
    expect(await client.call('clusters.list', {})).toEqual([]);
  });

  it('survives the ongoing deletion of a cluster with the same name', async () => {
    const made = { name: 'again', nodes: 1, start: false } as const;
    const { id } = await client.call('clusters.createLocal', made);
    let second: Promise<unknown> | undefined;
    // The first cluster's folder is already deleted here. A slow disk leaves time to create the second.
    const forget = vi.spyOn(ProfileSecrets.prototype, 'forget').mockImplementationOnce(async () => {
      second = client.call('clusters.createLocal', made);
      await Promise.race([second, setTimeout(500)]);
    });
    onTestFinished(() => forget.mockRestore());
    await client.call('clusters.remove', { clusterId: id, deleteData: true }, 'again');
    await second;
    expect(await client.call('clusters.list', {})).toMatchObject([{ id, name: 'again' }]);
  });

  it('survives a duplicate removal of an earlier cluster with the same name', async () => {
    const made = { name: 'again', nodes: 1, start: false } as const;
    const { id } = await client.call('clusters.createLocal', made);
    const remove = () =>
      client.call('clusters.remove', { clusterId: id, deleteData: true }, 'again');
    // The first removal is slow, so a second removal and the new cluster overtake it.
    const stop = vi.spyOn(ClusterSupervisor.prototype, 'stop').mockImplementationOnce(async () => {
      await remove();
      await client.call('clusters.createLocal', made);
    });
    onTestFinished(() => stop.mockRestore());
    await expect(remove()).rejects.toMatchObject({ code: 'NotFound' });
    expect(await client.call('clusters.list', {})).toMatchObject([{ id, name: 'again' }]);
  });
});

describe.skipIf(!hasEtcd)('a local cluster that runs the etcd binary', () => {
  it("detects the binary's version, and rejects strictCapability", async () => {
    const found = await client.call('engines.look', {});
    expect(found).toMatchObject({ version: expect.stringMatching(/^3\.\d+\./) });
    const strict = client.call('clusters.createLocal', {
      name: 'x',
      nodes: 1,
      strictCapability: true,
      engine: { kind: 'binary', path: ETCD },
    });
    await expect(strict).rejects.toMatchObject({
      code: 'InvalidArgument',
      message: expect.stringContaining('only bundled nodes support this setting'),
    });
  });

  it('disables the JSON gateway, through which any web page could write', async () => {
    const made = { name: 'shut', nodes: 1, basePort: await freeBasePort(2) } as const;
    const { id, endpoints } = await client.call('clusters.createLocal', made);
    await client.overviewWhere(id, (o) => o.cluster.health === 'healthy', 'it is healthy');
    const body = JSON.stringify({ key: 'aw==', value: 'dg==' });
    const answer = await fetch(`${endpoints[0]}/v3/kv/put`, { method: 'POST', body });
    expect(answer.status).toBe(404);
    expect(await client.call('keys.get', { clusterId: id, key: bytes('k') })).toBeNull();
  });

  it(
    'with TLS accepts the app and new members, and rejects a client without a certificate',
    inFull,
    async () => {
      const made = {
        name: 'safe',
        nodes: 1,
        secure: true,
        basePort: await freeBasePort(4),
      } as const;
      const cluster = await client.call('clusters.createLocal', made);
      const clusterId = cluster.id;
      await client.overviewWhere(clusterId, (o) => o.cluster.health === 'healthy', 'it is healthy');
      await client.call('keys.put', { clusterId, key: bytes('k'), value: bytes('v') });
      const { name } = await client.call('members.add', { clusterId });
      const both = await client.overviewWhere(
        clusterId,
        (o) => o.cluster.upCount === 2,
        'both run',
      );
      expect(both.nodes.find((node) => node.name === name)?.clientUrl).toMatch(/^https:/);
      const files = [cluster.certificates?.ca, cluster.certificates?.client];
      const [ca, own] = await Promise.all(files.map((file) => readFile(file ?? '')));
      const health = (who: SecureContextOptions) =>
        new Promise((resolve, reject) => {
          get(`${cluster.endpoints[0]}/health`, { ca, ...who, agent: false }, (answer) =>
            resolve(answer.resume().statusCode),
          ).on('error', reject);
        });
      expect(await health({ cert: own, key: own })).toBe(200);
      await expect(health({})).rejects.toThrow();
    },
  );

  it('is deleted with its data when it is stopped, if it is temporary', async () => {
    const made = { name: 'gone', nodes: 1, throwAway: true, basePort: await freeBasePort(2) };
    const { id, throwAway } = await client.call('clusters.createLocal', { ...made, nodes: 1 });
    expect(throwAway).toBe(true);
    await client.overviewWhere(id, (o) => o.cluster.health === 'healthy', 'it is healthy');
    await client.call('keys.put', { clusterId: id, key: bytes('k'), value: bytes('v') });
    await client.call('clusters.stop', { clusterId: id });
    expect(await client.call('clusters.list', {})).toEqual([]);
    expect(await readdir(join(dir, 'clusters'))).toEqual([]);
  });

  it('is deleted at the next start if it is temporary and the app was killed', async () => {
    const made = { name: 'gone', nodes: 1, throwAway: true, start: false } as const;
    await client.call('clusters.createLocal', made);
    const [folder, aside] = [join(dir, 'clusters', 'gone'), join(dir, 'aside')];
    await cp(folder, aside, { recursive: true });
    await app.close();
    await rename(aside, folder);
    app = await openApp(dir);
    expect(await new TestClient(app).call('clusters.list', {})).toEqual([]);
    expect(await readdir(join(dir, 'clusters'))).toEqual([]);
  });

  it('keeps the snapshot of a clone while a definition is unreadable', async () => {
    const [copy, broken] = ['clone-0123456789ab.snapshot', join(dir, 'clusters', 'broken')];
    await mkdir(broken, { recursive: true });
    for (const file of [join(dir, copy), join(broken, 'cluster.json')]) await writeFile(file, '{');
    const { id } = await client.call('clusters.createLocal', { name: 'a', nodes: 1, start: false });
    expect(await readdir(dir)).toContain(copy);
    await rm(broken, { recursive: true });
    await client.call('clusters.remove', { clusterId: id, deleteData: true });
    expect(await readdir(dir)).not.toContain(copy);
  });

  it('does not inherit the guard, colour and group of a removed cluster with the same name', async () => {
    const made = { name: 'prod', nodes: 1, start: false } as const;
    const { id: clusterId } = await client.call('clusters.createLocal', made);
    await client.call('clusters.setLook', { clusterId, color: 'red', group: 'eu' });
    expect(await client.call('clusters.guard', { clusterId })).toMatchObject({
      guarded: true,
      color: 'red',
      group: 'eu',
    });
    const removal = { clusterId, deleteData: true };
    await expect(client.call('clusters.remove', removal)).rejects.toMatchObject({
      code: 'Unconfirmed',
    });
    await client.call('clusters.remove', removal, 'prod');
    expect(await client.call('clusters.createLocal', made)).toMatchObject({
      id: clusterId,
      guarded: false,
      color: null,
      group: null,
    });
  });

  it('is deleted with its data when the app closes, if it is temporary', async () => {
    const basePort = await freeBasePort(4);
    await client.call('clusters.createLocal', {
      name: 'gone',
      nodes: 1,
      throwAway: true,
      basePort,
    });
    const kept = { name: 'kept', nodes: 1, start: false, basePort: basePort + 2 } as const;
    await client.call('clusters.createLocal', kept);
    await app.close();
    expect(await readdir(join(dir, 'clusters'))).toEqual(['kept']);
    app = await openApp(dir);
  });
});
