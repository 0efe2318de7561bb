/** Checks of cluster and member status, and of maintenance operations. */
import { expect } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { until } from '#base/testing/wait.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { bytes, text } from '#services/testing/client.ts';
import type { TestMember } from '../support/cluster.ts';
import type { Check } from './checks.ts';
import { below, ROOT, type Scene } from './scene.ts';
import { copyData, restoreData } from './topologies.ts';

/** The number of consecutive polls that must agree, to detect a flickering view. */
const OVERVIEWS = 3;
const MIB = 1024 * 1024;
/** Longer than both the write timeout and the time for which the app avoids a failed member. */
const HANGING_MS = 12_000;

/** The diagnosis warns about etcd 3.5.4, which can corrupt data. */
const healthOf = ({ server, topology }: Scene) =>
  server.name === '3.5.4' ? 'degraded' : topology.health;

function overviewOf(scene: Scene): Promise<ClusterOverview> {
  const health = healthOf(scene);
  // Some releases report their status, which includes the leader, only to root.
  const isRight = ({ cluster, leader, nodes }: ClusterOverview) =>
    cluster.health === health && (leader !== null || nodes.every((n) => n.reach === 'refuses'));
  return scene.client.overviewWhere(
    scene.clusterId,
    isRight,
    `the cluster is ${health} and has a leader`,
  );
}

const reachesOf = ({ nodes }: ClusterOverview) =>
  nodes
    .map((node) => node.reach)
    .sort()
    .join(' ');

/** A cluster is also degraded without a finding, while a member makes no progress. */
function evidenceOf({ cluster, nodes }: ClusterOverview): string {
  return JSON.stringify({ findings: cluster.findings, nodes });
}

async function reportsHealth(scene: Scene): Promise<void> {
  const [health, { reach, spare }] = [healthOf(scene), scene.topology];
  await overviewOf(scene);
  // The cluster may be reported healthy before every member has been polled.
  const isPolled = (overview: ClusterOverview) => reach.test(reachesOf(overview));
  await scene.client.overviewWhere(
    scene.clusterId,
    isPolled,
    `the members' reachability matches ${reach}`,
  );
  const stream = scene.open('cluster.overview', {});
  const overviews = await until('several overviews arrive', () =>
    stream.items.length >= OVERVIEWS ? stream.items : undefined,
  ).finally(stream.close);
  for (const overview of overviews) {
    expect(overview, evidenceOf(overview)).toMatchObject({
      cluster: { health },
      noLeaderSinceMs: null,
    });
    expect(reachesOf(overview)).toMatch(reach);
    expect(new Set(overview.nodes.map(({ name }) => name)).size).toBe(overview.nodes.length);
    expect(overview.nodes.filter(({ role }) => role === 'leader').length).toBeLessThanOrEqual(1);
    if (spare !== null) expect(overview.voting.spare).toBe(spare);
  }
  const alarming = overviews
    .at(-1)
    ?.events.filter(({ kind }) => /^(noLeader|unreachable)$/.test(kind));
  expect(alarming).toHaveLength(scene.topologyName === 'paused' ? 1 : 0);
}

/** The leader's ID is reported even if the leader is unreachable. */
async function listsMembers(scene: Scene): Promise<void> {
  await overviewOf(scene);
  const { members, leaderId } = await scene.call('members.list', {});
  const actual = await Promise.all(scene.members.map((member) => statusOf(member, scene)));
  const ids = actual.flatMap((status) => (status ? [idToHex(status.header?.memberId ?? 0n)] : []));
  const listed = members.map(({ id }) => id);
  if (scene.topologyName === 'proxy') {
    // A proxy lists no members, so only those that have responded are known.
    expect(ids).toEqual(expect.arrayContaining(listed));
    return;
  }
  const leader = actual.find((status) => status?.leader)?.leader;
  expect(leaderId).toBe(leader === undefined ? null : idToHex(leader));
  expect(listed).toEqual(expect.arrayContaining(ids));
  expect(listed).toHaveLength(scene.members.length);
  const learners = members.filter(({ isLearner }) => isLearner);
  expect(learners).toHaveLength(scene.topologyName === 'learner' ? 1 : 0);
}

