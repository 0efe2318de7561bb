/** A real etcd cluster, and the means to make it unhealthy. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { CheckId, Severity } from '#contract/diagnosis/findings.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { type ClusterOptions, TestCluster, type TestMember } from '../support/cluster.ts';
import { builtEtcd, installedEtcd } from '../support/etcd-versions.ts';
import { has, programPath } from '../support/programs/find.ts';
import { RAFTDECK, removeDir, tempDir, url } from '../support/tools.ts';
import { PeerNetwork } from './peer-network.ts';

export const ETCD_3_7: string | undefined = builtEtcd('3.7.4');
/** etcd 3.5 if it has been built, and otherwise the installed one. */
export const OLDER_ETCD: string | undefined = builtEtcd('3.5.37') ?? installedEtcd()?.path;

const PTRACE_SCOPE = '/proc/sys/kernel/yama/ptrace_scope';
/** strace delays the syncs of a running process, which the kernel may allow only to root. */
export const canDelaySyncs: boolean =
  has('strace') &&
  (process.getuid?.() === 0 ||
    !existsSync(PTRACE_SCOPE) ||
    readFileSync(PTRACE_SCOPE, 'utf8').trim() === '0');

export interface SceneOptions extends ClusterOptions {
  /** Puts relays between the members. */
  hasRelays?: boolean;
  /** Only the address that is given leads to a member, as through one forwarded port. */
  isForwarded?: boolean;
  /** Changes the flags of individual members. */
  beforeStart?: (cluster: TestCluster) => Promise<void> | void;
}

export interface ReportedFinding {
  id: CheckId;
  severity: Severity;
  member: string | null;
  title: string;
  evidence: { summary: string };
  symptoms: ReportedFinding[];
}

export interface Report {
  code: number;
  health?: string;
  error?: { code: string; message: string };
  examined?: { examined: number; total: number | null };
  findings: ReportedFinding[];
  skipped: { id: CheckId; member: string | null; reason: string }[];
  checks: { id: CheckId; result: string }[];
}

export class Scene {
  readonly cluster: TestCluster;
  readonly network: PeerNetwork;
  readonly leader: TestMember;
  readonly followers: [TestMember, TestMember];
  /** Reaches only the leader. */
  readonly etcd: EtcdConnection;
  /** The addresses that `doctor` gets. */
  endpoints: string[];
  /** The CA that `doctor` gets. */
  ca: string | undefined;
  /** The user that `doctor` logs in as. */
  user: { name: string; password: string } | undefined;
  /** The metrics addresses that `doctor` gets. */
  metricsEndpoints: string[] = [];
  readonly #stop = new AbortController();
  readonly #loops: Promise<void>[] = [];

