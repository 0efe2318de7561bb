/** A member of a temporary cluster. It keeps its folder and its ports across restarts. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type { ClusterNode } from './api.d.ts';
import { NodeProcess } from './node-process.ts';

export class TemporaryNode implements ClusterNode {
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  process: NodeProcess;
  readonly #folder: string;
  /** The peer and client ports, which this process listens on while the node does not. */
  readonly #ports: number[];
  #held: Server[];

  private constructor(name: string, folder: string, held: Server[]) {
    this.name = name;
    this.#folder = folder;
    this.#held = held;
    this.#ports = held.map((server) => (server.address() as AddressInfo).port);
    this.peerUrl = `http://127.0.0.1:${this.#ports[0]}`;
    this.endpoint = `http://127.0.0.1:${this.#ports[1]}`;
    this.process = new NodeProcess(name, folder);
  }

  /** Binds two free ports and spawns the process, which waits for `takePorts` and `start`. */
  static async spawn(name: string, folder: string): Promise<TemporaryNode> {
    return new TemporaryNode(name, folder, await Promise.all([0, 0].map(hold)));
  }

  get pid(): number | undefined {
    return this.process.pid;
  }

  /** Resolves once the process owns the ports and has created the cluster's folder. */
  async takePorts(): Promise<void> {
    await Promise.all(this.#held.splice(0).map((server) => this.process.handOver(server)));
  }

  start(flags: readonly string[]): Promise<void> {
    return this.process.call('start', [
      ...['--name', this.name, '--data-dir', join(this.#folder, this.name)],
      ...['--listen-client-urls', this.endpoint, '--listen-peer-urls', this.peerUrl],
      ...['--experimental-fault-lab', '--log-level', 'error', ...flags],
    ]);
  }

  /** Kills the process, and holds its ports so that no other cluster gets them. */
  async kill(): Promise<void> {
    await this.process.kill();
    if (this.#held.length === 0) this.#held = await Promise.all(this.#ports.map(hold));
  }

  /** Call after `kill`. It replaces `process` immediately. */
  async restart(flags: readonly string[]): Promise<void> {
    this.process = new NodeProcess(this.name, this.#folder);
    await this.takePorts();
    await this.start(flags);
  }

  stop(): Promise<void> {
    for (const server of this.#held.splice(0)) server.close();
    return this.process.stop();
  }
}

/** Listens on a port, and resets every connection as a closed port would. */
async function hold(port: number): Promise<Server> {
  const server = createServer((socket) => socket.on('error', () => {}).resetAndDestroy());
  await once(server.listen({ host: '127.0.0.1', port, exclusive: true }), 'listening');
  return server.unref();
}