/** Learners report no hash, and only root may request one. */
async function comparesHashes(scene: Scene): Promise<void> {
  await overviewOf(scene);
  const { members, verdict } = await scene.call('storage.hashes', {});
  // Behind a proxy, members are discovered one at a time.
  if (scene.topologyName !== 'proxy') expect(members).toHaveLength(scene.members.length);
  const overview = await overviewOf(scene);
  const nodes = overview.nodes.filter(({ name }) => members.some((one) => one.name === name));
  expect(nodes).not.toEqual([]);
  const known = members.filter(({ hash }) => hash !== null);
  for (const { hash, error } of members) expect(hash === null).toBe(error !== null);
  const isReported = ({ reach, role }: NodeView) => reach === 'answers' && role !== 'learner';
  const mayAsk = scene.topologyName !== 'prefixUser';
  expect(known).toHaveLength(mayAsk ? nodes.filter(isReported).length : 0);
  expect(verdict).toBe(known.length > 1 ? 'equal' : 'unknown');
}

/** Defragmentation must reach the member that the app names. */
async function freesSpace(scene: Scene): Promise<void> {
  // A request of 1 MiB would exceed nginx's limit.
  const big = { key: bytes(`${ROOT}big`), value: new Uint8Array(MIB - 1024) };
  for (let i = 0; i < 6; i++) await scene.call('keys.put', big);
  const { revision } = await scene.call('keys.delete', { keys: [big.key] });
  await scene.call('storage.compact', { revision, physical: true });
  const old = scene.call('keys.get', { key: big.key, revision: revision - 2 });
  await expect(old).rejects.toMatchObject({ code: 'Compacted' });
  const { nodes } = await overviewOf(scene);
  const responding = nodes.filter(({ reach }) => reach === 'answers');
  expect(responding).not.toEqual([]);
  for (const node of responding) {
    // With a paused member, defragmenting another one costs the quorum.
    const insist = scene.topologyName === 'paused';
    const defragment = () => scene.call('storage.defragment', { node: node.name, insist });
    const refusal = refusalOf(scene, node);
    if (refusal !== null) {
      const outcome = () => defragment().then(String, ({ message }: Error) => message);
      // The app's polls advance a proxy's rotation too, so the calls of one attempt may all reach the same member.
      await until(
        'the defragmentation is refused',
        async () => refusal.test(await outcome()) || undefined,
      );
      continue;
    }
    // Compaction has finished on the member that got the request, but may still be running on the others.
    await until(`${node.name} is small`, async () => {
      await defragment();
      return ((await statusById(scene, node))?.dbSize ?? 4 * MIB) < 4 * MIB || undefined;
    });
  }
}

/** Returns the expected error where etcd itself cannot defragment the member, or null. */
function refusalOf({ topologyName }: Scene, { role }: NodeView): RegExp | null {
  const isBalanced = ['proxy', 'nginx', 'haproxy'].includes(topologyName);
  if (isBalanced) return /sends each request to a different member/;
  return role === 'learner' ? /is a learner/ : null;
}

interface Watch {
  items: readonly WatchItem[];
}
const isOpen = ({ items }: Watch) => items.some(({ kind }) => kind === 'opened');
const seenBy = ({ items }: Watch) =>
  items.flatMap((item) =>
    item.kind === 'events' ? item.events.map(({ value }) => text(value)) : [],
  );

/** If the app can reach several members, each watch uses a different one. */
async function watchesOverRestart(scene: Scene): Promise<void> {
  const watches = scene.members.map(() => scene.open('watch.open', below('watched/')));
  await until('the watches are open', () => watches.every(isOpen));
  await scene.put('watched/a', 'before');
  const [member] = scene.members as [TestMember];
  await member.kill();
  await member.start();
  await putAgain(scene, 'watched/a', 'after');
  for (const watch of watches) {
    await until('the watch resumes', () => seenBy(watch).includes('after'));
    expect([...new Set(seenBy(watch))]).toEqual(['before', 'after']);
    expect(watch.ends).toEqual([]);
    watch.close();
  }
}

async function testsConnection(scene: Scene): Promise<void> {
  const tests = await scene.client.call('clusters.testEndpoints', scene.access);
  expect(tests).toHaveLength(scene.access.endpoints.length);
  for (const test of tests) expect(test).toMatchObject({ ok: true, problem: null, error: null });
}

