import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { StatusRequest, StatusResponse } from '#proto/etcd/rpc.ts';
import { NODE_EXEC_ARGV, nodeRuntimeEnvironment } from '#supervisor/node-runtime.ts';
import { restoreBundled } from '#supervisor/restore/bundled-restore.ts';
import { type Address, callOnce } from './client/call.ts';
import { framed, Path } from './client/messages.ts';
import {
  anonymousMib,
  cpuSeconds,
  proportionalMib,
  residentMib,
  threadCpuSeconds,
  wakeUps,
} from './processes.ts';
import type { Relays } from './relays.ts';

/** A server to measure: its name in the tables and how to start a member. */
export interface Engine {
  name: string;
  command: string;
  args: string[];
  env?: NodeJS.ProcessEnv;
  /** The flags of a standalone server. The default is the cluster flags that etcd and our node share. */
  flags?: (address: string) => string[];
  /** Whether client and peer connections use TLS. */
  secure?: boolean;
  quotaBytes?: number;
}

/** Relative to the built benchmark in dist/bench. */
const OUR_CHECKOUT = resolve(import.meta.dirname, '../..');
const POLL_MS = 5;
const START_TIMEOUT_MS = 120_000;
const HOST = '127.0.0.1';
/** Large enough that no workload reaches it, because both servers would then reject writes. */
const QUOTA_BYTES = 8 * 1024 ** 3;

/** Returns the node of a built checkout, configured as the app runs it. */
export function ourEngine(name = 'raftdeck', checkout: string = OUR_CHECKOUT): Engine {
  const main = join(checkout, 'dist/main/node/main.js');
  const env = nodeRuntimeEnvironment(process.env);
  return { name, command: process.execPath, args: [...NODE_EXEC_ARGV, main], env };
}

/** Returns the given etcd, or else the one on PATH, or undefined if there is none. */
export function etcdEngine(given: string | undefined): Engine | undefined {
  if (given !== undefined) return { name: 'etcd', command: given, args: [] };
  for (const dir of (process.env.PATH ?? '').split(delimiter)) {
    const command = join(dir, 'etcd');
    if (dir !== '' && existsSync(command)) return { name: 'etcd', command, args: [] };
  }
  return undefined;
}

/** A cluster of real processes, with durable writes, started with flags that both servers support. */
export class Cluster {
  readonly engine: Engine;
  readonly addresses: Address[];
  readonly #dir: string;
  readonly #basePort: number;
  readonly #processes: (ChildProcess | undefined)[];
  /** The port of the relay that a member advertises instead of one of its own ports. */
  readonly #relayPorts = new Map<number, number>();

  /** The flags that only this member has, by its number. */
  readonly #ownFlags = new Map<number, string[]>();

