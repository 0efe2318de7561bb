/** Tests the v2 API on a multi-member cluster. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { raftdeckWanted } from './support/compat.ts';
import { V2Client } from './support/v2.ts';

interface Node {
  key: string;
  createdIndex: number;
}

describe.runIf(raftdeckWanted)('the v2 API of three members', inFull, () => {
  let cluster: TestCluster;
  let clients: V2Client[];
  beforeAll(async () => {
    // With fast elections on a busy machine, every attempt to write the largest value causes an election.
    cluster = await TestCluster.start({ count: 3, flags: ['--enable-v2'] });
    clients = cluster.members.map((member) => new V2Client(member));
  });
  afterAll(() => cluster.dispose());

  it('gives unique, increasing in-order keys to concurrent POSTs through all members', async () => {
    const nodes: Node[] = [];
    const post = async (client: V2Client) => {
      for (let i = 0; i < 10; i++) {
        const response = await client.send(['POST', '/queue', { value: i }]);
        nodes.push(((await response.json()) as { node: Node }).node);
      }
    };
    await Promise.all([...clients, ...clients, ...clients, ...clients].map(post));
    nodes.sort((a, b) => a.createdIndex - b.createdIndex);
    const keys = nodes.map(({ key }) => key);
    expect(new Set(keys).size).toBe(120);
    expect(keys).toEqual([...keys].sort());
  });

  it('accepts a value of the maximum size through every member', async () => {
    const value = 'x'.repeat(10 * 1024 * 1024 - 'value='.length);
    for (const client of clients) {
      const response = await client.send(['PUT', '/large', { value }]);
      expect(response.status, (await response.text()).slice(0, 200)).toBeLessThan(300);
    }
  });

  it('expires TTL keys and notifies waiters after the leader is killed', async () => {
    const leader = await cluster.leader();
    const [other] = cluster.others(leader).map((member) => new V2Client(member));
    if (other === undefined) throw new Error('the leader is alone');
    await other.ask(['PUT', '/short', { value: '1', ttl: 2 }]);
    const { lines } = await other.wait('/short', { waitIndex: 'next' });
    await leader.kill();
    expect(JSON.parse((await lines)[0] ?? '')).toMatchObject({ action: 'expire' });
    await leader.start();
    const restarted = new V2Client(leader);
    await until('the restarted member has expired the key', async () => {
      const { status } = await restarted.ask(['GET', '/short']);
      return status === 404;
    });
    expect((await restarted.ask(['GET', '/queue', { quorum: true }])).status).toBe(200);
  });
});