async function noticesRestore(scene: Scene): Promise<void> {
  const [member] = scene.members as [TestMember];
  await scene.put('life/a', 'first');
  await copyData(member);
  const begunAt = await putAgain(scene, 'life/a', 'lost');
  for (let i = 0; i < 20; i++) await scene.put('life/later', `${i}`);
  const watch = scene.open('watch.open', below('life/'));
  await until('the watch is open', () => isOpen(watch) || undefined);
  await restoreData(member);
  const isReported = () => watch.items.some(({ kind }) => kind === 'replaced') || undefined;
  await until('the watch reports that the store was replaced', isReported);
  expect(text((await scene.get('life/a'))?.value)).toBe('first');
  // The same revision now holds a different value. An edit started before the restore must not overwrite it.
  expect(await scene.put('life/a', 'rewritten')).toBe(begunAt);
  const edit = { expectModRevision: begunAt, expectValue: bytes('lost') };
  const late = scene.call('keys.put', { key: bytes(`${ROOT}life/a`), value: bytes(''), ...edit });
  await expect(late).rejects.toMatchObject({ code: 'Conflict' });
  const hasResumed = () => seenBy(watch).includes('rewritten') || undefined;
  await until('the watch reports the new write', hasResumed);
  watch.close();
}

/** Retries a put, because the first calls after a restart may fail. */
function putAgain(scene: Scene, key: string, value: string): Promise<number> {
  return until('a put succeeds again', () => scene.put(key, value).catch(() => undefined));
}

async function reportsPermissionDenied(scene: Scene): Promise<void> {
  const refused = { code: 'PermissionDenied' };
  const key = bytes('/other/a');
  const refusalsMs = async () => {
    const startedAtMs = performance.now();
    await expect(scene.call('keys.get', { key })).rejects.toMatchObject(refused);
    await expect(scene.call('keys.put', { key, value: key })).rejects.toMatchObject(refused);
    await expect(scene.call('keys.deletions', { key })).rejects.toMatchObject(refused);
    await expect(scene.call('keys.deleted', { prefix: key })).rejects.toMatchObject(refused);
    return performance.now() - startedAtMs;
  };
  // A busy machine may slow one attempt, but waiting for a timeout would slow both.
  expect(Math.min(await refusalsMs(), await refusalsMs())).toBeLessThan(5_000);
  const { members } = await scene.call('storage.hashes', {});
  expect(members).toMatchObject([
    { hash: null, error: expect.stringMatching(/permission denied/) },
  ]);
}

/** At most one write may fail before the app detects that a member hangs. */
async function writesPastHanging(scene: Scene): Promise<void> {
  const endpoints = scene.members.map(({ clientUrl }) => clientUrl);
  const { id } = await scene.client.call('clusters.addRemote', { name: 'all', endpoints });
  const input = { clusterId: id, key: bytes(`${ROOT}past`), value: bytes('') };
  const write = () => scene.client.call('keys.put', input).then(Boolean, () => false);
  const untilMs = performance.now() + HANGING_MS;
  let failed = 0;
  while (performance.now() < untilMs) if (!(await write())) failed += 1;
  expect(failed).toBeLessThanOrEqual(1);
}

async function statusOf(member: TestMember, { access }: Scene) {
  const connection = new EtcdConnection([member.clientUrl], { access: new Access(access) });
  try {
    return await connection.status(member.clientUrl, { timeoutMs: 3_000 }).catch(() => null);
  } finally {
    connection.dispose();
  }
}

async function statusById(scene: Scene, { memberId }: NodeView) {
  const all = await Promise.all(scene.members.map((member) => statusOf(member, scene)));
  return all.find((status) => idToHex(status?.header?.memberId ?? 0n) === memberId);
}

export const CLUSTER_CHECKS: readonly Check[] = [
  { title: 'reports a stable health status', run: reportsHealth },
  { title: 'lists the members', run: listsMembers },
  { title: 'tests the connection', run: testsConnection },
  { title: 'compares the hashes of the members', run: comparesHashes },
  {
    title: 'reports PermissionDenied promptly for keys outside the permissions of the user',
    run: reportsPermissionDenied,
    only: ['prefixUser'],
  },
  { title: 'keeps writing while a member hangs', run: writesPastHanging, only: ['paused'] },
  {
    title: 'compacts, and defragments the selected member',
    run: freesSpace,
    // Only root may compact or defragment.
    except: ['prefixUser'],
  },
  // Behind a gateway, the restart moves the app to another member, and the overview follows only later. The checks that
  // choose a member from the overview must therefore come first.
  { title: 'resumes watches after a member restarts', run: watchesOverRestart },
  {
    title: 'detects that the cluster was restored from a backup',
    run: noticesRestore,
    only: ['restored'],
  },
];
