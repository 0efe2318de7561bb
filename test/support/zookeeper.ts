/**
 * Starts real ZooKeeper servers on free loopback ports:
 *
 *     const zookeeper = await TestZooKeeper.start();
 *     await zookeeper.put({ '/app/mode': 'fast' });
 *     await zookeeper.dispose();
 */
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { basename, delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import zookeeper, { type Client, type Option } from 'node-zookeeper-client';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { TestServer } from '#remote/testing/server.ts';
import { has, programPath } from './programs/find.ts';
import { expand } from './programs/paths.ts';
import { removeDir, tempDir } from './tools.ts';

export const hasZooKeeper: boolean = has('zookeeper', 'java');

/** Debian's jar names its dependencies by their system paths. Anywhere else, they are next to it. */
function classPath(): string {
  const jar = programPath('zookeeper');
  // Only one logging backend may be present. This one writes to stderr.
  const logger = join(dirname(jar), 'slf4j-simple.jar');
  const others = dirname(jar) === '/usr/share/java' ? [] : expand(join(dirname(jar), '*.jar'));
  const libraries = others.filter((path) => !/slf4j(?!-api)/.test(basename(path)));
  return [
    ...new Set([jar, logger, ...libraries].filter(existsSync).map((path) => realpathSync(path))),
  ].join(delimiter);
}

/** A small JVM that starts quickly. JMX opens no port unless it is asked to. */
const JAVA_FLAGS = [
  ...['-Xmx256m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'],
  ...['-XX:+DisableAttachMechanism', '-Djava.net.preferIPv4Stack=true'],
  ...['-Dzookeeper.jmx.log4j.disable=true', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'],
];
const MAIN = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
const CLI_MAIN = 'org.apache.zookeeper.ZooKeeperMain';
/** Timeouts are those of Debian's configuration. */
const SETTINGS = [
  ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'clientPortAddress=127.0.0.1'],
  ...['admin.enableServer=false', 'forceSync=no', 'preAllocSize=1024', 'maxClientCnxns=0'],
];
/** Limits of one transaction of `put`. The server closes the connection if a request exceeds 1 MiB. */
const BATCH_NODES = 1_000;
const BATCH_BYTES = 500_000;

export interface ZooKeeperOptions {
  /** The number of servers. Default: 1. */
  count?: number;
  /** Lines added to zoo.cfg. */
  settings?: readonly string[];
  /** Makes the last server an observer. Returns the port through which it reaches a server's quorum port. */
  observerRoute?: (port: number) => Promise<number>;
}

/** One server of an ensemble. It keeps its folder and ports across restarts. */
export class ZooKeeperServer {
  readonly port: number;
  readonly #config: string;
  #process: TestServer | undefined;

  constructor(port: number, config: string) {
    this.port = port;
    this.#config = config;
  }

  /** host:port, for clients. */
  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Starts the server and waits until it serves clients, which needs a quorum. */
  async start(javaFlags: readonly string[] = []): Promise<void> {
    const flags = [...JAVA_FLAGS, ...javaFlags, '-cp', classPath(), MAIN, this.#config];
    const process = new TestServer([programPath('java')], flags);
    this.#process = process;
    await until('ZooKeeper', async () => {
      if (process.hasEnded) throw new Error(`ZooKeeper exited: ${process.stderr}`);
      return (await this.status()).includes('Mode: ');
    });
  }

  /** Adds a line to zoo.cfg, for the next start. */
  configure(setting: string): void {
    appendFileSync(this.#config, `\n${setting}`);
  }

  /** Returns the response to `srvr`, or an empty string if the server is down. */
  status(): Promise<string> {
    const socket = connect(this.port, '127.0.0.1').setTimeout(2_000, () => socket.destroy());
    socket.write('srvr');
    return text(socket).catch(() => '');
  }

  /** Runs ZooKeeper's own command line against this server. Returns its output, also if it fails. */
  zkCli(...args: string[]): Promise<string> {
    const flags = [...JAVA_FLAGS, '-cp', classPath(), CLI_MAIN, '-server', this.address, ...args];
    return new Promise((resolve) =>
      execFile(programPath('java'), flags, (_, out, err) => resolve(out + err)),
    );
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.signal(signal);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }
}

export class TestZooKeeper {
  readonly servers: ZooKeeperServer[];
  readonly #dir: string;
  readonly #clients: Client[] = [];
  #writer: Promise<Client> | undefined;

  private constructor(dir: string, servers: ZooKeeperServer[]) {
    this.#dir = dir;
    this.servers = servers;
  }

  static async start(options: ZooKeeperOptions = {}): Promise<TestZooKeeper> {
    const { count = 1, settings = [], observerRoute } = options;
    const dir = tempDir();
    const ports = await freePorts(3 * count);
    const clientPorts = ports.slice(0, count);
    const isObserver = (i: number) => observerRoute !== undefined && i === count - 1;
    const quorumPorts = ports.slice(count, 2 * count);
    const routed = await Promise.all(
      quorumPorts.map((port, i) => (isObserver(i) ? port : (observerRoute?.(port) ?? port))),
    );
    const peersOf = (self: number) =>
      (isObserver(self) ? routed : quorumPorts).map((port, i) => {
        const role = isObserver(i) ? ':observer' : '';
        return `server.${i + 1}=127.0.0.1:${port}:${ports[2 * count + i]}${role}`;
      });
    const servers = clientPorts.map((port, i) => {
      const data = join(dir, String(i + 1));
      mkdirSync(data);
      writeFileSync(join(data, 'myid'), String(i + 1));
      const own = [`dataDir=${data}`, `clientPort=${port}`, ...(count > 1 ? peersOf(i) : [])];
      writeFileSync(join(data, 'zoo.cfg'), [...SETTINGS, ...own, ...settings].join('\n'));
      return new ZooKeeperServer(port, join(data, 'zoo.cfg'));
    });
    const ensemble = new TestZooKeeper(dir, servers);
    try {
      await Promise.all(servers.map((server) => server.start()));
      return ensemble;
    } catch (error) {
      await ensemble.dispose();
      throw error;
    }
  }

  /** The servers as ZooKeeper's clients take them: host:port,host:port. */
  get hosts(): string {
    return this.servers.map(({ address }) => address).join(',');
  }

  get url(): string {
    return `zookeeper://${this.hosts}`;
  }

  /** Opens a session that may write. It is closed by `dispose`. */
  async client(hosts = this.hosts, options: Partial<Option> = {}): Promise<Client> {
    const client = zookeeper.createClient(hosts, { spinDelay: 100, ...options });
    this.#clients.push(client);
    await new Promise<void>((resolve) => {
      client.once('connected', resolve);
      client.connect();
    });
    return client;
  }

  /** Creates these new nodes, and their missing parents without data. List a parent before its children. */
  async put(nodes: Record<string, string | Buffer>): Promise<void> {
    this.#writer ??= this.client();
    const client = await this.#writer;
    const exists = promisify(client.exists.bind(client) as (path: string, done: Done) => void);
    const known = new Set(['']);
    let batch = { transaction: client.transaction(), nodes: 0, bytes: 0 };
    const flush = async () => {
      const { transaction } = batch;
      if (batch.nodes > 0) await promisify(transaction.commit.bind(transaction))();
      batch = { transaction: client.transaction(), nodes: 0, bytes: 0 };
    };
    const create = async (path: string, data?: Buffer): Promise<void> => {
      const parent = path.slice(0, path.lastIndexOf('/'));
      if (!known.has(parent) && !(await exists(parent))) await create(parent);
      known.add(parent).add(path);
      const bytes = path.length + (data?.length ?? 0);
      if (batch.nodes === BATCH_NODES || batch.bytes + bytes > BATCH_BYTES) await flush();
      batch.transaction.create(path, data);
      batch.nodes++;
      batch.bytes += bytes;
    };
    for (const [path, data] of Object.entries(nodes)) await create(path, Buffer.from(data));
    await flush();
  }

  async dispose(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all(this.servers.map((server) => server.kill()));
    removeDir(this.#dir);
  }
}

type Done = (error: unknown, result: unknown) => void;