  private constructor(cluster: TestCluster, network: PeerNetwork, leader: TestMember) {
    this.cluster = cluster;
    this.network = network;
    this.leader = leader;
    this.followers = cluster.others(leader) as [TestMember, TestMember];
    this.etcd = new EtcdConnection([leader.clientUrl], { timeoutMs: 30_000 });
    this.endpoints = cluster.endpoints;
    onTestFinished(async () => {
      this.#stop.abort();
      this.etcd.dispose();
      await Promise.all(this.#loops);
    });
  }

  /** Starts three members of etcd 3.7 with its default timing. They are removed when the test ends. */
  static async start(options: SceneOptions = {}): Promise<Scene> {
    const network = new PeerNetwork();
    const closed = await freePorts(options.isForwarded ? 3 : 0);
    const cluster = await TestCluster.prepare({
      engine: 'etcd',
      command: [ETCD_3_7 as string],
      count: 3,
      ...(options.hasRelays && { advertisePeer: network.relay }),
      ...(options.isForwarded && { advertise: (i: number) => url(closed[i] as number) }),
      ...options,
      flags: ['--heartbeat-interval=100', '--election-timeout=1000', ...(options.flags ?? [])],
    });
    onTestFinished(async () => {
      network.close();
      await cluster.dispose();
    });
    await options.beforeStart?.(cluster);
    await cluster.start();
    const statuses = await Promise.all(cluster.members.map(({ client }) => client.status()));
    network.ids = statuses.map(({ header }) => idToHex(header?.memberId ?? 0n));
    return new Scene(cluster, network, await cluster.leader());
  }

  idOf(member: TestMember): string {
    return this.network.ids[this.cluster.members.indexOf(member)] as string;
  }

  /** Repeats an action until the test ends, and ignores its errors. */
  repeat(action: () => Promise<unknown>, pauseMs = 0): void {
    const { signal } = this.#stop;
    const loop = async () => {
      while (!signal.aborted) {
        const hasFailed = await action().then(
          () => false,
          () => true,
        );
        if (hasFailed || pauseMs > 0) await sleep(Math.max(pauseMs, 20));
      }
    };
    this.#loops.push(loop());
  }

  keepWriting(pauseMs = 100): void {
    this.repeat(() => this.put('/load', 10), pauseMs);
  }

  put(key: string, bytes: number): Promise<unknown> {
    return this.etcd.put({ key: Buffer.from(key), value: Buffer.alloc(bytes, 'v') });
  }

  times(
    count: number,
    action: (i: number) => Promise<unknown>,
    concurrency = 200,
  ): Promise<unknown> {
    const indexes = Array.from({ length: count }, (_, i) => i);
    return inParallel(indexes, concurrency, async (i) => void (await action(i)));
  }

  /** Stops the process for a while, as a CPU limit or a paused virtual machine does. */
  async pause(member: TestMember, forMs: number): Promise<void> {
    member.signal('SIGSTOP');
    await sleep(forMs);
    member.signal('SIGCONT');
  }

  /** Delays every sync of a member, or only those of its log. Resolves with a function that ends the delay. */
  async delaySyncs(
    member: TestMember,
    delay: string,
    files: 'all' | 'wal' = 'all',
  ): Promise<() => Promise<void>> {
    const wal = join(member.dataDir, 'member', 'wal');
    const logs = readdirSync(wal).filter((name) => name.endsWith('.wal'));
    const paths = files === 'wal' ? logs.flatMap((name) => ['-P', join(wal, name)]) : [];
    const inject = ['-e', 'trace=fdatasync', '-e', `inject=fdatasync:delay_enter=${delay}`];
    const args = ['-f', '-o', '/dev/null', '-p', String(member.process.pid), ...paths, ...inject];
    const strace = spawn(programPath('strace'), args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const exit = once(strace, 'exit');
    const release = async () => {
      strace.kill('SIGKILL');
      await exit;
    };
    onTestFinished(release);
    let log = '';
    strace.stderr.on('data', (text: Buffer) => {
      log += text;
    });
    await until('strace is attached', () => log.includes('attached'));
    return release;
  }

  /** Starts etcdctl on the leader. It is killed when the test ends. */
  etcdctl(...args: string[]): ChildProcess {
    const options = { stdio: 'ignore', signal: this.#stop.signal, killSignal: 'SIGKILL' } as const;
    const all = ['--endpoints', this.leader.clientUrl, ...args];
    return spawn(programPath('etcdctl'), all, options).on('error', () => {});
  }

  /** Returns the sum of a metric of one member. */
  async metric(member: TestMember, name: string): Promise<number> {
    const text = await (await fetch(`${member.clientUrl}/metrics`)).text();
    const lines = text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm'));
    return [...lines].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  doctor(...flags: string[]): Promise<Report> {
    const { endpoints, ca, user, metricsEndpoints } = this;
    return raftdeckJson(
      ...['doctor', '--endpoints', endpoints.join()],
      ...(ca === undefined ? [] : ['--cacert', ca]),
      ...(user === undefined ? [] : ['--user', `${user.name}:${user.password}`]),
      ...(metricsEndpoints.length === 0 ? [] : ['--metrics-endpoints', metricsEndpoints.join()]),
      ...flags,
    );
  }
}

/** Runs a command in its own process, so that the load of the test does not delay its event loop. */
export function raftdeckJson(...args: string[]): Promise<Report> {
  const dataDir = tempDir();
  const env = { ...process.env, RAFTDECK_DATA_DIR: dataDir };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [RAFTDECK, ...args, '--json'], { env }, (error, stdout, stderr) => {
      removeDir(dataDir);
      if (stdout === '') reject(new Error(stderr));
      else resolve({ ...JSON.parse(stdout), code: error?.code ?? 0 });
    });
  });
}
