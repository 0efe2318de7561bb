/** A server process that a test starts and stops: etcd, our node, or a proxy in front of them. */
import { type ChildProcess, spawn } from 'node:child_process';
import { until } from '#base/testing/wait.ts';
import type { Access } from '../access.ts';
import { EtcdConnection } from '../connection.ts';

/** A program and its fixed leading arguments. */
export type Command = readonly [program: string, ...before: string[]];

/** Long enough for a busy machine. */
const READY_MS = 60_000;
/** How much of the end of stderr is reported if the server does not start. */
const STDERR_CHARS = 2_000;

export interface ServerExit {
  code: number | null;
  signal: NodeJS.Signals | null;
  stderr: string;
}

export interface ServerOptions {
  /** Added to this process's environment. */
  env?: NodeJS.ProcessEnv | undefined;
  cwd?: string;
  uid?: number;
  gid?: number;
}

export class TestServer {
  /** Resolves when the process has exited. */
  readonly exit: Promise<ServerExit>;
  readonly #child: ChildProcess;
  #stderr = '';

  constructor(
    [program, ...before]: Command,
    flags: readonly string[],
    { env, ...user }: ServerOptions = {},
  ) {
    this.#child = spawn(program, [...before, ...flags], {
      ...user,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr += text;
    });
    this.#child.on('error', (error) => {
      this.#stderr += error.message;
    });
    this.exit = new Promise((resolve) =>
      this.#child.once('close', (code, signal) => resolve({ code, signal, stderr: this.#stderr })),
    );
  }

  /** The log so far. */
  get stderr(): string {
    return this.#stderr;
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  get hasEnded(): boolean {
    const { pid, exitCode, signalCode } = this.#child;
    return pid === undefined || exitCode !== null || signalCode !== null;
  }

  /** Waits until the log contains this text. */
  async waitForLog(text: string): Promise<void> {
    await until(`the log contains "${text}"`, () => {
      if (this.#stderr.includes(text)) return true;
      this.#assertRuns();
      return undefined;
    });
  }

  /** Waits until a member responds at this address and knows a leader. */
  async waitUntilReady(url: string, access?: Access): Promise<void> {
    const options = { timeoutMs: 500, ...(access === undefined ? {} : { access }) };
    const connection = new EtcdConnection([url], options);
    const ask = async () => {
      this.#assertRuns();
      const leader = await connection.status(url).then((status) => status.leader, leaderOfRefused);
      return leader === 0n ? undefined : leader;
    };
    try {
      await until(`${url} responds`, ask, READY_MS);
    } finally {
      connection.dispose();
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<ServerExit> {
    if (!this.hasEnded) this.#child.kill(signal);
    return this.exit;
  }

  #assertRuns(): void {
    if (this.hasEnded) throw new Error(`it ended: ${this.#stderr.slice(-STDERR_CHARS)}`);
  }
}

/** Some etcd versions report their status only to root. The rejection still shows that the member is running. */
function leaderOfRefused(error: unknown): bigint {
  const { code } = error as { code?: string };
  return code === 'PermissionDenied' || code === 'Unauthenticated' ? 1n : 0n;
}
