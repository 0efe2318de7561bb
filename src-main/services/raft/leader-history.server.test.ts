/** Compares the leader history of the overview and the Raft view with etcd's own metric. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { hasLeader, openApp, TestClient } from '../testing/client.ts';

async function observe(members: number) {
  const etcds = (await TestCluster.start({ engine: 'etcd', count: members, fastElections: true }))
    .members;
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-leaders-'));
  const app = await openApp(join(dir, 'data'));
  onTestFinished(async () => {
    for (const etcd of etcds) etcd.signal('SIGCONT');
    await app.close();
    await Promise.all(etcds.map((etcd) => etcd.dispose()));
    await rm(dir, { recursive: true, force: true });
  });
  const client = new TestClient(app);
  const endpoints = etcds.map(({ clientUrl }) => clientUrl);
  const { id: clusterId } = await client.call('clusters.addRemote', { name: 'far', endpoints });
  const raft = client.open('raft.follow', { clusterId });
  const overviewWhen = (holds: (overview: ClusterOverview) => boolean, what: string) =>
    client.overviewWhere(clusterId, holds, what);
  const first = await overviewWhen(
    ({ leader, cluster }) =>
      cluster.health === 'healthy' && etcds.some(({ name }) => name === leader),
    'the leader is known by its name',
  );
  /** Returns the events of a Raft view that is at least as new as this overview. */
  const raftEvents = async ({ atMs }: ClusterOverview) =>
    (await until('a newer view', () => raft.items.find((view) => view.atMs > atMs))).events;
  return { etcds, client, clusterId, overviewWhen, first, raftEvents };
}

async function leaderChanges({ clientUrl }: TestMember): Promise<number> {
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  return Number(/^etcd_server_leader_changes_seen_total (\S+)$/m.exec(metrics)?.[1]);
}

const leaderEvents = ({ events }: ClusterOverview) =>
  events.filter(({ kind }) => /leader/i.test(kind));

test.skipIf(!hasEtcd)('reports no election for a leader that was only frozen', inFull, async () => {
  const { etcds, overviewWhen, first, raftEvents } = await observe(1);
  const etcd = etcds[0] as TestMember;
  etcd.signal('SIGSTOP');
  const silent = await overviewWhen(
    (o) => o.cluster.health === 'unreachable',
    'the member is silent',
  );
  etcd.signal('SIGCONT');
  const after = await overviewWhen(hasLeader, 'the member responds again');

  expect(leaderEvents(silent)).toHaveLength(1);
  expect(leaderEvents(after)).toHaveLength(await leaderChanges(etcd));
  expect(after).toMatchObject({ leaderSinceMs: first.leaderSinceMs, isLeaderSinceExact: false });
  const kinds = new Set((await raftEvents(after)).map(({ kind }) => kind));
  expect(kinds).toEqual(new Set(['leaderKnown', 'unreachable', 'reachable']));
});

test.skipIf(!hasEtcd)('reports a real election in both views alike', inFull, async () => {
  const { etcds, overviewWhen, first, raftEvents } = await observe(3);
  const frozen = etcds.find(({ name }) => name === first.leader) as TestMember;
  const witness = etcds.find((etcd) => etcd !== frozen) as TestMember;
  frozen.signal('SIGSTOP');
  await overviewWhen((o) => hasLeader(o) && o.leader !== first.leader, 'another member leads');
  frozen.signal('SIGCONT');
  const after = await overviewWhen(
    (o) => hasLeader(o) && o.voting.up === 3,
    'the old leader follows',
  );

  const elections = after.events.filter(({ kind }) => kind === 'leader');
  expect(elections.length).toBeGreaterThanOrEqual(2);
  // An overloaded machine may hold further elections, and the app may miss some of those.
  expect(elections.length).toBeLessThanOrEqual(await leaderChanges(witness));
  const { node, atMs, detail } = elections[0] as (typeof elections)[number];
  expect(detail).not.toHaveProperty('unseen');
  const won = (await raftEvents(after)).filter((e) => e.kind === 'role' && e.term === detail.term);
  expect(won).toMatchObject([{ node, atMs, ...detail }]);
});

test.skipIf(!hasEtcd)('keeps the name of a leader that has been removed', inFull, async () => {
  const { client, clusterId, overviewWhen, first, raftEvents } = await observe(3);
  const id = first.nodes.find(({ name }) => name === first.leader)?.memberId ?? '';
  await raftEvents(first);
  await client.call('members.remove', { clusterId, id, insist: true });
  const after = await overviewWhen(
    (o) => hasLeader(o) && o.nodes.every(({ memberId }) => memberId !== id),
    'it is gone',
  );
  const members = (await raftEvents(after)).map(({ member }) => member);
  expect(members).toContain(first.leader);
  expect(members).not.toContain(id);
});
