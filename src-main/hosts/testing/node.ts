/** A member of a temporary cluster. It keeps its folder and its ports across restarts. */
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { processStat } from '#base/fs/process-stat.ts';
import type { Guarded, PendingLoss } from '#base/temporary-node.ts';
import { failuresMessage } from '#messages/failures.ts';
import { NodeProcess, type ProcessOwner } from './node-process.ts';

/** A node that does not respond to `rejoin` within this time is hung, and is restarted. */
const HUNG_AFTER_MS = 10_000;
const FLUSH_WITHIN_MS = 5_000;

/** What a node needs from its cluster for every start. */
export interface NodeOwner extends ProcessOwner {
  readonly recordsRequests: boolean;
  flags(node: TemporaryNode): string[];
  losses(): PendingLoss[];
  guarded(): Guarded;
}

export class TemporaryNode {
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  readonly dataDir: string;
  readonly logFile: string;
  /** Null unless requests are recorded. */
  readonly requestFile: string | null;
  process: NodeProcess;
  readonly #owner: NodeOwner;
  readonly #pauseFile: string;
  /** The client and peer ports, which this process listens on while the node does not. */
  readonly #ports: number[];
  #held: Server[];
  #isPaused = false;
  #isIsolated = false;
  #isClosed = false;

  /** Spawns the process, which waits for `takePorts` and `start`. `held` listens on the client port and the peer port. */
  constructor(name: string, scheme: string, held: Server[], owner: NodeOwner) {
    this.name = name;
    this.#owner = owner;
    this.#held = held;
    this.#ports = held.map((server) => (server.address() as AddressInfo).port);
    this.endpoint = `${scheme}://127.0.0.1:${this.#ports[0]}`;
    this.peerUrl = `http://127.0.0.1:${this.#ports[1]}`;
    this.dataDir = join(owner.folder, name);
    this.logFile = join(owner.folder, `${name}.log`);
    this.requestFile = owner.recordsRequests ? join(owner.folder, `${name}.requests`) : null;
    this.#pauseFile = join(owner.folder, `${name}.paused`);
    this.process = new NodeProcess(name, owner);
  }

  get pid(): number | undefined {
    return this.process.pid;
  }

  /** Only a running node takes part in the cluster. */
  get state(): 'running' | 'down' | 'paused' | 'isolated' {
    const { pid } = this;
    if (pid === undefined) return 'down';
    if (this.#isPaused || processStat(pid)?.isPaused) return 'paused';
    return this.#isIsolated ? 'isolated' : 'running';
  }

  /** Resolves once the process owns the ports and has created the cluster's folder. */
  async takePorts(): Promise<void> {
    await Promise.all(this.#held.splice(0).map((server) => this.process.handOver(server)));
  }

  /** Resolves once the node listens, with its flags that have no effect. */
  start(): Promise<Record<string, string>> {
    return this.process.call(
      'start',
      this.#owner.flags(this),
      this.#owner.losses(),
      this.requestFile,
    );
  }

  /** A node that does not respond has flushed all but its last requests anyway. */
  async flushRequests(): Promise<void> {
    if (this.requestFile === null || this.state === 'paused') return;
    await this.process.callWithin(FLUSH_WITHIN_MS, 'flushRequests').catch(() => {});
  }

  /** Kills the process, and holds its ports so that no other cluster gets them. */
  async kill(): Promise<void> {
    await this.flushRequests();
    await this.process.kill();
    this.#resume();
    this.#isIsolated = false;
    if (this.#held.length === 0) this.#held = await holdPorts(this.#ports);
    // `close` may have been called meanwhile, and has then missed the ports.
    if (this.#isClosed) await this.close();
  }

  /** Lets the node hand over its leadership and exit. */
  async stop(): Promise<void> {
    this.#resume();
    if (this.pid !== undefined) await this.process.shutDown();
    await this.kill();
  }

  /** Unlike SIGSTOP, this works on Windows, and the node still exits with its owner. */
  async pause(): Promise<void> {
    if (this.state === 'paused') return;
    this.#require('running', 'isolated');
    writeFileSync(this.#pauseFile, '');
    this.#isPaused = true;
    await this.process.call('pause', this.#pauseFile);
  }

  async isolate(): Promise<void> {
    this.#require('running', 'isolated');
    await this.process.call('isolate');
    this.#isIsolated = true;
  }

  /** Resumes and reconnects the node, or restarts it if it is down, shutting down or hung. It needs no quorum. */
  async revive(): Promise<void> {
    this.#resume();
    try {
      await this.process.callWithin(HUNG_AFTER_MS, 'rejoin', this.#owner.losses());
      this.#isIsolated = false;
    } catch {
      await this.restart();
    }
  }

  async restart(): Promise<void> {
    await this.kill();
    if (this.#isClosed) throw new CodedError('FailedPrecondition', failuresMessage('stopped'));
    this.process = new NodeProcess(this.name, this.#owner);
    const guarding = this.process.call('guard', this.#owner.guarded());
    await Promise.all([guarding, this.takePorts().then(() => this.start())]);
  }

  /** Stops the process and releases the ports permanently. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#resume();
    for (const server of this.#held.splice(0)) server.close();
    return this.process.stop();
  }

  #resume(): void {
    if (this.#isPaused) rmSync(this.#pauseFile, { force: true });
    this.#isPaused = false;
    this.process.continue();
  }

  #require(...states: TemporaryNode['state'][]): void {
    const { name, state } = this;
    if (states.includes(state)) return;
    const message = failuresMessage(state === 'down' ? 'nodeDown' : 'nodePaused', { name });
    throw new CodedError('FailedPrecondition', message, { hint: failuresMessage('healNodeFirst') });
  }
}

/** Listens on all these ports or on none, and resets every connection as a closed port would. 0 selects a free port. */
export async function holdPorts(ports: readonly number[]): Promise<Server[]> {
  const held: Server[] = [];
  for (const port of ports) {
    const server = createServer((socket) => socket.on('error', () => {}).resetAndDestroy());
    try {
      await once(server.listen({ host: '127.0.0.1', port, exclusive: true }), 'listening');
    } catch (error) {
      for (const other of held) other.close();
      throw portError(port, error);
    }
    held.push(server.unref());
  }
  return held;
}

function portError(number: number, cause: unknown): Error {
  const port = String(number);
  const message =
    systemErrorCode(cause) === 'EADDRINUSE'
      ? failuresMessage('portInUse', { port })
      : failuresMessage('portUnusable', { port, cause: errorMessage(cause) });
  return new CodedError('PortInUse', message, { cause, hint: failuresMessage('portHint') });
}
