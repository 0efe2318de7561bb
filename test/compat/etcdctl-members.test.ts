import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import {
  type Engine,
  type Ran,
  etcdctl as runEtcdctl,
  TestCluster,
  type TestMember,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdWanted, NOT_COMPARED, raftdeckWanted } from './support/compat.ts';

/** The default timeouts of 2 and 5 s expire on a busy machine. */
const etcdctl = (endpoints: string[], ...args: string[]) =>
  runEtcdctl(endpoints, '--dial-timeout=25s', '--command-timeout=25s', ...args);

/** A running three-member cluster and a spare fourth member. */
interface Cluster {
  nodes: readonly TestMember[];
  spare: TestMember;
  endpoints: string[];
  stop(): Promise<void>;
}

async function startCluster(engine: Engine): Promise<Cluster> {
  const cluster = await TestCluster.prepare({ engine, count: 4 });
  const [spare] = cluster.members.slice(3) as [TestMember];
  const nodes = cluster.members.slice(0, 3);
  await Promise.all(nodes.map((node) => node.start(...initialCluster(nodes))));
  const endpoints = nodes.map(({ clientUrl }) => clientUrl);
  return { nodes, spare, endpoints, stop: () => cluster.dispose() };
}

const initialCluster = (members: readonly TestMember[]) => [
  '--initial-cluster',
  members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(),
];

/** Retries etcdctl while the cluster reports that its members have not been connected long enough. */
async function settled(cluster: Cluster, ...args: string[]): Promise<Ran> {
  return until(args.join(' '), () => {
    const ran = etcdctl(cluster.endpoints.slice(0, 1), ...args);
    if (ran.code === 0) return ran;
    if (/unhealthy cluster|in sync with leader/.test(ran.stderr)) return undefined;
    throw new Error(`etcdctl ${args.join(' ')}: ${ran.stderr}`);
  });
}

/** Masks IDs, addresses and sizes in etcdctl's output. The rest must match on both servers. */
function shape(cluster: Cluster, { code, stdout, stderr }: Ran): unknown {
  const ports = new Map<string, string>();
  for (const node of [...cluster.nodes, cluster.spare]) {
    ports.set(new URL(node.clientUrl).port, `<client ${node.name}>`);
    ports.set(new URL(node.peerUrl).port, `<peer ${node.name}>`);
  }
  const clean = (text: string) =>
    text
      .replace(/127\.0\.0\.1:(\d+)/g, (_, port: string) => ports.get(port) ?? port)
      .replace(/\b[0-9a-f]{12,16}\b/g, '<id>')
      .replace(/\d+(\.\d+)?(m|µ)?s\b/g, '<time>')
      .replace(/\d+(\.\d+)? [kM]?B/g, '<size>')
      .replace(/"$|^ETCD_INITIAL_CLUSTER="/gm, '')
      // Members are ordered by ID, which differs between clusters.
      .split(/\n|,(?=\w+=http)|(?<=\}),/)
      .map((line) => line.replace(/ +/g, ' ').trim())
      .sort();
  const error = clean(stderr)
    .find((line) => line.startsWith('Error:'))
    ?.replace(/<client m\d>/, '<client>');
  return { code, stdout: clean(stdout), error };
}

type Case = (cluster: Cluster) => Promise<unknown>;

