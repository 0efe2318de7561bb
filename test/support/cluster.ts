/**
 * Starts real servers for tests, either Raftdeck nodes or etcd. Only the test starts, stops or kills them:
 *
 *     const cluster = await TestCluster.start({ count: 3, fastElections: true });
 *     const leader = await cluster.leader();
 *     await leader.kill();
 *     await cluster.others(leader)[0]?.client.put('key', 'value');
 *     await leader.start();
 *     await cluster.dispose();
 */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD } from '#remote/testing/etcd.ts';
import { type Command, type ServerOptions, TestServer } from '#remote/testing/server.ts';
import { DEFAULT_ENGINE, type TestDatabase } from './database-engines.ts';
import { type Engine, TestMember } from './member.ts';
import type { TestPostgres } from './postgres.ts';
import { NODE_MAIN } from './tools.ts';

export * from './tools.ts';
export { type Engine, TestMember };

const OURS: Command = [process.execPath, NODE_MAIN];
export const COMMANDS: Record<Engine, Command> = {
  raftdeck: OURS,
  database: OURS,
  etcd: [ETCD, '--logger', 'zap'],
};

/** Runs a Raftdeck node with these flags and no others. */
export const runNode = (flags: readonly string[], options?: ServerOptions) =>
  new TestServer(COMMANDS.raftdeck, flags, options);

/** A node that stores its keys in a database rejects these flags. */
const RAFT_ONLY_FLAGS = [
  ...['data-dir', 'listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster'],
];

export interface ClusterOptions {
  /** Default: `raftdeck`. */
  engine?: Engine;
  /** The number of members. Default: 1. */
  count?: number;
  /** For a test that waits for an election or needs short leases; see `electionTimeoutMs`. */
  fastElections?: boolean;
  /** Added last for every member. If a flag is repeated, the last value wins. */
  flags?: readonly string[] | undefined;
  env?: NodeJS.ProcessEnv | undefined;
  /** For the engine `database`: a server that the test may break. Default: a shared one, or TEST_DATABASE_URL. */
  postgres?: TestPostgres;
  /** Replaces the engine's program, for example with another etcd version (etcd-versions.ts). */
  command?: Command | undefined;
  /** Replaces the main file of a Raftdeck node. */
  main?: string;
  /** Returns the client URL that member `i` advertises, which may differ from the one it listens on. */
  advertise?: (i: number, clientUrls: readonly string[]) => string;
  /** Returns the URL at which the others reach a member, such as a link that can be cut. Called in member order. */
  advertisePeer?: (peerUrl: string) => Promise<string>;
}

/**
 * A member that is starved of CPU for an election timeout starts an election in the middle of a test, so the default is
 * long. That does not delay a new Raftdeck cluster, which campaigns as soon as a majority is connected, but etcd waits
 * for a random part of the timeout. A cluster that cannot lose its leader gets a short timeout, because the minimum
 * lease TTL is 1.5 election timeouts.
 */
function electionTimeoutMs(engine: Engine, count: number, fastElections: boolean): number {
  if (count === 1 || engine === 'database') return 500;
  if (engine === 'etcd') return fastElections ? 1_000 : 2_000;
  return fastElections ? 500 : 5_000;
}

/** The members m0, m1, … of one cluster. */
export class TestCluster {
  readonly members: TestMember[];
  /** Set for the engine `database`, unless the test brings its own server. */
  readonly database: TestDatabase | undefined;

  private constructor(members: TestMember[], database?: TestDatabase) {
    this.database = database;
    this.members = members;
  }

