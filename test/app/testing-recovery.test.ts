// @module-tag full
/** `raftdeck/testing`: acting on single nodes, deadlines, and `reset` from broken states. */
import type { AddressInfo, Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Cluster, ClusterNode, ClusterOptions } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { holdPorts } from '#hosts/testing/node.ts';
import { post, put } from './gateway-calls.ts';

async function started(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ seed: { seeded: 'value' }, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function followerOf(cluster: Cluster): Promise<ClusterNode> {
  const leader = await cluster.leader();
  return cluster.nodes.find((node) => node !== leader) as ClusterNode;
}

/** Every node has the seed and the original members, and accepts a write after `revision`. */
async function expectHealthy(cluster: Cluster, revision: number): Promise<void> {
  for (const node of cluster.nodes) {
    const { kvs } = await post(node, 'kv/range', { key: 'AA==', range_end: 'AA==' });
    expect(kvs).toMatchObject([{ key: btoa('seeded'), value: btoa('value') }]);
    const { members } = await post(node, 'cluster/member/list', {});
    expect(members).toHaveLength(cluster.nodes.length);
    expect(Number((await put(node, 'seeded', 'value')).header.revision)).toBeGreaterThan(revision);
  }
}

const signal = (node: ClusterNode, name: NodeJS.Signals) => process.kill(node.pid as number, name);

async function unusedUrl(): Promise<string> {
  const [server] = (await holdPorts([0])) as [Server];
  const { port } = server.address() as AddressInfo;
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${port}`;
}

async function remove(cluster: Cluster, node: ClusterNode): Promise<void> {
  const { member_id: ID } = (await post(node, 'maintenance/status', {})).header;
  const other = cluster.nodes.find((one) => one !== node) as ClusterNode;
  await post(other, 'cluster/member/remove', { ID });
}

const BREAKAGES: Record<string, [nodes: number, (cluster: Cluster) => Promise<unknown>]> = {
  'SIGSTOP of a follower': [3, async (cluster) => signal(await followerOf(cluster), 'SIGSTOP')],
  'SIGTERM of the leader': [3, async (cluster) => signal(await cluster.leader(), 'SIGTERM')],
  'the removal of a follower': [3, async (cluster) => remove(cluster, await followerOf(cluster))],
  'a new member that never starts': [
    1,
    async (cluster) =>
      post(await cluster.leader(), 'cluster/member/add', { peerURLs: [await unusedUrl()] }),
  ],
  'SIGTERM of the only node': [1, async (cluster) => signal(await cluster.leader(), 'SIGTERM')],
  'the removal of the leader': [3, async (cluster) => remove(cluster, await cluster.leader())],
  'a lost quorum and a kill': [
    1,
    async (cluster) => {
      const node = await cluster.leader();
      await post(node, 'cluster/member/add', { peerURLs: [await unusedUrl()] });
      await node.kill();
    },
  ],
  'a stop, a pause and an isolation': [
    3,
    ({ nodes: [a, b, c] }) => Promise.all([a?.stop(), b?.pause(), c?.isolate()]),
  ],
};

for (const [name, [nodes, breakCluster]] of Object.entries(BREAKAGES)) {
  it(`reset gives a healthy cluster after ${name}`, async () => {
    const cluster = await started({ nodes, flags: ['--strict-reconfig-check=false'] });
    await put(await cluster.leader(), 'seeded', 'changed');
    const { header } = await put(await cluster.leader(), 'added', 'x');
    await breakCluster(cluster);
    await cluster.reset();
    await expectHealthy(cluster, Number(header.revision));
  });
}

it('reset frees a quota that a test has filled', async () => {
  const cluster = await started({ flags: ['--quota-backend-bytes', '2000000'] });
  const node = await cluster.leader();
  const fill = async (): Promise<number> => {
    let count = 0;
    while ((await put(node, 'seeded', 'x'.repeat(100_000))).code === undefined) count++;
    return count;
  };
  const first = await fill();
  await cluster.reset();
  await expectHealthy(cluster, first);
  expect(await fill()).toBeGreaterThan(first / 2);
});

it('reset names the port that another program has taken from a dead node', async () => {
  const cluster = await started({});
  const node = await cluster.leader();
  signal(node, 'SIGKILL');
  await expect.poll(() => node.pid).toBeUndefined();
  const { port } = new URL(node.endpoint);
  const [server] = await holdPorts([Number(port)]);
  await expect(cluster.reset()).rejects.toThrow(`is using port ${port} `);
  server?.close();
  await cluster.reset();
  await expectHealthy(cluster, 1);
});

it('a test can isolate, pause, stop and heal chosen nodes, and lose the quorum', async () => {
  const cluster = await started({ nodes: 3 });
  const isolated = await cluster.leader();
  await isolated.isolate();
  const paused = await cluster.leader();
  expect(paused).not.toBe(isolated);
  await put(paused, 'new', 'x');
  const local = { key: btoa('new'), serializable: true };
  expect((await post(isolated, 'kv/range', local)).kvs).toBeUndefined();

  await paused.pause();
  let hasResponded = false;
  const waiting = post(paused, 'kv/range', local).finally(() => {
    hasResponded = true;
  });
  await expect(cluster.leader()).rejects.toThrow(`${paused.name} paused`);
  await isolated.heal();
  expect(await cluster.leader()).not.toBe(paused);
  expect(hasResponded).toBe(false);
  await paused.heal();
  expect((await waiting).kvs).toHaveLength(1);

  await isolated.stop();
  expect(isolated.pid).toBeUndefined();
  await expect(isolated.pause()).rejects.toThrow(`node ${isolated.name} is down`);
});

it('an armed lost response survives a restart of the only node', async () => {
  const cluster = await started({});
  const loss = await cluster.fail('lost-response');
  await cluster.fail('leader-dies');
  expect((await put(await cluster.leader(), 'a', 'b')).message).toContain('connection lost');
  await loss.happened();
});

it('a call that passes its deadline names the node', async () => {
  await expect(startCluster({ timeoutMs: 1 })).rejects.toThrow(/node n1 did not respond to "\w+"/);
});
