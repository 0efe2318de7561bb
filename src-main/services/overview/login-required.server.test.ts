import { expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { etcdctl, startMember } from '#test/support/cluster.ts';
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
