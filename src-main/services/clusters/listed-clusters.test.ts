// @module-tag integration
/** Holds the cost of clusters that only the list shows, and what still works for them, on a fake clock. */
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import {
  LeaseLeasesResponse,
  MemberListResponse,
  RangeResponse,
  StatusResponse,
} from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { removeDir, tempDir } from '#test/support/cluster.ts';
import { Collector } from '../diagnosis/collect/collector.ts';
import { VisitHistory } from '../diagnosis/collect/visit-history.ts';
import { MetricsSource } from '../shared/metrics-source.ts';
import { Metrics } from '../shared/prometheus-text.ts';
import { Cluster } from './cluster.ts';
import { ClusterAppearances } from './cluster-appearances.ts';
import { ClusterSet } from './cluster-set.ts';

const STEP_MS = 200;
const MINUTE_MS = 60_000;
const MB = 1_000_000;
const QUOTA_BYTES = 2_000 * MB;
const TRAITS = { engine: null, throwAway: false, readOnly: false, guarded: false };

/** A cluster of one member. */
class Server {
  isDown = false;
  errors: string[] = [];
  revision = 1;
  sizeBytes = 100 * MB;
  bytesPerMs = 0;
  readonly requests: { method: string; atMs: number }[] = [];

  count(method: string, sinceMs: number): number {
    return this.requests.filter((one) => one.method === method && one.atMs > sinceMs).length;
  }
}

/** Responds in place of the servers, whose URLs are sockets that do not exist. */
function simulate(servers: ReadonlyMap<string, Server>, clock: FakeClock): void {
  const receive = async (method: string, url = ''): Promise<Server> => {
    const server = servers.get(url) as Server;
    server.requests.push({ method, atMs: clock.nowMs() });
    if (!server.isDown) return server;
    const rule = { code: 'Unavailable', outcome: 'unsent', elsewhere: true } as const;
    throw new RemoteError({ ...rule, endpoint: url }, 'refused');
  };
  const respondWith = <T>(method: string, response: T) =>
    async function (this: EtcdConnection): Promise<T> {
      await receive(method, this.endpoints[0]);
      return response;
    };
  const etcd = EtcdConnection.prototype;
  vi.spyOn(etcd, 'status').mockImplementation(async (url) => {
    const { revision, sizeBytes, errors } = await receive('Status', url);
    return StatusResponse.fromPartial({
      header: { clusterId: 9n, memberId: 1n, revision },
      leader: 1n,
      raftTerm: 2,
      version: '3.6.99',
      dbSize: sizeBytes,
      dbSizeInUse: sizeBytes,
      dbSizeQuota: BigInt(QUOTA_BYTES),
      errors,
    });
  });
  const members = [{ ID: 1n, name: 'm1', peerURLs: ['http://m1.invalid:2380'] }];
  const list = MemberListResponse.fromPartial({ members });
  vi.spyOn(etcd, 'memberList').mockImplementation(respondWith('MemberList', list));
  vi.spyOn(etcd, 'range').mockImplementation(respondWith('Range', RangeResponse.create()));
  vi.spyOn(etcd, 'rangeAt').mockImplementation(respondWith('Range', RangeResponse.create()));
  vi.spyOn(etcd, 'leases').mockImplementation(respondWith('Leases', LeaseLeasesResponse.create()));
  vi.spyOn(etcd, 'connect').mockReturnValue();
  vi.spyOn(VisitHistory.prototype, 'of').mockReturnValue([]);
  vi.spyOn(MetricsSource.prototype, 'scrape').mockImplementation(async (url) => {
    await receive('scrape', url);
    return { memberId: '1', metrics: new Metrics('etcd_server_has_leader 1') };
  });
}

