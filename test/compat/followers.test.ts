/** Tests what a follower's client sees right after a write through the leader. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { call, failure, type GrpcClients, WatchCall } from './support/grpc.ts';
import { bytes } from './support/ops.ts';

let cluster: TestCluster;
let leader: GrpcClients;
let follower: GrpcClients;
beforeAll(async () => {
  cluster = await TestCluster.start({ count: 3, fastElections: true });
  const leads = await cluster.leader();
  leader = leads.clients;
  follower = (cluster.others(leads)[0] as TestMember).clients;
});
afterAll(() => cluster.dispose());

const ROUNDS = 50;

test(
  'a follower waits for a revision that it has not applied yet before serving a read at it',
  inFull,
  async () => {
    for (let i = 0; i < ROUNDS; i++) {
      const revision = (await leader.set('ahead', `${i}`)).header?.revision ?? 0;
      const key = bytes('ahead');
      const { kvs } = await follower.range({ key, revision, serializable: true });
      expect(`${kvs[0]?.value}`).toBe(`${i}`);
    }
  },
);

test('a follower cancels a watch that starts at a compacted revision', inFull, async () => {
  const revision = (await leader.set('compacted', 'v')).header?.revision ?? 0;
  await leader.compact(revision);
  const old = { key: bytes('compacted'), revision: revision - 1, serializable: true };
  await until('the follower has applied the compaction', () =>
    follower.range(old).then(
      () => undefined,
      () => true,
    ),
  );
  const watch = new WatchCall(follower);
  watch.create({ key: bytes('compacted'), startRevision: revision - 1 });
  const cancelled = () => watch.received.find(({ canceled }) => canceled);
  expect((await until('the watch is cancelled', cancelled)).compactRevision).toBe(revision);
  watch.close();
});

test('a snapshot from a follower contains all previously acknowledged writes', inFull, async () => {
  for (let i = 0; i < 5; i++) {
    const value = `acknowledged ${i}`;
    await leader.set('saved', value);
    const parts: Buffer[] = [];
    for await (const { blob } of follower.maintenance.snapshot({})) parts.push(blob);
    expect(Buffer.concat(parts).includes(value)).toBe(true);
  }
});

test(
  'a follower rejects the removal of an unknown member with "member not found"',
  inFull,
  async () => {
    const removal = call((...rest) => follower.cluster.memberRemove({ ID: 0n }, ...rest));
    expect((await failure(removal)).message).toBe('etcdserver: member not found');
  },
);
