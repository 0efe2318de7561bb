/** The five failures, as a client that we did not write meets them. */
import { Etcd3 } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Cluster } from '../../src-main/hosts/testing/api.d.ts';
import { startCluster } from '../../src-main/hosts/testing/index.ts';
import { inFull } from '../support/full.ts';
import { SCENARIOS } from './failure-clients.ts';

let cluster: Cluster;
const clients: Etcd3[] = [];

function connect(hosts = cluster.endpoints): Etcd3 {
  const client = new Etcd3({ hosts });
  clients.push(client);
  return client;
}

async function reset(): Promise<void> {
  for (const client of clients.splice(0)) client.close();
  await cluster.reset();
}

/** Puts through one node without etcd3's retries, and returns the HTTP status. */
async function put(endpoint: string, key: string): Promise<number> {
  const body = JSON.stringify({ key: btoa(key), value: btoa('v') });
  return (await fetch(`${endpoint}/v3/kv/put`, { method: 'POST', body })).status;
}

beforeAll(async () => {
  cluster = await startCluster({ nodes: 3 });
});
afterEach(reset);
afterAll(() => cluster.stop());

describe.each([
  [1, {}],
  [10, inFull],
])('%i times', (times, options) => {
  for (const [failure, { run, correct, naive }] of Object.entries(SCENARIOS)) {
    it(`${failure}: a correct client survives, and a naive one fails`, options, async () => {
      for (let i = 0; i < times; i++) {
        expect(await run({ cluster, connect, isCorrect: true })).toEqual(correct);
        await reset();
        expect(await run({ cluster, connect, isCorrect: false })).toEqual(naive);
        await reset();
      }
    });
  }
});

it('exactly one of many concurrent writes through all nodes loses its response', async () => {
  await cluster.fail('lost-response', { prefix: 'mine/' });
  expect(await put(cluster.endpoints[0] as string, 'other')).toBe(200);
  const writes = [1, 2, 3, 4].flatMap((n) =>
    cluster.nodes.map(({ name, endpoint }) => put(endpoint, `mine/${name}/${n}`)),
  );
  expect((await Promise.all(writes)).filter((status) => status !== 200)).toEqual([503]);
  expect(await connect().getAll().prefix('mine/').count()).toBe(12);
});

it('reset restarts a node that the test killed, and returns once every node has applied it', async () => {
  const leader = await cluster.leader();
  await connect().put('old').value('');
  process.kill(cluster.nodes.find((node) => node !== leader)?.pid as number, 'SIGKILL');
  await cluster.reset();
  const local = (host: string) => connect([host]).getAll().serializable(true).count();
  expect(await Promise.all(cluster.endpoints.map(local))).toEqual([0, 0, 0]);
});

it('healing cancels a pending loss', async () => {
  await cluster.fail('lost-response');
  await cluster.heal();
  expect(await put(cluster.endpoints[0] as string, 'a')).toBe(200);
});

it('only the selected leases expire', async () => {
  const client = connect();
  const [a, b, c] = ['a', 'b', 'c'].map(() => client.lease(600, { autoKeepAlive: false }));
  await Promise.all([a?.put('a').value(''), b?.put('b').value(''), c?.put('c').value('')]);
  await cluster.fail('lease-expires', { prefix: 'a' });
  await cluster.fail('lease-expires', { lease: BigInt((await b?.grant()) ?? 0).toString(16) });
  expect(await client.getAll().keys()).toEqual(['c']);
});

it('a failure that would affect nobody, or is misspelled, is an error', async () => {
  await expect(cluster.fail('lease-expires')).rejects.toThrow('no matching lease');
  await expect(cluster.fail('lease-expires', { lease: '0' })).rejects.toThrow('not a lease ID');
  await expect(cluster.fail('leader-die' as never)).rejects.toThrow('use one of leader-dies');
});
