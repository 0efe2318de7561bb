// @module-tag full
/** Tests the five injectable failures with a third-party client. */
import { Etcd3 } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { SCENARIOS } from './failure-clients.ts';

const TIMES = 10;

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

describe(`client failures, run ${TIMES} times`, () => {
  for (const [failure, { run, correct, naive }] of Object.entries(SCENARIOS)) {
    it(`${failure}: a correct client survives, and a naive one fails`, async () => {
      for (let i = 0; i < TIMES; i++) {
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

it('slow applies a write at once on every node, and heal releases its response', async () => {
  const watcher = await connect().watch().prefix('held/').create();
  const applied = Promise.withResolvers<void>();
  let [events, responses] = [0, 0];
  watcher.on('put', () => ++events === cluster.nodes.length && applied.resolve());
  expect(await cluster.fail('slow', { delayMs: 60_000 })).toMatchObject({ count: 3 });
  const writes = cluster.nodes.map(({ name, endpoint }) =>
    put(endpoint, `held/${name}`).finally(() => responses++),
  );
  await applied.promise;
  await cluster.leader();
  expect(responses).toBe(0);
  await cluster.heal();
  expect(await Promise.all(writes)).toEqual([200, 200, 200]);
  for (const delayMs of [0, 60_001, 1.5, Number.NaN]) {
    await expect(cluster.fail('slow', { delayMs })).rejects.toThrow('from 1 to 60000');
  }
});

it('reset restarts a node that the test killed, and returns once every node has applied it', async () => {
  const leader = await cluster.leader();
  await connect().put('old').value('');
  process.kill(cluster.nodes.find((node) => node !== leader)?.pid as number, 'SIGKILL');
  await cluster.reset();
  const local = (host: string) => connect([host]).getAll().serializable(true).count();
  expect(await Promise.all(cluster.endpoints.map(local))).toEqual([0, 0, 0]);
});

it('heal cancels a pending lost response', async () => {
  await cluster.fail('lost-response');
  await cluster.heal();
  expect(await put(cluster.endpoints[0] as string, 'a')).toBe(200);
});

it('each armed lost response happens once, to a write with its own prefix', async () => {
  const [a, b] = [
    await cluster.fail('lost-response', { prefix: 'a' }),
    await cluster.fail('lost-response', { prefix: 'b' }),
  ];
  const [first = '', second = ''] = cluster.endpoints;
  expect(a).toEqual({ leader: expect.any(String), count: 1 });
  expect(await put(first, 'a')).toBe(503);
  await a.happened({ timeoutMs: 0 });
  await expect(b.happened({ timeoutMs: 0 })).rejects.toThrow('has not happened');
  const waiting = b.happened({ timeoutMs: 60_000 });
  expect([await put(second, 'a'), await put(second, 'b'), await put(first, 'b')]).toEqual([
    200, 503, 200,
  ]);
  await waiting;
});

it('a range deletion loses its response only if it deletes a key with the prefix', async () => {
  const [endpoint = ''] = cluster.endpoints;
  const send = async (route: string, body: unknown) =>
    (await fetch(`${endpoint}/v3/kv/${route}`, { method: 'POST', body: JSON.stringify(body) }))
      .status;
  const range = (key: string, end: string) => ({ key: btoa(key), range_end: btoa(end) });
  for (const key of ['/app/a', '/app/jobs/1', '/app/z', '/other/jobs/1']) await put(endpoint, key);
  await cluster.fail('lost-response', { prefix: '/app/jobs/' });
  expect(await send('deleterange', range('/app/', '/app/jobs/1'))).toBe(200);
  expect(await send('deleterange', range('/app/jobs/2', '/app0'))).toBe(200);
  expect(await send('deleterange', range('/app/', '/app0'))).toBe(503);
  await cluster.fail('lost-response', { prefix: '/other/jobs/' });
  expect(await send('txn', { success: [{ request_delete_range: range('\0', '\0') }] })).toBe(503);
});

it('reset warns of a lost response that never happened, and fail warns of a misspelled option', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const loss = await cluster.fail('lost-response', { prefix: '/typo', leese: 1 } as never);
  expect(await put(cluster.endpoints[0] as string, '/k')).toBe(200);
  await cluster.reset();
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining('"leese" is ignored'),
    expect.stringMatching(/has not happened.*"\/typo"/),
  ]);
  await expect(loss.happened()).rejects.toThrow('was cancelled');
});

it('a second leader-dies restarts only the second leader', async () => {
  const { leader: first } = await cluster.fail('leader-dies');
  await cluster.fail('leader-dies');
  const down = cluster.nodes.filter(({ pid }) => pid === undefined);
  expect(down.map(({ name }) => name)).toEqual([first]);
});

it('only the selected leases expire', async () => {
  const client = connect();
  const [a, b, c] = ['a', 'b', 'c'].map(() => client.lease(600, { autoKeepAlive: false }));
  await Promise.all([a?.put('a').value(''), b?.put('b').value(''), c?.put('c').value('')]);
  await cluster.fail('lease-expires', { prefix: 'a' });
  await cluster.fail('lease-expires', { lease: BigInt((await b?.grant()) ?? 0).toString(16) });
  expect(await client.getAll().keys()).toEqual(['c']);
});

it('a failure that would affect no client, or is misspelled, is an error', async () => {
  await expect(cluster.fail('lease-expires')).rejects.toThrow('no matching lease');
  await expect(cluster.fail('lease-expires', { lease: '0' })).rejects.toThrow('not a lease ID');
  await expect(cluster.fail('lost-response', { prefix: 1 as never })).rejects.toThrow('a string');
  await expect(cluster.fail('leader-die' as never)).rejects.toThrow('use one of leader-dies');
});
