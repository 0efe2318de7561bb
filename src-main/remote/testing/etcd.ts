/** A real etcd for tests: the client is right if it works with what we did not write. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../base/testing/free-ports.ts';
import { EtcdConnection } from '../connection.ts';
import { type Command, eventually, type ServerExit, TestServer } from './server.ts';

export { eventually } from './server.ts';

export const ETCD = process.env.ETCD_PATH ?? '/usr/bin/etcd';
export const hasEtcd = existsSync(ETCD);
if (!hasEtcd) console.warn(`SKIPPED: tests against a real etcd. There is none at ${ETCD}.`);

export interface EtcdOptions {
  args?: readonly string[] | undefined;
  /** Another version (test/support/etcd-versions.mjs), or one of our nodes, which take the same flags. */
  command?: Command;
  env?: NodeJS.ProcessEnv | undefined;
  /** What member `i` tells clients to call it at, which need not be where it listens. */
  advertise?: (i: number, clientUrls: readonly string[]) => string;
  /** Where the other members are to reach the one that listens there, as through a slow link; asked in their order. */
  advertisePeer?: ((peerUrl: string) => Promise<string>) | undefined;
}

/** What one member is started with. */
export interface MemberSpec {
  dir: string;
  flags: Record<string, string>;
  options: EtcdOptions;
}

/** For the members of one new cluster, each with a folder and ports of its own. */
export async function memberSpecs(count: number, options: EtcdOptions): Promise<MemberSpec[]> {
  const ports = await freePorts(2 * count);
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const clients = urls.slice(0, count);
  const peers = urls.slice(count);
  const links: string[] = [];
  for (const url of peers) links.push((await options.advertisePeer?.(url)) ?? url);
  const cluster = links.map((url, i) => `m${i}=${url}`).join(',');
  return Promise.all(
    peers.map(async (peerUrl, i) => {
      const dir = await mkdtemp(join(tmpdir(), 'raftdeck-etcd-'));
      const clientUrl = clients[i] as string;
      const flags = {
        name: `m${i}`,
        'data-dir': join(dir, 'data'),
        'listen-client-urls': clientUrl,
        'advertise-client-urls': options.advertise?.(i, clients) ?? clientUrl,
        'listen-peer-urls': peerUrl,
        'initial-advertise-peer-urls': links[i] as string,
        'initial-cluster': cluster,
        'log-level': 'error',
      };
      return { dir, flags, options };
    }),
  );
}

/** One member, which keeps its folder and its ports when it is killed and started again. */
export class TestEtcd {
  readonly dir: string;
  readonly name: string;
  readonly clientUrl: string;
  /** Where the others reach it. */
  readonly peerUrl: string;
  readonly #options: EtcdOptions;
  readonly #flags: Map<string, string>;
  /** Every process that it was, the newest last. */
  readonly #lives: TestServer[] = [];

  constructor({ dir, flags, options }: MemberSpec) {
    this.dir = dir;
    this.name = flags.name as string;
    this.clientUrl = flags['listen-client-urls'] as string;
    this.peerUrl = flags['initial-advertise-peer-urls'] as string;
    this.#flags = new Map(Object.entries(flags));
    this.#options = options;
  }

  /** Members of one cluster; starts nothing yet. */
  static async create(members: number, options: EtcdOptions = {}): Promise<TestEtcd[]> {
    return (await memberSpecs(members, options)).map((spec) => new TestEtcd(spec));
  }

  static async startCluster(members: number, options: EtcdOptions = {}): Promise<TestEtcd[]> {
    const all = await TestEtcd.create(members, options);
    await Promise.all(all.map((member) => member.start()));
    return all;
  }

  static async start(options: EtcdOptions = {}): Promise<TestEtcd> {
    const [etcd] = await TestEtcd.startCluster(1, options);
    return etcd as TestEtcd;
  }

  /** One more member of a running cluster. It has no vote until it is promoted. */
  static async addLearner(
    cluster: readonly TestEtcd[],
    options: EtcdOptions = {},
  ): Promise<TestEtcd> {
    const learner = (await TestEtcd.create(1, options))[0] as TestEtcd;
    const { clientUrl, peerUrl } = learner;
    const connection = new EtcdConnection(cluster.map((member) => member.clientUrl));
    try {
      const request = { peerURLs: [peerUrl], isLearner: true };
      const { members } = await connection.memberAdd(request);
      // It ends if the one that it asks has not heard of it yet.
      for (const member of cluster) {
        const hasHeard = async () =>
          (await connection.memberListAt(member.clientUrl)).members.length === members.length;
        await eventually(async () => (await hasHeard()) || undefined, 'all know the learner');
      }
      const names = members.map(({ name, peerURLs }) => `${name || 'learner'}=${peerURLs[0]}`);
      learner.setFlag('name', 'learner');
      learner.setFlag('initial-cluster', names.join(','));
      learner.setFlag('initial-cluster-state', 'existing');
      await learner.start();
    } catch (error) {
      throw new Error(`no learner at ${clientUrl}`, { cause: error });
    } finally {
      connection.dispose();
    }
    return learner;
  }

  /** host:port, for clients. */
  get address(): string {
    return this.clientUrl.replace('http://', '');
  }

  get dataDir(): string {
    return join(this.dir, 'data');
  }

  /** From its next start on; null: it is started without this flag. */
  setFlag(name: string, value: string | null): void {
    if (value === null) this.#flags.delete(name);
    else this.#flags.set(name, value);
  }

  /** Begins to start it; these flags count for this time, and win over others. */
  run(...flags: string[]): this {
    const { command = [ETCD], args = [], env } = this.#options;
    const own = [...this.#flags].flatMap(([name, value]) => [`--${name}`, value]);
    this.#lives.push(new TestServer(command, [...own, ...args, ...flags], { env }));
    return this;
  }

  /** Starts it, and waits until it answers and knows a leader. */
  async start(...flags: string[]): Promise<void> {
    await this.run(...flags).answers();
  }

  answers(): Promise<void> {
    return this.process.answers(this.clientUrl);
  }

  /** The newest one. */
  get process(): TestServer {
    const newest = this.#lives.at(-1);
    if (newest === undefined) throw new Error(`${this.name} was never started`);
    return newest;
  }

  /** All that it has logged and complained, life after life. */
  get log(): string {
    return this.#lives.map(({ pid, stderr }) => `--- process ${pid}\n${stderr}`).join('');
  }

  /** By itself or by a signal. */
  get hasEnded(): boolean {
    return this.#lives.at(-1)?.hasEnded ?? true;
  }

  async leads(): Promise<boolean> {
    const connection = new EtcdConnection([this.clientUrl]);
    try {
      const { header, leader } = await connection.status(this.clientUrl);
      return header?.memberId === leader;
    } finally {
      connection.dispose();
    }
  }

  /** How it ended; undefined if it was never started. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<ServerExit | undefined> {
    return this.#lives.at(-1)?.kill(signal);
  }

  signal(signal: NodeJS.Signals): void {
    this.process.signal(signal);
  }

  async dispose(): Promise<void> {
    await this.kill();
    await rm(this.dir, { recursive: true, force: true });
  }
}
