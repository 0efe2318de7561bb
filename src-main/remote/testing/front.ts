/** Runs etcd's gateway or gRPC proxy in front of a cluster, so that a client sees one address. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { ETCD } from './etcd.ts';
import { type Command, TestServer } from './server.ts';

export class TestFront {
  readonly url: string;
  readonly #dir: string;
  readonly #server: TestServer;

  private constructor(url: string, dir: string, server: TestServer) {
    this.url = url;
    this.#dir = dir;
    this.#server = server;
  }

  /** Forwards each new TCP connection to the next member, without inspecting it. */
  static gateway(members: readonly string[], command: Command = [ETCD]): Promise<TestFront> {
    return TestFront.#start([...command, 'gateway'], members, () => ['--retry-delay', '100ms']);
  }

  /** Terminates gRPC calls, and lists itself as the only member. */
  static grpcProxy(members: readonly string[], command: Command = [ETCD]): Promise<TestFront> {
    return TestFront.#start([...command, 'grpc-proxy'], members, (address, dir) => [
      '--advertise-client-url',
      address,
      '--data-dir',
      dir,
    ]);
  }

  static async #start(
    command: Command,
    members: readonly string[],
    more: (address: string, dir: string) => string[],
  ): Promise<TestFront> {
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-front-'));
    const address = `127.0.0.1:${await freePorts(1)}`;
    const endpoints = members.map((url) => url.replace('http://', '')).join(',');
    const flags = ['start', '--endpoints', endpoints, '--listen-addr', address];
    const server = new TestServer(command, [...flags, ...more(address, dir)]);
    const front = new TestFront(`http://${address}`, dir, server);
    await server.waitUntilReady(front.url);
    return front;
  }

  async dispose(): Promise<void> {
    await this.#server.kill();
    await rm(this.#dir, { recursive: true, force: true });
  }
}
