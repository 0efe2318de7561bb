import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdConnection } from '#remote/connection.ts';
import { type Command, type ServerExit, TestServer } from '#remote/testing/server.ts';
import { GrpcClients } from '../compat/support/grpc.ts';
import { TestClient } from './client.ts';

/** `database`: Raftdeck nodes that store their keys in PostgreSQL. */
export type Engine = 'raftdeck' | 'etcd' | 'database';

export interface MemberSpec {
  engine: Engine;
  dir: string;
  command: Command;
  /** The member's name, folder and URLs. */
  flags: Record<string, string>;
  /** Flags that all members of the cluster share. */
  args: readonly string[];
  env: NodeJS.ProcessEnv | undefined;
}

/** One member of a `TestCluster`. It keeps its folder and its ports across restarts. */
export class TestMember {
  readonly engine: Engine;
  readonly dir: string;
  readonly name: string;
  readonly clientUrl: string;
  /** The URL at which the other members reach this one. */
  readonly peerUrl: string;
  readonly #spec: MemberSpec;
  readonly #flags: Map<string, string | true>;
  /** Every process started so far, oldest first. */
  readonly #runs: TestServer[] = [];
  #client: TestClient | undefined;
  #clients: GrpcClients | undefined;

  constructor(spec: MemberSpec) {
    const { engine, dir, flags } = spec;
    this.engine = engine;
    this.dir = dir;
    this.name = flags.name as string;
    this.clientUrl = flags['listen-client-urls'] as string;
    this.peerUrl = flags['initial-advertise-peer-urls'] as string;
    this.#flags = new Map(Object.entries(flags));
    this.#spec = spec;
  }

  /** A client that talks to this member only. */
  get client(): TestClient {
    this.#client ??= new TestClient(this.clientUrl);
    return this.#client;
  }

  /** Raw gRPC clients, for tests that build complete requests. */
  get clients(): GrpcClients {
    this.#clients ??= new GrpcClients(this);
    return this.#clients;
  }

  /** host:port, for clients. */
  get address(): string {
    return this.clientUrl.replace('http://', '');
  }

  get dataDir(): string {
    return join(this.dir, 'data');
  }

  /** Sets a flag for the next start and all later ones; true gives it no value, and null removes it. */
  setFlag(name: string, value: string | true | null): void {
    if (value === null) this.#flags.delete(name);
    else this.#flags.set(name, value);
  }

  flag(name: string): string | true | undefined {
    return this.#flags.get(name);
  }

  /** Spawns the process without waiting. These flags apply to this run only and override the others. */
  run(...flags: string[]): this {
    const { command, args } = this.#spec;
    const env = { ...this.#spec.env };
    // Like etcd, the node rejects a setting that is both a flag and a variable.
    if (flags.includes('--database-url')) delete env.ETCD_DATABASE_URL;
    const own = [...this.#flags].flatMap(([name, value]) =>
      value === true ? [`--${name}`] : [`--${name}`, value],
    );
    this.#runs.push(new TestServer(command, [...own, ...args, ...flags], { env }));
    return this;
  }

  /** Starts the member and waits until it responds and knows a leader. */
  async start(...flags: string[]): Promise<void> {
    await this.run(...flags).waitUntilReady();
  }

  waitUntilReady(): Promise<void> {
    return this.process.waitUntilReady(this.clientUrl);
  }

  /** The most recent process. */
  get process(): TestServer {
    const newest = this.#runs.at(-1);
    if (newest === undefined) throw new Error(`${this.name} was never started`);
    return newest;
  }

  /** The stderr of every run, oldest first. */
  get log(): string {
    return this.#runs.map(({ pid, stderr }) => `--- process ${pid}\n${stderr}`).join('');
  }

  get hasEnded(): boolean {
    return this.#runs.at(-1)?.hasEnded ?? true;
  }

  async leads(): Promise<boolean> {
    const connection = new EtcdConnection([this.clientUrl]);
    try {
      const { header, leader } = await connection.status(this.clientUrl);
      return header?.memberId === leader;
    } finally {
      connection.dispose();
    }
  }

  /** Returns how the process exited, or undefined if it was never started. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<ServerExit | undefined> {
    return this.#runs.at(-1)?.kill(signal);
  }

  signal(signal: NodeJS.Signals): void {
    this.process.signal(signal);
  }

  async dispose(): Promise<void> {
    this.#client?.close();
    this.#clients?.close();
    await this.kill();
    await rm(this.dir, { recursive: true, force: true });
  }
}
