import { expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { etcdctl, startMember, TestCluster } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { openApp, TestClient } from '../testing/client.ts';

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