  /** Gives each member a folder and ports, but starts nothing. */
  static async prepare(options: ClusterOptions = {}): Promise<TestCluster> {
    const { engine = 'raftdeck', count = 1, fastElections = false, main } = options;
    const { postgres } = options;
    const database = engine === 'database' && !postgres ? await DEFAULT_ENGINE.create() : undefined;
    const databaseUrl = postgres?.database() ?? database?.url;
    const command =
      options.command ?? (main === undefined ? COMMANDS[engine] : [process.execPath, main]);
    const args = [
      ...['--log-level', 'info', '--heartbeat-interval', '50'],
      ...['--election-timeout', String(electionTimeoutMs(engine, count, fastElections))],
      ...(options.flags ?? []),
    ];
    const env = { ...options.env, ...(databaseUrl && { ETCD_DATABASE_URL: databaseUrl }) };
    const urls = (await freePorts(2 * count)).map((port) => `http://127.0.0.1:${port}`);
    const [clientUrls, peerUrls] = [urls.slice(0, count), urls.slice(count)];
    const links: string[] = [];
    for (const url of peerUrls) links.push((await options.advertisePeer?.(url)) ?? url);
    const members = clientUrls.map(async (clientUrl, i) => {
      const dir = await mkdtemp(join(tmpdir(), 'raftdeck-etcd-'));
      const flags = {
        name: `m${i}`,
        'data-dir': join(dir, 'data'),
        'listen-client-urls': clientUrl,
        'advertise-client-urls': options.advertise?.(i, clientUrls) ?? clientUrl,
        'listen-peer-urls': peerUrls[i] as string,
        'initial-advertise-peer-urls': links[i] as string,
        'initial-cluster': links.map((url, k) => `m${k}=${url}`).join(','),
      };
      const member = new TestMember({ engine, dir, command, flags, args, env });
      for (const flag of engine === 'database' ? RAFT_ONLY_FLAGS : []) member.setFlag(flag, null);
      return member;
    });
    return new TestCluster(await Promise.all(members), database);
  }

  /** Resolves once every member serves. */
  static async start(options: ClusterOptions = {}): Promise<TestCluster> {
    const cluster = await TestCluster.prepare(options);
    try {
      await cluster.start();
      return cluster;
    } catch (error) {
      await cluster.dispose();
      throw error;
    }
  }

  get endpoints(): string[] {
    return this.members.map(({ clientUrl }) => clientUrl);
  }

  at(i: number): TestMember {
    const member = this.members[i];
    if (member === undefined) throw new Error(`there is no m${i}`);
    return member;
  }

  others(than: TestMember): TestMember[] {
    return this.members.filter((member) => member !== than);
  }

  /** Starts the members that are down and waits until they serve. */
  async start(): Promise<void> {
    const down = this.members.filter(({ hasEnded }) => hasEnded);
    await Promise.all(down.map((member) => member.start()));
  }

  /** Sends SIGKILL to all members. */
  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  /** Waits for a member that reports itself as leader. If several do, returns the one with the highest term. */
  leader(among: readonly TestMember[] = this.members, timeoutMs = 60_000): Promise<TestMember> {
    const find = async () => {
      const all = await Promise.all(
        among.map(async (member) => {
          const status = await member.client.status(500).catch(() => undefined);
          const leads = status !== undefined && status.leader === status.header?.memberId;
          return { member, term: leads ? status.raftTerm : 0 };
        }),
      );
      return all.filter(({ term }) => term > 0).sort((a, b) => b.term - a.term)[0]?.member;
    };
    return until('a leader', find, timeoutMs);
  }

  async dispose(): Promise<void> {
    await Promise.all(this.members.map((member) => member.dispose()));
    this.database?.drop();
  }
}

/** Starts a cluster of one member. */
export async function startMember(
  engine: Engine = 'raftdeck',
  flags: readonly string[] = [],
  options: ClusterOptions = {},
): Promise<TestMember> {
  return (await TestCluster.start({ engine, flags, ...options })).at(0);
}

/** Adds a learner of the same engine to a running cluster, and starts it. */
export async function addLearner(
  members: readonly TestMember[],
  options: ClusterOptions = {},
): Promise<TestMember> {
  const { engine } = members[0] as TestMember;
  const learner = (await TestCluster.prepare({ engine, ...options })).at(0);
  const connection = new EtcdConnection(members.map(({ clientUrl }) => clientUrl));
  try {
    const added = await connection.memberAdd({ peerURLs: [learner.peerUrl], isLearner: true });
    // The learner exits if it contacts a member that has not applied the change yet.
    for (const { clientUrl } of members) {
      const count = async () => (await connection.memberListAt(clientUrl)).members.length;
      await until('all know the learner', async () => (await count()) === added.members.length);
    }
    const names = added.members.map(({ name, peerURLs }) => `${name || 'learner'}=${peerURLs[0]}`);
    learner.setFlag('name', 'learner');
    learner.setFlag('initial-cluster', names.join(','));
    learner.setFlag('initial-cluster-state', 'existing');
    await learner.start();
    return learner;
  } finally {
    connection.dispose();
  }
}