const cases: [string, Case][] = [
  [
    'member list: prints the same members as on etcd',
    async (c) => shape(c, etcdctl(c.endpoints, 'member', 'list')),
  ],
  [
    'member list: prints the same JSON as on etcd',
    async (c) => {
      const { members } = JSON.parse(etcdctl(c.endpoints, 'member', 'list', '-w', 'json').stdout);
      return shape(c, {
        code: 0,
        stdout: JSON.stringify(members)
          .slice(1, -1)
          .replace(/\d{12,}/g, 'id'),
        stderr: '',
      });
    },
  ],
  [
    'endpoint health: --cluster reports the same members as on etcd through one endpoint',
    async (c) => shape(c, etcdctl(c.endpoints.slice(1, 2), 'endpoint', 'health', '--cluster')),
  ],
  [
    'endpoint status: all members report the same leader and term',
    async (c) => {
      const ran = etcdctl(c.endpoints, 'endpoint', 'status', '-w', 'json');
      const statuses = JSON.parse(ran.stdout.replace(/:(\d{16,})/g, ':"$1"')) as {
        Status: { header: { member_id: string; raft_term: number }; leader: string };
      }[];
      const terms = new Set(statuses.map(({ Status }) => Status.header.raft_term));
      const leaders = new Set(statuses.map(({ Status }) => Status.leader));
      const members = statuses.map(({ Status }) => Status.header.member_id);
      expect([terms.size, leaders.size, new Set(members).size]).toEqual([1, 1, 3]);
      expect(members).toContain([...leaders][0]);
      return Object.keys(statuses[0] as object);
    },
  ],
  [
    'endpoint hashkv: all members agree',
    async (c) => {
      for (let i = 0; i < 20; i++) etcdctl(c.endpoints, 'put', `key${i}`, `value${i}`);
      const same = await until('equal hashes', () => {
        const ran = etcdctl(c.endpoints, 'endpoint', 'hashkv');
        const hashes = ran.stdout
          .trim()
          .split('\n')
          .map((line) => line.split(', ')[1]);
        return hashes.length === 3 && new Set(hashes).size === 1 ? hashes[0] : undefined;
      });
      return same;
    },
  ],
  [
    'move-leader: transfers the leadership, and fails as on etcd for an unknown member or on a follower',
    async (c) => {
      const leaderOf = async () => (await (c.nodes[0] as TestMember).client.status()).leader;
      const before = await leaderOf();
      const ids = await Promise.all(
        c.nodes.map(async ({ client }) => (await client.status()).header?.memberId ?? 0n),
      );
      const target = ids.find((id) => id !== before) ?? 0n;
      const moved = etcdctl(c.endpoints, 'move-leader', target.toString(16));
      await until('the new leader', async () => ((await leaderOf()) === target ? true : undefined));
      const toUnknown = etcdctl(c.endpoints, 'move-leader', 'abc');
      const follower = c.nodes[ids.indexOf(before)] as TestMember;
      const atFollower = etcdctl([follower.clientUrl], 'move-leader', before.toString(16));
      return [moved, toUnknown, atFollower].map((ran) => shape(c, ran));
    },
  ],
  [
    'member: add, promote, update and remove print the same output as on etcd for a learner',
    async (c) => {
      const { spare } = c;
      // Only the member that made the change is guaranteed to have applied it.
      const first = c.endpoints.slice(0, 1);
      const added = await settled(
        c,
        'member',
        'add',
        'm3',
        '--learner',
        `--peer-urls=${spare.peerUrl}`,
      );
      const unstarted = etcdctl(first, 'member', 'list');
      const id = /Member +([0-9a-f]+) added/.exec(added.stdout)?.[1] ?? '';
      const early = etcdctl(first, 'member', 'promote', id);
      spare.run(...initialCluster([...c.nodes, spare]), '--initial-cluster-state', 'existing');
      await until('the learner has started', () =>
        etcdctl(c.endpoints, 'member', 'list').stdout.includes(`${id}, started, m3`)
          ? true
          : undefined,
      );
      // On a busy machine, the new member takes seconds to learn that it is a learner.
      const learner = await until('the learner responds to a read', () => {
        const ran = etcdctl([spare.clientUrl], 'get', 'key1');
        return ran.stderr.includes('deadline exceeded') ? undefined : ran;
      });
      const serializable = await until('the learner has the state', () => {
        const ran = etcdctl([spare.clientUrl], 'get', 'key1', '--consistency=s');
        return ran.stdout === '' ? undefined : ran;
      });
      const watching = etcdctl([spare.clientUrl], 'lease', 'list');
      const status = etcdctl([spare.clientUrl], 'endpoint', 'status');
      const promoted = await settled(c, 'member', 'promote', id);
      const again = etcdctl(first, 'member', 'promote', id);
      const updated = await settled(c, 'member', 'update', id, `--peer-urls=${spare.peerUrl}`);
      const list = etcdctl(first, 'member', 'list');
      const removed = await settled(c, 'member', 'remove', id);
      const { code } = await spare.process.exit;
      const gone = etcdctl(first, 'member', 'remove', id);
      expect(status.code).toBe(0);
      const rest = [promoted, again, updated, list, removed, gone];
      return [
        ...[added, unstarted, early, learner, serializable, watching, ...rest].map((ran) =>
          shape(c, ran),
        ),
        code,
      ];
    },
  ],
];

describe.runIf(has('etcdctl'))('etcdctl on three members', inFull, () => {
  const clusters = new Map<Engine, Cluster>();
  beforeAll(async () => {
    if (raftdeckWanted) clusters.set('raftdeck', await startCluster('raftdeck'));
    if (etcdWanted) clusters.set('etcd', await startCluster('etcd'));
  });
  afterAll(async () => {
    for (const cluster of clusters.values()) await cluster.stop();
  });
  for (const [name, run] of cases) {
    it(name, async ({ skip }) => {
      const [ours, theirs] = [clusters.get('raftdeck'), clusters.get('etcd')];
      const expected = theirs && (await run(theirs));
      const actual = ours && (await run(ours));
      skip(theirs === undefined, NOT_COMPARED);
      if (ours !== undefined) expect(actual).toEqual(expected);
    });
  }
});
