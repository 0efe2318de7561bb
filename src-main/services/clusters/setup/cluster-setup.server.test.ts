import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { AuthService, AuthUserAddRequest } from '#proto/etcd/auth.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { storedRootPassword } from '#supervisor/root-password.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { inFull } from '#test/support/full.ts';
import { hasLeader, openApp, TestClient } from '../../testing/client.ts';

async function withCluster(nodes: 1 | 3, secure = true) {
  const app = await openApp(await tempDir());
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  const basePort = await freeBasePort(6);
  const settings = { name: 'dev', nodes, basePort, secure };
  const { id: clusterId } = await client.call('clusters.createLocal', settings);
  await client.overviewWhere(clusterId, hasLeader, 'it has a leader');
  return { app, client, clusterId, basePort };
}

it('keeps authentication through resets of a stopped TLS cluster', inFull, async () => {
  const { client, clusterId } = await withCluster(1);
  await client.call('users.enable', { clusterId, password: 'secret' });
  await client.call('clusters.stop', { clusterId });
  await client.call('clusters.reset', { clusterId, from: null });
  const { securing } = await client.call('clusters.reset', { clusterId, from: null });
  expect(securing).toBeUndefined();
  await client.call('nodes.start', { clusterId, node: 'n1' });
  await client.overviewWhere(clusterId, hasLeader, 'it has a leader');
  expect(await client.call('users.table', { clusterId })).toMatchObject({ enabled: true });
});

it(
  'completes a pending securing when a node starts, or reports why it cannot',
  inFull,
  async () => {
    const { app, client, clusterId, basePort } = await withCluster(3);
    await client.call('clusters.stop', { clusterId });
    // 0.9.0 left this after a reset of a stopped cluster.
    await app.clusters.get(clusterId).requireSupervisor().setSecuring('on');

    const start = () => client.call('nodes.start', { clusterId, node: 'n1' });
    const other = createServer().listen(basePort + 4, '127.0.0.1');
    other.on('connection', (socket) => socket.destroy());
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    await expect(start()).rejects.toMatchObject({ code: 'PortInUse' });

    await once(other.close(), 'close');
    await start();
    expect(await client.call('users.table', { clusterId })).toMatchObject({ enabled: true });
  },
);

it('has stored the credentials of the new data before its first node starts', inFull, async () => {
  const { app, client, clusterId } = await withCluster(1);
  await client.call('users.enable', { clusterId, password: 'secret' });
  await client.call('users.add', { clusterId, name: 'ada', password: 'word', roles: ['root'] });
  await client.call('users.logIn', { clusterId, name: 'ada', password: 'word' });
  const supervisor = app.clusters.get(clusterId).requireSupervisor();
  const { clusterDir } = supervisor;
  const stored = async () => ({
    user: app.clusters.get(clusterId).user,
    password: await storedRootPassword(clusterDir),
  });
  const before = await stored();
  expect(before).toEqual({ user: 'ada', password: undefined });

  let atStart = before;
  vi.spyOn(supervisor, 'start').mockImplementationOnce(async () => {
    atStart = await stored();
    throw new Error('the disk is full');
  });
  await expect(client.call('clusters.reset', { clusterId, from: null })).rejects.toThrow('undone');
  expect(atStart.password).toBeDefined();
  expect(atStart.user).toBe('root');
  expect(await stored()).toEqual(before);
});

it('disarms NOSPACE at a later start if the first one cannot check it', inFull, async () => {
  const { app, client, clusterId } = await withCluster(3);
  const cluster = app.clusters.get(clusterId);
  const { header } = await cluster.etcd.memberList();
  await cluster.etcd.alarm({
    action: AlarmRequest_AlarmAction.ACTIVATE,
    alarm: AlarmType.NOSPACE,
    memberID: header?.memberId ?? 0n,
  });
  await client.call('clusters.stop', { clusterId });
  await client.call('clusters.configure', { clusterId, quotaBytes: 4 * 1024 ** 3 });

  const { storage } = await cluster.equipped();
  vi.spyOn(storage, 'disarm').mockRejectedValueOnce(new Error('timed out'));
  expect(await client.call('clusters.start', { clusterId })).toEqual({
    fullAlarm: { state: 'unknown', cause: 'timed out' },
  });
  await client.call('clusters.stop', { clusterId });
  const start = (node: string) => client.call('nodes.start', { clusterId, node });
  expect([await start('n1'), await start('n2')]).toEqual([{}, {}]);
  expect(await start('n3')).toEqual({ fullAlarm: { state: 'disarmed' } });
  await cluster.etcd.put({ key: Buffer.from('/a') });
  expect(await start('n3')).toEqual({});
});

it('reports only once that it cannot check NOSPACE without a login', inFull, async () => {
  const { app, client, clusterId } = await withCluster(1, false);
  const cluster = app.clusters.get(clusterId);
  const user = { ...AuthUserAddRequest.create(), name: 'root', password: 'planted-password' };
  await cluster.etcd.write(AuthService.userAdd, user);
  await cluster.etcd.write(AuthService.userGrantRole, { user: 'root', role: 'root' });
  await cluster.etcd.write(AuthService.authEnable, {});
  await client.call('clusters.stop', { clusterId });
  await client.call('clusters.configure', { clusterId, quotaBytes: 5 * 1024 ** 3 });
  expect((await client.call('clusters.start', { clusterId })).fullAlarm?.state).toBe('unknown');
  expect(await client.call('clusters.start', { clusterId })).toEqual({});
});
