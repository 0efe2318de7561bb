import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { ConcurrencyClients } from '../compat/support/concurrency.ts';
import { failure } from '../compat/support/grpc.ts';
import { startMember, TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function startMembers() {
  const cluster = await TestCluster.start({ count: 3, fastElections: true });
  closing.push(() => cluster.dispose());
  return { cluster, members: cluster.members.map(connect) };
}

function connect(member: TestMember): ConcurrencyClients {
  const clients = new ConcurrencyClients(member);
  closing.push(() => clients.close());
  return clients;
}

test('clients of different members share one lock queue', inFull, async () => {
  const { members } = await startMembers();
  const leases = [1n, 2n, 3n, 4n, 5n, 6n];
  const via = (index: number) => members[index % members.length] as ConcurrencyClients;
  await via(0).grantAll(...leases);
  const calls = [];
  for (const [index, lease] of leases.entries()) {
    calls.push(via(index).lock('span', lease));
    await via(index).queued('span', ...leases.slice(0, index + 1));
  }
  for (const [index, pending] of calls.entries()) {
    const { header, key } = await pending.response;
    expect(key.toString()).toBe(`span/${leases[index]}`);
    expect(calls.slice(index + 1).every((other) => other.settled() === undefined)).toBe(true);
    // Unlocks through a member other than those that the holder and the next waiter use.
    const { header: released } = await via(index + 2).unlock(key.toString());
    expect(released?.revision).toBeGreaterThan(header?.revision ?? Number.POSITIVE_INFINITY);
  }
  expect(await via(0).queue('span')).toEqual([]);
});

test(
  'lock and election waiters on followers keep waiting when the Raft leader is killed',
  inFull,
  async () => {
    const { cluster, members } = await startMembers();
    const leader = await cluster.leader();
    const [one, two] = members.filter((_, i) => cluster.at(i) !== leader);
    if (one === undefined || two === undefined) throw new Error('a cluster of three has followers');
    await one.grantAll(1n, 2n, 3n);
    await one.lock('kill', 1n).response;
    const lock = one.lock('kill', 2n, 60_000);
    await one.queued('kill', 1n, 2n);
    const campaign = two.campaign('kill', 3n, 'candidate', 60_000);
    await one.queued('kill', 1n, 2n, 3n);
    const observer = two.observe('kill');
    await observer.responses(1);
    await leader.kill();
    await until('a write after the election', () =>
      one.set('after', '1').then(
        () => true,
        () => undefined,
      ),
    );
    expect([lock.settled(), campaign.settled()]).toEqual([undefined, undefined]);
    await two.unlock('kill/1');
    expect((await lock.response).key.toString()).toBe('kill/2');
    expect(campaign.settled()).toBeUndefined();
    await two.unlock('kill/2');
    expect((await campaign.response).leader?.key.toString()).toBe('kill/3');
    const seen = await observer.responses(3);
    expect(seen.map(({ kv }) => kv?.key.toString())).toEqual(['kill/1', 'kill/2', 'kill/3']);
    observer.close();
  },
);

test('a stopping node fails pending Lock and Campaign calls with UNAVAILABLE', inFull, async () => {
  const target = await startMember('raftdeck');
  closing.push(() => target.dispose());
  const clients = connect(target);
  await clients.grantAll(1n, 2n, 3n);
  await clients.lock('stop', 1n).response;
  const lock = clients.lock('stop', 2n);
  await clients.queued('stop', 1n, 2n);
  const campaign = clients.campaign('stop', 3n, 'x');
  await clients.queued('stop', 1n, 2n, 3n);
  const stopped = target.kill('SIGTERM');
  const expected = { code: status.UNAVAILABLE, message: 'etcdserver: server stopped' };
  expect(await failure(lock.response)).toEqual(expected);
  expect(await failure(campaign.response)).toEqual(expected);
  await stopped;
});