  private constructor(engine: Engine, nodes: number, basePort: number) {
    this.engine = engine;
    this.#basePort = basePort;
    this.#dir = mkdtempSync(join(tmpdir(), 'raftdeck-bench-'));
    this.#processes = Array.from({ length: nodes });
    const { secure = false } = engine;
    this.addresses = this.#processes.map((_, i) => ({
      host: HOST,
      port: basePort + 2 * i,
      secure,
    }));
    process.on('exit', this.#abandon);
  }

  /** Starts the members and resolves once a leader is serving. They advertise the given relays to clients. */
  static async start(
    engine: Engine,
    nodes: number,
    { clients, snapshot }: { clients?: Relays; snapshot?: string } = {},
  ): Promise<Cluster> {
    // Two more ports are for `addMember`.
    const cluster = new Cluster(engine, nodes, await freeBasePort(2 * nodes + 2));
    try {
      for (const { port } of cluster.addresses) {
        if (clients !== undefined) cluster.#relayPorts.set(port, await clients.open(port));
      }
      if (snapshot !== undefined) await cluster.#restore(snapshot);
      cluster.launch();
      await cluster.leader();
      return cluster;
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
  }

  /** The addresses that the members advertise to clients. */
  get clientUrls(): string[] {
    return this.addresses.map(({ port }) => this.#advertisedUrl(port));
  }

  /** Starts every member that is not running. Stopped members keep their data. */
  launch(): void {
    const { secure = false } = this.engine;
    const urlOf = (i: number) => this.#url(this.#basePort + i);
    for (const [i, running] of this.#processes.entries()) {
      if (running !== undefined) continue;
      const { command, args, env = process.env, quotaBytes = QUOTA_BYTES } = this.engine;
      const flags = this.engine.flags?.(`${HOST}:${this.#basePort + 2 * i}`) ?? [
        ...this.#memberFlags(i),
        ...(this.#ownFlags.get(i) ?? []),
        ...['--quota-backend-bytes', String(quotaBytes)],
        ...['--listen-client-urls', urlOf(2 * i)],
        ...['--advertise-client-urls', this.#advertisedUrl(this.#basePort + 2 * i)],
        ...['--listen-peer-urls', urlOf(2 * i + 1)],
        ...(secure ? ['--auto-tls', '--peer-auto-tls'] : []),
      ];
      this.#processes[i] = spawn(command, [...args, ...flags], {
        env,
        stdio: process.env.BENCH_SERVER_OUTPUT ? 'inherit' : 'ignore',
      });
    }
  }

  /** Starts one more member, after `register` has added its peer URL to the cluster. */
  async addMember(register: (peerUrl: string) => Promise<unknown>): Promise<Address> {
    const i = this.addresses.length;
    const address = { host: HOST, port: this.#basePort + 2 * i };
    await register(this.#url(address.port + 1));
    this.addresses.push(address);
    this.#processes.push(undefined);
    this.#ownFlags.set(i, ['--initial-cluster-state', 'existing']);
    this.launch();
    return address;
  }

  /** Kills and forgets the member that `addMember` has started. */
  async killLast(): Promise<void> {
    this.addresses.pop();
    const child = this.#processes.pop();
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  #memberFlags(i: number): string[] {
    const peerUrlOf = (member: number) => this.#url(this.#basePort + 2 * member + 1);
    const members = this.addresses.map((_, member) => `n${member}=${peerUrlOf(member)}`);
    return [
      ...['--name', `n${i}`, '--data-dir', join(this.#dir, `n${i}`)],
      ...['--initial-cluster', members.join(), '--initial-advertise-peer-urls', peerUrlOf(i)],
    ];
  }

  /** Prepares the data folders as Raftdeck's supervisor does, or with etcdutl for each member. */
  async #restore(snapshot: string): Promise<void> {
    const { name, command, args } = this.engine;
    const members = this.addresses.map((_, i) => i);
    if (name === 'raftdeck') {
      const folders = members.map((i) => join(this.#dir, `n${i}`));
      // The node's own flags follow its entry file.
      const entry = args.findIndex((arg) => arg.endsWith('.js'));
      const program = { command, args: args.slice(0, entry + 1) };
      return restoreBundled(snapshot, folders, new AbortController().signal, program);
    }
    const etcdutl = join(dirname(command), 'etcdutl');
    const restores = members.map(async (i) => {
      const restore = ['snapshot', 'restore', snapshot, ...this.#memberFlags(i)];
      if (name === 'etcd') await promisify(execFile)(etcdutl, restore);
      // An earlier release converts the snapshot in each node.
      else this.#ownFlags.set(i, ['--experimental-restore-from', snapshot]);
    });
    await Promise.all(restores);
  }

  /** Waits until a member reports that it is the leader, and returns its address. */
  async leader(): Promise<Address> {
    const deadlineMs = performance.now() + START_TIMEOUT_MS;
    const status = framed(StatusRequest.encode(StatusRequest.create()).finish());
    for (;;) {
      for (const address of this.addresses) {
        const answer = await callOnce(address, Path.status, status).catch(() => undefined);
        if (answer === undefined) continue;
        const { leader, header } = StatusResponse.decode(answer);
        const leads = leader !== 0n && leader === header?.memberId;
        if (leads || this.engine.flags !== undefined) return address;
      }
      this.#assertRunning();
      if (performance.now() > deadlineMs) throw new Error(`${this.engine.name}: no leader`);
      await sleep(POLL_MS);
    }
  }

  /** Returns the total CPU seconds of all members. */
  cpuSeconds(): number {
    return this.#sum(cpuSeconds);
  }

  /** Like `cpuSeconds`, but precise enough for short jobs. Only for etcd, whose threads do not exit. */
  threadCpuSeconds(): number {
    return this.#sum(threadCpuSeconds);
  }

  /** Returns the largest resident memory of any member, in MiB. */
  residentMib(): number {
    return Math.max(...this.#pids().map(residentMib));
  }

  /** Returns the largest anonymous memory of any member, in MiB. */
  anonymousMib(): number {
    return Math.max(...this.#pids().map(anonymousMib));
  }

  /** Returns the total memory of all members in MiB, counting shared pages once. */
  proportionalMib(): number {
    return this.#sum(proportionalMib);
  }

  /** Returns the total wake-ups of all members. */
  wakeUps(): number {
    return this.#sum(wakeUps);
  }

  /** Stops the members, gracefully by default, and keeps their data. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await Promise.all(
      this.#processes.map(async (child, i) => {
        this.#processes[i] = undefined;
        if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
        const exited = new Promise((resolveExit) => child.once('exit', resolveExit));
        child.kill(signal);
        await exited;
      }),
    );
  }

  /** Kills the members and removes their data. */
  async destroy(): Promise<void> {
    await this.stop('SIGKILL');
    this.#abandon();
    process.off('exit', this.#abandon);
  }

  /** Also runs on an early exit, where nothing can be awaited, so the members may still be writing. */
  #abandon = (): void => {
    for (const child of this.#processes) child?.kill('SIGKILL');
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 });
  };

  #url(port: number): string {
    return `${this.engine.secure ? 'https' : 'http'}://${HOST}:${port}`;
  }

  #advertisedUrl(port: number): string {
    return this.#url(this.#relayPorts.get(port) ?? port);
  }

  #pids(): number[] {
    return this.#processes.flatMap((child) => (child?.pid === undefined ? [] : [child.pid]));
  }

  #sum(of: (pid: number) => number): number {
    return this.#pids().reduce((total, pid) => total + of(pid), 0);
  }

  #assertRunning(): void {
    for (const child of this.#processes) {
      if (child?.exitCode === null || child === undefined) continue;
      throw new Error(`a member of ${this.engine.name} ended with ${child.exitCode}`);
    }
  }
}
