/**
 * A host and a container on a bridge, as Docker Engine connects them. Both are network namespaces that the test creates,
 * so nothing listens on an address of this machine, and nothing can leave it.
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { has, programPath } from '../support/programs/find.ts';
import { BIN, nodePids, tempDir } from './raftdeck.ts';

export const GATEWAY = '172.17.0.1';
export const GATEWAY_V6 = 'fd00:17::1';

/** Root needs no user namespace, and inside one it could not reach the socket of the tests' PostgreSQL. */
const IS_ROOT = process.getuid?.() === 0;
const UNSHARE = ['unshare', ...(IS_ROOT ? [] : ['--map-root-user']), '--net', '--mount'];
const PROBE = 'nsenter --version && "$0" link add name probe type bridge';

export const hasBridges: boolean =
  has('ip') && spawnSync('env', [...UNSHARE, 'sh', '-c', PROBE, programPath('ip')]).status === 0;

export interface Result {
  code: number;
  stdout: string;
  stderr: string;
}

export class Namespace {
  readonly pid: number;
  readonly #env: NodeJS.ProcessEnv;

  private constructor(pid: number, env: NodeJS.ProcessEnv) {
    this.pid = pid;
    this.#env = env;
  }

  /** Starts a process that holds the new namespace until the test ends. `unshare` is the command that creates it. */
  static async create(unshare: string[], env: NodeJS.ProcessEnv): Promise<Namespace> {
    const holder = spawn('env', [...unshare, 'sh', '-c', 'echo ready; exec cat']);
    onTestFinished(() => void holder.kill('SIGKILL'));
    await once(holder.stdout, 'data');
    const namespace = new Namespace(holder.pid as number, env);
    await namespace.ip('link set lo up');
    return namespace;
  }

  /** The words that run a command inside. */
  get enter(): string[] {
    const user = IS_ROOT ? [] : ['--user', '--preserve-credentials'];
    return ['nsenter', `--target=${this.pid}`, ...user, '--net', '--mount'];
  }

  run(...command: string[]): Promise<Result> {
    return new Promise((resolve) => {
      execFile('env', [...this.enter, ...command], { env: this.#env }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
      );
    });
  }

  /** Returns the standard output of a command that must succeed. */
  async output(...command: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...command);
    expect(code, `${command.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  async ip(...lines: string[]): Promise<void> {
    for (const line of lines) await this.output(programPath('ip'), ...line.split(' '));
  }

  /** Starts a command that runs until the caller stops it, and returns it once it has printed a line of JSON. */
  async start<T>(...command: string[]): Promise<{ printed: T; stop(): Promise<string> }> {
    const child = spawn('env', [...this.enter, ...command], { env: this.#env });
    onTestFinished(() => void child.kill('SIGKILL'));
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].on('data', (data) => {
        output[name] += data;
      });
    }
    const closed = once(child, 'close');
    await Promise.race([once(child.stdout, 'data'), closed]);
    expect(output.stdout, output.stderr).not.toBe('');
    const stop = async () => {
      child.kill('SIGTERM');
      await closed;
      return output.stderr;
    };
    return { printed: JSON.parse(output.stdout), stop };
  }
}

export class Bridge {
  readonly dir: string;
  readonly host: Namespace;
  readonly container: Namespace;

  private constructor(dir: string, host: Namespace, container: Namespace) {
    this.dir = dir;
    this.host = host;
    this.container = container;
  }

  /** The bridge has no carrier until `connect`, like Docker's before its first container starts. */
  static async create(): Promise<Bridge> {
    const dir = await tempDir();
    onTestFinished(async () => {
      for (const pid of await nodePids(dir, '--listen-client-urls')) process.kill(pid, 'SIGKILL');
    });
    const { PATH } = process.env;
    const env = { PATH, HOME: dir, TMPDIR: dir, RAFTDECK_DATA_DIR: join(dir, 'data') };
    const host = await Namespace.create(UNSHARE, env);
    const container = await Namespace.create([...host.enter, 'unshare', '--net', '--mount'], env);
    await host.ip(
      'link add name docker0 type bridge',
      `link add name veth0 type veth peer name eth0 netns ${container.pid}`,
      'link set veth0 master docker0 up',
      `address add ${GATEWAY}/16 dev docker0`,
      'link set docker0 up',
    );
    return new Bridge(dir, host, container);
  }

  /** Starts the container's network. `extraHosts` are NAME:ADDRESS entries, which only the container can resolve. */
  async connect(extraHosts: readonly string[] = []): Promise<void> {
    const hosts = join(this.dir, 'hosts');
    const lines = extraHosts.map((entry) => entry.replace(/^([^:]+):(.*)/, '$2 $1\n'));
    await writeFile(hosts, lines.join('').replaceAll('host-gateway', GATEWAY));
    await this.container.output('mount', '--bind', hosts, '/etc/hosts');
    await this.container.ip('address add 172.17.0.2/16 dev eth0', 'link set eth0 up');
  }

  async addIpv6(): Promise<void> {
    await this.host.ip(`address add ${GATEWAY_V6}/64 dev docker0 nodad`);
    await this.container.ip('address add fd00:17::2/64 dev eth0 nodad');
  }
}

/** Returns the command line of `raftdeck` with these arguments. The line is split at its spaces. */
export function raftdeckLine(line: string, ...more: string[]): string[] {
  return [process.execPath, BIN, ...line.split(' '), ...more];
}