/** Saves this many connections, and follows their list. */
async function followList(count: number) {
  const [clock, dir] = [new FakeClock(), tempDir()];
  const set = new ClusterSet(await ClusterAppearances.open(dir, silentLogger), clock);
  await set.equipAll();
  const byUrl = new Map<string, Server>();
  simulate(byUrl, clock);
  const times = { clock, wallClockMs: () => clock.nowMs() };
  const saved = Array.from({ length: count }, (_, i) => {
    const id = `c${i}`;
    const profile = { id, endpoints: [`unix://${join(dir, id)}`], access: new Access({}, clock) };
    const traits = () => ({ ...TRAITS, name: id, color: null, group: null });
    const cluster = set.add(Cluster.remote(profile, traits, join(dir, 'operations', id), times));
    const server = new Server();
    byUrl.set(cluster.etcd.endpoints[0] ?? '', server);
    const summary = () => lists.at(-1)?.[i] as ClusterSummary;
    return { cluster, server, summary };
  });
  const lists: ClusterSummary[][] = [];
  set.follow((list) => lists.push(list));
  onTestFinished(() => {
    for (const { cluster } of saved) cluster.dispose();
    removeDir(dir);
  });
  /** Returns the time that has passed, which is less than `ms` if `isDone` became true. */
  const pass = async (ms: number, isDone = () => false): Promise<number> => {
    const startMs = clock.nowMs();
    while (clock.nowMs() - startMs < ms && !isDone()) {
      await new Promise(setImmediate);
      for (const { server } of saved) server.sizeBytes += server.bytesPerMs * STEP_MS;
      clock.advance(STEP_MS);
    }
    return clock.nowMs() - startMs;
  };
  /** Returns how many polls the server gets in the next minute. */
  const countPolls = async (server: Server): Promise<number> => {
    const startMs = clock.nowMs();
    await pass(MINUTE_MS);
    // Each round of the diagnosis has one scrape and two Status requests.
    return server.count('Status', startMs) - 2 * server.count('scrape', startMs);
  };
  return { saved, first: saved[0] as (typeof saved)[number], lists, clock, pass, countPolls };
}

/** Returns one cluster that has not been used, and was polled ten seconds ago. */
async function followResting() {
  const scene = await followList(1);
  await scene.pass(2 * MINUTE_MS + 12_000);
  expect(scene.first.summary().health).toBe('healthy');
  return { ...scene, ...scene.first };
}

afterEach(() => vi.restoreAllMocks());

it('contacts the opened cluster first, and then the others one after another', async () => {
  const { saved, lists, pass } = await followList(4);
  expect(lists.map((list) => list.map(({ health }) => health))).toEqual([
    Array(4).fill('starting'),
  ]);
  saved[2]?.cluster.follow(() => {});
  await pass(10_000);
  expect(saved.map(({ server }) => server.requests[0]?.atMs)).toEqual([2_000, 2_400, 0, 2_800]);
  expect(saved.map(({ summary }) => summary().health)).toEqual(Array(4).fill('healthy'));
});

it('limits the requests of ten idle minutes, and sends no list meanwhile', async () => {
  const { server, lists, clock, pass } = await followResting();
  const [startMs, sent] = [clock.nowMs(), lists.length];
  await pass(10 * MINUTE_MS);
  const counts = ['Status', 'MemberList', 'scrape'].map((one) => server.count(one, startMs));
  expect(counts).toEqual([24, 2, 2]);
  expect(lists.length).toBe(sent);
});

it('diagnoses no other cluster when one changes', async () => {
  const { first, lists, pass } = await followList(5);
  // No other cluster has a poll of its own in the seconds that follow.
  await pass(45_000);
  const observations = vi.spyOn(Collector.prototype, 'observations');
  const sent = lists.length;
  first.server.isDown = true;
  first.cluster.retry();
  await pass(2_000);
  expect(lists.length).toBeGreaterThan(sent);
  expect(new Set(observations.mock.contexts).size).toBe(1);
});

it.each<[string, Partial<Server>, Partial<ClusterSummary>]>([
  ['an outage', { isDown: true }, { health: 'unreachable' }],
  ['an alarm', { errors: ['memberID:1 alarm:NOSPACE '] }, { alarms: ['NOSPACE'] }],
])('lists %s with the next poll', async (_, fault, expected) => {
  const { server, summary, pass } = await followResting();
  Object.assign(server, fault);
  await pass(21_000);
  expect(summary()).toMatchObject(expected);
});

