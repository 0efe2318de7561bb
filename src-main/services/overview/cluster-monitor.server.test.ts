import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Access } from '#remote/access.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';
import { startMember, TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { ClusterMonitor } from './cluster-monitor.ts';
import type { MemberAddress } from './member-list.ts';

const TRAITS: ClusterTraits = {
  name: 'dev',
  engine: 'bundled' as const,
  throwAway: false,
  readOnly: false,
  guarded: false,
  color: null,
  group: null,
};

const STOPPED: NodeSnapshot = {
  name: '',
  state: 'stopped',
  sinceMs: 0,
  pid: null,
  startedAtMs: null,
  adopted: false,
  paused: false,
  restarts: 0,
  nextRestartAtMs: null,
  lastExit: null,
  clientUrl: '',
  peerUrl: '',
  dataDir: '',
};

const remoteMember = (name: string, url: string): MemberAddress => ({
  name,
  urls: [url],
  peerUrl: null,
  memberId: null,
  isLearner: false,
  process: null,
});

test("reports the revision of the app's own write without waiting for a poll", async () => {
  const clock = new FakeClock();
  const monitor = new ClusterMonitor({
    id: 'dev',
    kind: 'local',
    traits: () => TRAITS,
    endpoints: () => [],
    members: { current: () => [], refresh: async () => {}, reset: () => {} },
    access: new Access(),
    clock,
    wallClockMs: () => 0,
  });
  const reported: (number | null)[] = [];
  monitor.follow(({ revision }) => reported.push(revision));
  for (const revision of [7, 8, 6]) monitor.noteRevision(revision);
  clock.advance(100);
  expect(reported.at(-1)).toBe(8);
  const before = reported.length;
  // A burst of writes produces one notification.
  for (let revision = 9; revision < 50; revision++) monitor.noteRevision(revision);
  clock.advance(100);
  expect(reported.slice(before)).toEqual([49]);
  monitor.dispose();
});

test('reports a paused node without waiting for its first request to time out', async () => {
  const [clock, url] = [new FakeClock(), `http://${await closedEndpoint()}`];
  const process = { ...STOPPED, state: 'running', pid: 7, paused: true, clientUrl: url } as const;
  const node = { ...remoteMember('n1', url), peerUrl: 'http://n1:2380', process };
  const monitor = new ClusterMonitor({
    id: 'dev',
    kind: 'local',
    traits: () => TRAITS,
    endpoints: () => [url],
    members: { current: () => [node], refresh: async () => {}, reset: () => {} },
    access: new Access(),
    clock,
    wallClockMs: () => 1_000,
  });
  monitor.follow(() => {});
  clock.advance(100);
  expect(monitor.overview().cluster.health).toBe('noQuorum');
  monitor.dispose();
});

test('tracks since when too few nodes run for a quorum, even without subscribers', () => {
  const [clock, wall] = [new FakeClock(), { nowMs: 1_000 }];
  const node = (name: string, isUp: boolean): MemberAddress => ({
    ...remoteMember(name, ''),
    urls: [],
    peerUrl: `http://${name}:2380`,
    process: { ...STOPPED, ...(isUp ? { state: 'running', pid: 7 } : {}), name },
  });
  let nodes = [node('n1', true), node('n2', false), node('n3', false)];
  const monitor = new ClusterMonitor({
    id: 'dev',
    kind: 'local',
    traits: () => TRAITS,
    endpoints: () => [],
    members: { current: () => nodes, refresh: async () => {}, reset: () => {} },
    access: new Access(),
    clock,
    wallClockMs: () => wall.nowMs,
  });
  const sinceMs = () => {
    const following = monitor.follow(() => {});
    clock.advance(100);
    following.dispose();
    return monitor.overview().noLeaderSinceMs;
  };
  const become = (nowMs: number, isUp: boolean) => {
    wall.nowMs = nowMs;
    nodes = nodes.with(1, node('n2', isUp));
    monitor.poke();
  };
  expect(sinceMs()).toBe(1_000);
  wall.nowMs = 60_000;
  expect(sinceMs()).toBe(1_000);
  // With two of three nodes running, there may have been a leader.
  become(70_000, true);
  become(80_000, false);
  wall.nowMs = 90_000;
  expect(sinceMs()).toBe(80_000);
  monitor.dispose();
});

test.skipIf(!hasEtcd)(
  'marks the start of a leadership as exact only if the election was observed',
  async () => {
    const etcd = await startMember('etcd');
    const urls = [etcd.clientUrl];
    const monitor = new ClusterMonitor({
      id: 'far',
      kind: 'remote',
      traits: () => TRAITS,
      endpoints: () => urls,
      members: {
        current: () => [remoteMember('m0', etcd.clientUrl)],
        refresh: async () => {},
        reset: () => {},
      },
      access: new Access(),
      clock: systemClock,
      wallClockMs: Date.now,
    });
    let seen: ClusterOverview | undefined;
    const following = monitor.follow((overview) => {
      seen = overview;
    });
    const leads = () => (seen?.leader === 'm0' ? seen : undefined);
    try {
      const atFirst = await until('the leader is known', leads);
      expect(atFirst.isLeaderSinceExact).toBe(false);
      expect(atFirst.events[0]).toMatchObject({ kind: 'leader', detail: { unseen: 1 } });
      await etcd.kill();
      await until('the loss of the leader counts', () => seen?.noLeaderSinceMs ?? undefined);
      await etcd.start();
      const later = await until('it leads again', leads);
      // The app saw only silence, so it cannot know how long there was no leader.
      const [back, before] = later.events.filter(({ kind }) => /leader/i.test(kind));
      expect(Object.keys(back?.detail ?? {})).toEqual([
        'term',
        later.isLeaderSinceExact ? 'withinMs' : 'electedWithinMs',
      ]);
      expect(before).toEqual(atFirst.events[0]);
    } finally {
      following.dispose();
      monitor.dispose();
      await etcd.dispose();
    }
  },
);

test.skipIf(!hasEtcd)(
  'does not report members as unreachable before their first poll, but does after they stop',
  inFull,
  async () => {
    const etcds = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    const urls = etcds.map(({ clientUrl }) => clientUrl);
    const monitor = new ClusterMonitor({
      id: 'far',
      kind: 'remote',
      traits: () => TRAITS,
      endpoints: () => urls,
      members: {
        current: () => urls.map((url, i) => remoteMember(`m${i}`, url)),
        refresh: async () => {},
        reset: () => {},
      },
      access: new Access(),
      clock: systemClock,
      wallClockMs: Date.now,
    });
    const healths: string[] = [];
    const following = monitor.follow(({ cluster }) => healths.push(cluster.health));
    try {
      await until('all members have responded', () => healths.includes('healthy'));
      expect(healths[0]).toBe('starting');
      expect(healths).not.toContain('unreachable');
      expect(healths).not.toContain('noQuorum');
      await Promise.all(etcds.slice(1).map((etcd) => etcd.kill()));
      await until('the quorum is lost', () => healths.at(-1) === 'noQuorum');
      await etcds[0]?.kill();
      await until('the last one is gone', () => healths.at(-1) === 'unreachable');
    } finally {
      following.dispose();
      monitor.dispose();
      await Promise.all(etcds.map((etcd) => etcd.dispose()));
    }
  },
);

test.skipIf(!hasEtcd)(
  'polls mostly the leader of an idle cluster, and detects a new leader',
  inFull,
  async () => {
    const etcds = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    const nodes = etcds.map(({ clientUrl }, i): MemberAddress => {
      const process = {
        ...STOPPED,
        name: `n${i}`,
        state: 'running' as const,
        pid: i + 1,
        clientUrl,
      };
      return { ...remoteMember(`n${i}`, clientUrl), peerUrl: clientUrl, process };
    });
    const monitor = new ClusterMonitor({
      id: 'dev',
      kind: 'local',
      traits: () => TRAITS,
      endpoints: () => [],
      members: { current: () => nodes, refresh: async () => {}, reset: () => {} },
      access: new Access(),
      clock: systemClock,
      wallClockMs: Date.now,
    });
    const following = monitor.follow(() => {});
    const leaderIs = (holds: (name: string) => boolean) => {
      const { leader } = monitor.overview();
      return leader !== null && holds(leader) ? leader : undefined;
    };
    const timesAsked = async ({ clientUrl }: TestMember) => {
      const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
      return Number(/^grpc_server_started_total\{.*"Status".*\} (\S+)$/m.exec(metrics)?.[1]);
    };
    try {
      const first = await until('the leader is known', () => leaderIs(() => true));
      const at = nodes.findIndex(({ name }) => name === first);
      await until('the leader was asked more often', async () => {
        const asked = await Promise.all(etcds.map(timesAsked));
        const most = Math.max(...asked.filter((_, i) => i !== at));
        return (asked[at] ?? 0) - most >= 4 || undefined;
      });
      etcds[at]?.signal('SIGSTOP');
      await until('another one leads', () => leaderIs((name) => name !== first));
      etcds[at]?.signal('SIGCONT');
    } finally {
      following.dispose();
      monitor.dispose();
      await Promise.all(etcds.map((etcd) => etcd.dispose()));
    }
  },
);
