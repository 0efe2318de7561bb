/** One run of a temporary node, as its owner sees it. node/temporary/main.ts is the other side. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Server, Socket } from 'node:net';
import { settlesWithin } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { ControlRequest, ControlResponse } from '#base/node-control.ts';
import { type LossNotice, TEMPORARY_MODE, type TemporaryCalls } from '#base/temporary-node.ts';
import { failuresMessage } from '#messages/failures.ts';
import { nodeRuntimeEnvironment } from '#supervisor/node-runtime.ts';
import { NODE_ENTRY } from '#supervisor/processes/node-entry.ts';
import { ownerClock, within } from './deadline.ts';

/** A node that has not exited by then is hung or paused, and is killed. */
const EXIT_WITHIN_MS = 3_000;
const MAX_STDERR_CHARS = 4_000;
/**
 * ETCD_* variables are flags. A test runner's options would load its debugger and coverage into the node. With extra CA
 * certificates Node.js parses all root certificates at startup, which takes as long as the rest of its startup.
 */
const NOT_INHERITED = /^(ETCD_|NODE_(OPTIONS|V8_COVERAGE|EXTRA_CA_CERTS)$)/;

export interface ProcessOwner {
  readonly folder: string;
  /** The deadline of every call. */
  readonly timeoutMs: number;
  onLost(lease: bigint): void;
}

export class NodeProcess {
  readonly #name: string;
  readonly #timeoutMs: number;
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (response: ControlResponse | Error) => void>();
  readonly #exited: Promise<void>;
  #exit: Error | undefined;
  #nextId = 0;

  constructor(name: string, { folder, timeoutMs, onLost }: ProcessOwner) {
    this.#name = name;
    this.#timeoutMs = timeoutMs;
    const env = Object.entries(process.env).filter(([variable]) => !NOT_INHERITED.test(variable));
    // NODE_EXEC_ARGV is left out, because V8 flags invalidate the code cache of Node's own modules.
    this.#child = spawn(process.execPath, [NODE_ENTRY, TEMPORARY_MODE, folder], {
      env: nodeRuntimeEnvironment(Object.fromEntries(env)),
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      // In its own process group, the node outlives a signal to the owner's group and can clean up.
      detached: true,
      windowsHide: true,
    });
    // Only the deadline of a call keeps the owner running, so a test that forgets `stop` still exits.
    for (const handle of [this.#child, this.#child.channel, this.#child.stderr as Socket | null]) {
      handle?.unref();
    }
    let stderr = '';
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-MAX_STDERR_CHARS);
    });
    this.#child.on('message', (message: ControlResponse | LossNotice) =>
      'lost' in message ? onLost(message.lost) : this.#pending.get(message.id)?.(message),
    );
    this.#exited = new Promise((resolve) => {
      const exited = (fallback: string) => {
        // JSON log lines repeat the error that the node prints.
        const lines = stderr.split('\n').filter((line) => line !== '' && !line.startsWith('{'));
        const cause =
          lines.map((line) => line.replace('raftdeck node:', '').trim()).join('; ') || fallback;
        this.#exit ??= new CodedError(
          'Unavailable',
          failuresMessage('nodeExited', { name, cause }),
        );
        for (const settle of this.#pending.values()) settle(this.#exit);
        resolve();
      };
      this.#child.on('error', (error) => exited(error.message));
      // 'close' is not emitted after `disconnect`.
      this.#child.once('exit', (code, signal) => {
        const report = () => exited(signal ?? `exit code ${code}`);
        if (this.#child.stderr?.closed === false) this.#child.stderr.once('close', report);
        else report();
      });
    });
  }

  /** Undefined once the process has exited. */
  get pid(): number | undefined {
    return this.#exit === undefined ? this.#child.pid : undefined;
  }

  /** Throws Timeout, or Unavailable if the call fails or the node exits. */
  call<Name extends keyof TemporaryCalls>(
    name: Name,
    ...args: Parameters<TemporaryCalls[Name]>
  ): Promise<ReturnType<TemporaryCalls[Name]>> {
    return this.callWithin(this.#timeoutMs, name, ...args);
  }

  /** Like `call`, with a deadline that may be shorter than the cluster's. */
  callWithin<Name extends keyof TemporaryCalls>(
    ms: number,
    name: Name,
    ...args: Parameters<TemporaryCalls[Name]>
  ): Promise<ReturnType<TemporaryCalls[Name]>> {
    const response = this.#send(Math.min(ms, this.#timeoutMs), name, args);
    return response as Promise<ReturnType<TemporaryCalls[Name]>>;
  }

  /** Passes a listening socket to the node, and closes this process's copy. */
  async handOver(server: Server): Promise<void> {
    try {
      await this.#send(this.#timeoutMs, 'inherit', [], server);
    } finally {
      server.close();
    }
  }

  kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    return within(this.#timeoutMs, this.#exited, () => this.#late('SIGKILL', this.#timeoutMs));
  }

  /** Resumes a process that a test has stopped with SIGSTOP. */
  continue(): void {
    if (process.platform !== 'win32') this.#child.kill('SIGCONT');
  }

  /** Starts a graceful shutdown, and waits for the exit. */
  async shutDown(): Promise<void> {
    // The node may exit before it responds.
    this.call('shutDown').catch(() => {});
    await within(this.#timeoutMs, this.#exited, () => this.#late('shutDown', this.#timeoutMs));
  }

  /** Closes the channel, which makes the node exit. Unlike a kill, that lets it save its compile cache. */
  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    if (!(await settlesWithin(EXIT_WITHIN_MS, this.#exited, ownerClock))) await this.kill();
  }

  #send(
    ms: number,
    call: keyof TemporaryCalls,
    args: unknown[],
    server?: Server,
  ): Promise<unknown> {
    if (this.#exit !== undefined) return Promise.reject(this.#exit);
    const request: ControlRequest<TemporaryCalls> = { id: this.#nextId++, name: call, args };
    const responded = new Promise<ControlResponse | Error>((resolve) => {
      this.#pending.set(request.id, resolve);
      // A send fails only if the node has exited, which rejects the call with the reason.
      this.#child.send(request, server, () => {});
    });
    return within(ms, responded, () => this.#late(call, ms))
      .finally(() => this.#pending.delete(request.id))
      .then((response) => {
        if (response instanceof Error) throw response;
        if (response.error === undefined) return response.result;
        const failure = { name: this.#name, call, cause: response.error };
        throw new CodedError('Unavailable', failuresMessage('nodeFailed', failure));
      });
  }

  #late(call: string, ms: number): Error {
    const late = { name: this.#name, call, seconds: String(Math.round(ms / 100) / 10) };
    const hint = failuresMessage('nodeSilentHint');
    return new CodedError('Timeout', failuresMessage('nodeSilent', late), { hint });
  }
}