it('polls closely for a minute after a change, and for as long as a problem is critical', async () => {
  const { server, pass, countPolls } = await followResting();
  server.errors = ['memberID:1 alarm:NOSPACE '];
  await pass(5 * MINUTE_MS);
  expect(await countPolls(server)).toBeGreaterThan(8);
  server.errors = [];
  expect(await countPolls(server)).toBeGreaterThan(8);
  await pass(20_000);
  expect(await countPolls(server)).toBe(2);
});

it('dates a change in History to within one poll', async () => {
  const { cluster, server, clock, pass } = await followResting();
  const changedAtMs = clock.nowMs();
  server.revision = 2;
  await pass(5 * MINUTE_MS);
  const [range] = cluster.revisionTimes.findRanges([2]);
  expect(range?.afterMs).toBeLessThanOrEqual(changedAtMs);
  expect(range?.atMs).toBeGreaterThanOrEqual(changedAtMs);
  expect((range?.atMs ?? 0) - (range?.afterMs ?? 0)).toBeLessThanOrEqual(30_000);
});

it('warns within two minutes of a database that starts to fill up', async () => {
  const { server, summary, pass } = await followResting();
  server.bytesPerMs = MB / 1_000;
  await pass(2 * MINUTE_MS, () => summary().quotaWarning !== undefined);
  expect(summary().quotaWarning?.fullInMinutes).toBeCloseTo(30, -1);
});

it.each([
  ['closely', 3, 12],
  ['rarely', 5, 2],
])('polls %s if the growth would reach the quota in %i hours', async (_, hours, polls) => {
  const { server, pass, countPolls } = await followResting();
  server.bytesPerMs = (QUOTA_BYTES - server.sizeBytes) / (hours * 60 * MINUTE_MS);
  await pass(2 * MINUTE_MS);
  expect(await countPolls(server)).toBe(polls);
});

it('warns of a database that is near its quota from the start, and keeps polling it closely', async () => {
  const { first, pass, countPolls } = await followList(1);
  first.server.sizeBytes = 0.85 * QUOTA_BYTES;
  await pass(5 * MINUTE_MS);
  expect(first.summary().quotaWarning?.percent).toBe(85);
  expect(await countPolls(first.server)).toBe(12);
});

it('shows no old health to a view that opens the cluster', async () => {
  const { cluster, server, pass } = await followResting();
  server.isDown = true;
  const healths: string[] = [];
  cluster.follow((overview) => healths.push(overview.cluster.health));
  await pass(1_000);
  expect([...new Set(healths)]).toEqual(['starting', 'unreachable']);
});

it('gives a call the current state, without any time passing before its poll', async () => {
  const { cluster, server, summary, clock, pass } = await followResting();
  server.revision = 7;
  cluster.monitor.use().dispose();
  expect(server.count('Status', clock.nowMs() - 1)).toBe(1);
  expect(summary().health).toBe('starting');
  expect(cluster.monitor.applied()).toBeNull();
  const fresh = cluster.monitor.freshOverview();
  await pass(1_000);
  expect((await fresh).revision).toBe(7);
  expect(summary().health).toBe('healthy');
});

it('polls closely while a stream such as a watch is open, and for two minutes afterwards', async () => {
  const { cluster, server, pass, countPolls } = await followResting();
  const usage = cluster.monitor.use();
  await pass(5 * MINUTE_MS);
  expect(await countPolls(server)).toBe(12);
  usage.dispose();
  expect(await countPolls(server)).toBe(12);
  await pass(MINUTE_MS);
  expect(await countPolls(server)).toBe(2);
});

it('checks the other unreachable clusters when one is reachable again', async () => {
  const { saved, first, pass } = await followList(4);
  for (const { server } of saved) server.isDown = true;
  await pass(5 * MINUTE_MS);
  for (const { server } of saved) server.isDown = false;
  first.cluster.follow(() => {});
  await pass(8_000);
  expect(saved.map(({ summary }) => summary().health)).toEqual(Array(4).fill('healthy'));
});
