import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { PeerLink } from '../support/link.ts';

const ALL = [0, 1, 2];
const ELECTION_MS = 1_000;

let cluster: TestCluster;
const links: PeerLink[] = [];
let ids: bigint[] = [];

afterEach(async () => {
  await cluster.dispose();
  for (const link of links.splice(0)) link.close();
});

async function start(): Promise<{ leader: number; followers: [number, number] }> {
  cluster = await TestCluster.start({
    count: 3,
    flags: ['--election-timeout', String(ELECTION_MS), '--heartbeat-interval', '100'],
    advertisePeer: async (peerUrl) => {
      const link = await PeerLink.to(Number(new URL(peerUrl).port));
      links.push(link);
      return `http://127.0.0.1:${link.port}`;
    },
  });
  const leader = await leaderOf();
  await cluster.at(leader).client.put('before', 'the cut');
  ids = await Promise.all(ALL.map(async (i) => (await up(i)).header?.memberId ?? 0n));
  for (const i of ALL)
    await until('every member has the key', async () => (await local(i)).get('before'));
  return { leader, followers: ALL.filter((i) => i !== leader) as [number, number] };
}

/** Returns the leader's index. This file identifies members by index. */
const leaderOf = async (among = ALL) =>
  cluster.members.indexOf(await cluster.leader(among.map((i) => cluster.at(i))));
const up = (i: number) =>
  until('status', () =>
    cluster
      .at(i)
      .client.status(2_000)
      .catch(() => undefined),
  );
const local = (i: number) => cluster.at(i).client.local('');

function cutOneWay(from: number, to: number): void {
  links[to]?.hold(ids[from] as bigint);
}

function isolate(member: number): void {
  for (const other of ALL.filter((i) => i !== member)) {
    cutOneWay(member, other);
    cutOneWay(other, member);
  }
}

function heal(): void {
  for (const link of links) for (const id of ids) link.release(id);
}

/** Returns the call's error, or undefined if it succeeds. */
const refusal = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => undefined,
    (reason: unknown) => reason,
  );

/** Waits until all three members have the same data, leader and term. */
async function expectEqual(): Promise<{ leader: bigint; term: number }> {
  return await until('all members agree', async () => {
    const states = await Promise.all(ALL.map(local));
    const [first, ...rest] = states.map((state) => JSON.stringify([...state]));
    if (rest.some((state) => state !== first)) return undefined;
    const statuses = await Promise.all(ALL.map(up));
    const leaders = new Set(statuses.map((s) => `${s.leader} ${s.raftTerm}`));
    const { leader, raftTerm } = statuses[0] as (typeof statuses)[0];
    return leaders.size === 1 && leader !== 0n ? { leader, term: raftTerm } : undefined;
  });
}

const TIMED_OUT = { code: status.UNAVAILABLE, details: 'etcdserver: request timed out' };

test('a partitioned leader steps down, and the majority continues without it', inFull, async () => {
  const { leader, followers } = await start();
  isolate(leader);
  // These puts reach the leader's log, but are never committed.
  const lost = Array.from({ length: 5 }, (_, i) =>
    refusal(cluster.at(leader).client.put(`lost/${i}`, 'v', 20_000)),
  );
  const read = refusal(cluster.at(leader).client.get('before', false, 20_000));
  const isCutOff = async () => (await up(leader)).leader === 0n || undefined;
  await until('the leader steps down', isCutOff);

  const successor = await leaderOf(followers);
  const { raftTerm } = await up(successor);
  for (let i = 0; i < 50; i++)
    await cluster.at(followers[i % 2] as number).client.put(`new/${i}`, 'v');

  expect(await read).toMatchObject(TIMED_OUT);
  expect((await cluster.at(leader).client.get('before', true)).kvs).toHaveLength(1);
  expect((await cluster.at(leader).client.get('new/0', true)).kvs).toHaveLength(0);
  for (const refused of await Promise.all(lost)) {
    expect(refused).toMatchObject({ code: status.UNAVAILABLE });
  }

  heal();
  const after = await expectEqual();
  expect(after).toEqual({ leader: ids[successor], term: raftTerm });
  const state = await local(leader);
  expect([...state.keys()].filter((key) => key.startsWith('lost/'))).toEqual([]);
  expect([...state.keys()].filter((key) => key.startsWith('new/'))).toHaveLength(50);
  await cluster.at(leader).client.put('through the former leader', 'v');
});

