/** Real etcd members whose program, flags and files a test may change between starts. */
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { type Command, TestServer } from '#remote/testing/server.ts';
import { builtEtcd, installedEtcd } from '../../support/etcd-versions.ts';
import { removeDir, tempDir, url } from '../../support/tools.ts';

const REPORTED_LOG_CHARS = 4_000;

const installed = installedEtcd();

/** The program of each release series, or undefined if this machine lacks it. */
export const ETCD = {
  '3.4': installed?.version.startsWith('3.4.') ? installed.path : undefined,
  '3.5': builtEtcd('3.5.37'),
  '3.6': builtEtcd('3.6.17'),
  '3.7': builtEtcd('3.7.4'),
};

export type Series = keyof typeof ETCD;

export interface RunOptions {
  /** A program that prepares the process and then executes etcd. */
  wrapper?: string[];
  env?: Record<string, string>;
}

export class Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly flags: Record<string, string>;
  /** The environment of every start. */
  readonly variables: Record<string, string> = {};
  series: Series;
  /** Replaces the latest release of the series. */
  program: string | undefined;
  readonly #runs: TestServer[] = [];

  constructor(series: Series, flags: Record<string, string>) {
    this.series = series;
    this.flags = flags;
    this.name = flags.name as string;
    this.clientUrl = flags['listen-client-urls'] as string;
  }

  get dataDir(): string {
    return this.flags['data-dir'] as string;
  }

  get peerUrl(): string {
    return this.flags['listen-peer-urls'] as string;
  }

  get database(): string {
    return join(this.dataDir, 'member', 'snap', 'db');
  }

  /** The output of every start so far, as a service manager collects it. */
  get log(): string {
    return this.#runs.map(({ stderr }) => stderr).join('');
  }

  /** The output of the last start. */
  get lastLog(): string {
    return this.#runs.at(-1)?.stderr ?? '';
  }

  run({ wrapper = [], env }: RunOptions = {}): TestServer {
    const [program = '', ...before] = [...wrapper, this.program ?? (ETCD[this.series] as string)];
    const command: Command = [program, ...before];
    const flags = Object.entries(this.flags).map(([name, value]) => `--${name}=${value}`);
    const server = new TestServer(command, flags, { env: { ...this.variables, ...env } });
    this.#runs.push(server);
    return server;
  }

  async start(): Promise<void> {
    await this.run().waitForLog('published ');
  }

  /** Starts the member, and waits until it exits. */
  async fail(options?: RunOptions): Promise<this> {
    const server = this.run(options);
    await until(`${this.name} exits`, () => server.hasEnded);
    await server.exit;
    return this;
  }

  /** Returns the number of matching lines in the output of the last start. */
  count(pattern: RegExp): number {
    return this.lastLog.split('\n').filter((line) => pattern.test(line)).length;
  }

  /** Waits for matching lines. A timeout reports the end of the log. */
  async logs(pattern: RegExp, times = 1): Promise<this> {
    await until(`${this.name} logs ${pattern}`, () => this.count(pattern) >= times).catch(
      (error: Error) => {
        throw new Error(`${error.message}: ${this.lastLog.slice(-REPORTED_LOG_CHARS)}`);
      },
    );
    return this;
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#runs.at(-1)?.kill(signal);
  }
}

export class Lab {
  readonly dir: string = tempDir();
  readonly series: Series;
  readonly #flags: Record<string, string>;
  readonly #members: Member[] = [];
  readonly #connections: EtcdConnection[] = [];

  constructor(series: Series, flags: Record<string, string> = {}) {
    this.series = series;
    this.#flags = flags;
  }

  /** Configures the members of a new cluster, and starts none. */
  async prepare(count: number, peerScheme = 'http'): Promise<[Member, Member, Member]> {
    const ports = await freePorts(2 * count);
    const names = Array.from({ length: count }, (_, i) => `m${this.#members.length + i}`);
    const peerUrls = ports.slice(count).map((port) => `${peerScheme}://127.0.0.1:${port}`);
    const members = names.map((name, i) => {
      const clientUrl = url(ports[i] as number);
      return new Member(this.series, {
        name,
        'data-dir': join(this.dir, name),
        'listen-client-urls': clientUrl,
        'advertise-client-urls': clientUrl,
        'listen-peer-urls': peerUrls[i] as string,
        'initial-advertise-peer-urls': peerUrls[i] as string,
        'initial-cluster': names.map((other, k) => `${other}=${peerUrls[k]}`).join(),
        ...this.#flags,
      });
    });
    this.#members.push(...members);
    return members as [Member, Member, Member];
  }

  /** Starts a cluster, and writes 100 keys that every member has applied. */
  async start(
    count: number,
    flags: Record<string, string> = {},
  ): Promise<[Member, Member, Member]> {
    const members = await this.prepare(count);
    for (const member of members) Object.assign(member.flags, flags);
    await Promise.all(members.map((member) => member.start()));
    await this.write(members[0], '/key/', 100);
    for (const member of members) await this.keys(member);
    return members;
  }

  /** Returns the only member of a cluster that has data and was stopped. */
  async stopped(flags: Record<string, string> = {}): Promise<Member> {
    const [member] = await this.start(1, flags);
    await member.stop();
    return member;
  }

  connect(...members: Member[]): EtcdConnection {
    const connection = new EtcdConnection(members.map(({ clientUrl }) => clientUrl));
    this.#connections.push(connection);
    return connection;
  }

  async write(member: Member, prefix: string, count: number): Promise<void> {
    const etcd = this.connect(member);
    const value = Buffer.alloc(500, 'v');
    // One at a time, so that the retries during an election do not add to the load.
    for (let i = 0; i < count; i++) {
      const put = () => etcd.put({ key: Buffer.from(prefix + i), value });
      await until('a put', passes(put));
    }
  }

  /** Returns all keys, from a linearizable read. */
  async keys(member: Member): Promise<string[]> {
    const etcd = this.connect(member);
    const all = { key: Buffer.of(0), rangeEnd: Buffer.of(0), keysOnly: true };
    const read = () => etcd.range(all).catch(() => undefined);
    return (await until(`${member.name} serves`, read)).kvs.map(({ key }) => String(key));
  }

  async dispose(): Promise<void> {
    for (const connection of this.#connections) connection.dispose();
    await Promise.all(this.#members.map((member) => member.stop('SIGKILL')));
    removeDir(this.dir);
  }
}
