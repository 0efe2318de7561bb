import { expect, it, onTestFinished, vi } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { etcdctl, startMember, TestCluster } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { ClusterLogins } from '../clusters/cluster-logins.ts';
import { hasLeader, openApp, openAppOn, TestClient } from '../testing/client.ts';

it.runIf(hasEtcd)('reports a required login only while it is required', inFull, async () => {
  const [member, app] = await Promise.all([startMember('etcd'), tempDir().then(openApp)]);
  onTestFinished(() => app.close().then(() => member.dispose()));
  const client = new TestClient(app);
  const ctl = (...args: string[]) => etcdctl([member.address], ...args);
  const connection = { name: 'far', endpoints: [member.address] };
  const { id: clusterId } = await client.call('clusters.addRemote', connection);
  client.open('cluster.overview', { clusterId });
  const state = async () => {
    const [cluster] = await client.call('clusters.list', {});
    return cluster?.needsLogin ? 'login' : cluster?.health;
  };
  const becomes = (wanted: string) => expect.poll(state, { timeout: 30_000 }).toBe(wanted);

  await becomes('healthy');
  enableAuth(ctl);
  await becomes('login');
  await client.call('users.logIn', { clusterId, name: 'somebody', password: 'word' });
  await becomes('healthy');
  ctl('--user', 'root:secret', 'user', 'delete', 'somebody');
  await becomes('login');
  await member.kill();
  await becomes('unreachable');
});

it('requires no login while the app changes its own password', inFull, async () => {
  const app = await openApp(await tempDir());
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  const { id: clusterId } = await client.call('clusters.createLocal', { name: 'dev', nodes: 1 });
  await client.overviewWhere(clusterId, hasLeader, 'a leader');
  await client.call('users.enable', { clusterId, password: 'old' });
  const cluster = app.clusters.get(clusterId);
  const { switchTo } = ClusterLogins.prototype;
  let summary = cluster.monitor.summary();
  // As on a loaded machine, a request is rejected before the app has switched to the new password.
  const spy = vi.spyOn(ClusterLogins.prototype, 'switchTo');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: ClusterLogins, ...login) {
    await expect(client.call('users.table', { clusterId })).rejects.toMatchObject({
      code: 'Unauthenticated',
    });
    summary = cluster.monitor.overview().cluster;
    return switchTo.apply(this, login);
  });
  await client.call('users.setPassword', { clusterId, name: 'root', password: 'new' });
  expect([summary.needsLogin, summary.refusedUser]).toEqual([undefined, undefined]);
  expect(await client.call('users.table', { clusterId })).toMatchObject({ me: 'root' });
});

it.runIf(hasEtcd)('reports a lost quorum to a user who can read no key', inFull, async () => {
  const cluster = await TestCluster.start({ engine: 'etcd', count: 3 });
  const app = await openApp(await tempDir());
  onTestFinished(() => app.close().then(() => cluster.dispose()));
  const client = new TestClient(app);
  const endpoints = [cluster.at(0).address];
  const ctl = (...args: string[]) => etcdctl(endpoints, ...args);
  ctl('user', 'add', 'nobody:word');
  enableAuth(ctl);
  const { id: clusterId } = await client.call('clusters.addRemote', { name: 'far', endpoints });
  await client.call('users.logIn', { clusterId, name: 'nobody', password: 'word' });
  const { items } = client.open('cluster.overview', { clusterId });
  const health = () => items.at(-1)?.cluster.health;
  // The timeout is shorter than the pause after a denied read.
  await expect.poll(health, { timeout: 30_000 }).toBe('healthy');
  await Promise.all([cluster.at(1).kill(), cluster.at(2).kill()]);
  await expect.poll(health, { timeout: 30_000 }).toBe('noQuorum');
});

// etcd 3.7 rejects Status without a login, and 3.6.11 for every user but root.
it.for([
  { version: '3.7.4', name: null },
  { version: '3.6.11', name: 'somebody' },
])(
  'follows the quorum of local etcd $version nodes that reject Status',
  inFull,
  async ({ version, name }, { skip }) => {
    const path = builtEtcd(version) ?? skip();
    const app = await openAppOn(await tempDir(), { kind: 'binary', path });
    const client = new TestClient(app);
    const clusterId = 'dev';
    onTestFinished(() => client.call('clusters.stop', { clusterId }).then(() => app.close()));
    await client.createDev();
    const { nodes } = await client.overviewWhere(clusterId, hasLeader, 'a leader');
    enableAuth((...args) => etcdctl([nodes[0]?.clientUrl ?? ''], ...args));
    if (name !== null) await client.call('users.logIn', { clusterId, name, password: 'word' });
    const { items } = client.open('cluster.overview', { clusterId });
    const state = () => {
      const { leader, isLeaderHidden = false, cluster } = items.at(-1) ?? {};
      return { leader, isLeaderHidden, health: cluster?.health };
    };
    const becomes = (isLeaderHidden: boolean, health: string) =>
      expect
        .poll(state, { timeout: 30_000 })
        .toEqual({ leader: null, isLeaderHidden, health: name === null ? 'unreachable' : health });

    await becomes(true, 'healthy');
    await expect(
      client.call('storage.disarm', { clusterId, type: 'NOSPACE' }),
    ).rejects.toMatchObject({
      code: name === null ? 'Unauthenticated' : 'PermissionDenied',
    });
    for (const node of ['n2', 'n3']) await client.call('nodes.kill', { clusterId, node });
    const killed = await client.overviewWhere(clusterId, () => true, 'the current overview');
    expect(killed.isLeaderHidden).toBeUndefined();
    await becomes(false, 'noQuorum');
    await client.call('nodes.start', { clusterId, node: 'n2' });
    await becomes(true, 'degraded');
  },
);