test(
  'a partitioned follower rejoins without raising the term or changing the leader',
  inFull,
  async () => {
    const { leader, followers } = await start();
    const [follower] = followers;
    const { raftTerm } = await up(leader);
    isolate(follower);
    await until(
      'the member has no leader',
      async () => (await up(follower)).leader === 0n || undefined,
    );
    const read = refusal(cluster.at(follower).client.get('before', false, 20_000));
    expect(await read).toMatchObject(TIMED_OUT);
    expect((await cluster.at(follower).client.get('before', true)).kvs).toHaveLength(1);
    expect(await refusal(cluster.at(follower).client.put('minority', 'v', 3_000))).toBeDefined();

    // The follower fails several elections meanwhile.
    await putFor(4 * ELECTION_MS, leader);
    expect((await up(follower)).raftTerm).toBe(raftTerm);
    heal();
    expect(await expectEqual()).toEqual({ leader: ids[leader], term: raftTerm });
  },
);

test('a follower that can send but not receive does not disrupt the leader', inFull, async () => {
  const { leader, followers } = await start();
  const [deaf, other] = followers;
  const { raftTerm } = await up(leader);
  cutOneWay(leader, deaf);
  cutOneWay(other, deaf);
  await until('the member has no leader', async () => (await up(deaf)).leader === 0n || undefined);
  await putFor(4 * ELECTION_MS, leader);
  expect(await up(leader)).toMatchObject({ leader: ids[leader], raftTerm });
  expect(await refusal(cluster.at(deaf).client.get('before', false, 20_000))).toMatchObject(
    TIMED_OUT,
  );
  heal();
  expect(await expectEqual()).toEqual({ leader: ids[leader], term: raftTerm });
});

test('a leader that can send but not receive is replaced', inFull, async () => {
  const { leader, followers } = await start();
  for (const follower of followers) cutOneWay(follower, leader);
  const successor = await leaderOf(followers);
  expect(successor).not.toBe(leader);
  for (let i = 0; i < 20; i++) await cluster.at(successor).client.put(`new/${i}`, 'v');
  expect(await refusal(cluster.at(leader).client.get('before', false, 20_000))).toBeDefined();
  heal();
  await expectEqual();
  expect((await local(leader)).size).toBe(21);
});

test(
  'a follower that can receive but not send keeps its leader, and writes continue',
  inFull,
  async () => {
    const { leader, followers } = await start();
    const [mute, other] = followers;
    const { raftTerm } = await up(leader);
    cutOneWay(mute, leader);
    cutOneWay(mute, other);
    await putFor(3 * ELECTION_MS, leader);
    expect(await up(mute)).toMatchObject({ leader: ids[leader], raftTerm });
    heal();
    expect(await expectEqual()).toEqual({ leader: ids[leader], term: raftTerm });
  },
);

test(
  'a linearizable read on a follower fails once when a new leader is elected',
  inFull,
  async () => {
    const { leader, followers } = await start();
    let running = true;
    const failures: unknown[] = [];
    let reads = 0;
    const readers = followers.map(async (i) => {
      while (running) {
        const response = await cluster
          .at(i)
          .client.get('before', false, 20_000)
          .catch((error) => {
            failures.push(error);
          });
        if (response?.kvs.length === 1) reads++;
      }
    });
    await until('reads flow', () => reads > 20 || undefined);
    await cluster.at(leader).kill('SIGKILL');
    await leaderOf(followers);
    const before = reads;
    await until('reads resume', () => reads > before + 20 || undefined);
    running = false;
    await Promise.all(readers);
    const leaderChanged = { code: status.UNAVAILABLE, details: 'etcdserver: leader changed' };
    expect(failures).toMatchObject([leaderChanged, leaderChanged]);
  },
);

/** Writes continuously to the leader. Every put must succeed. */
async function putFor(durationMs: number, leader: number): Promise<void> {
  const end = performance.now() + durationMs;
  for (let i = 0; performance.now() < end; i++) {
    await cluster.at(leader).client.put(`meanwhile/${i % 10}`, String(i), 20_000);
  }
}
