/**
 * Starts real Consul servers on free loopback ports:
 *
 *     const consul = await TestConsul.start();
 *     await consul.put({ 'app/mode': 'fast' });
 *     await consul.dispose();
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { TestServer } from '#remote/testing/server.ts';
import { has, programPath } from './programs/find.ts';
import { removeDir, tempDir } from './tools.ts';

export const hasConsul: boolean = has('consul');

const HOST = '127.0.0.1';
/** By default Consul binds every interface and contacts HashiCorp to check for updates. */
const SETTINGS = {
  server: true,
  bind_addr: HOST,
  client_addr: HOST,
  advertise_addr: HOST,
  advertise_addr_wan: HOST,
  disable_update_check: true,
  disable_anonymous_signature: true,
  disable_coordinates: true,
  disable_host_node_id: true,
  log_level: 'warn',
};
/** Consul's limits for one transaction are 64 operations and 512 KiB. */
const BATCH_KEYS = 64;
const BATCH_BYTES = 300_000;

export interface ConsulOptions {
  /** The number of servers. Default: 1. */
  count?: number;
  /** Denies everything to requests without a token. `TestConsul.token` may do everything. */
  acl?: boolean;
  /** Adds an HTTPS listener with a self-signed certificate; see `TestConsul.caPem`. */
  tls?: boolean;
  /** Added to each server's configuration. */
  settings?: Record<string, unknown>;
}

/** One server of a datacenter. It keeps its folder and ports across restarts. */
export class ConsulServer {
  /** host:port of the HTTP API. */
  readonly address: string;
  /** host:port of the HTTPS API, which listens only with the option `tls`. */
  readonly tlsAddress: string;
  readonly #config: string;
  readonly #token: string;
  #process: TestServer | undefined;

  constructor(ports: { http: number; https: number }, config: string, token: string) {
    this.address = `${HOST}:${ports.http}`;
    this.tlsAddress = `${HOST}:${ports.https}`;
    this.#config = config;
    this.#token = token;
  }

  /** Starts the server and waits until it serves consistent reads, which needs a quorum. */
  async start(): Promise<void> {
    const env = { CHECKPOINT_DISABLE: '1' };
    const process = new TestServer(
      [programPath('consul'), 'agent'],
      ['-config-file', this.#config],
      {
        env,
      },
    );
    this.#process = process;
    const serves = passes(async () => (await this.fetch('kv/ready?consistent')).status === 404);
    await until('Consul', () => {
      if (process.hasEnded) throw new Error(`Consul exited: ${process.stderr}`);
      return serves();
    });
  }

  /** Sends a request with the management token. The path follows `/v1/`. */
  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = this.#token === '' ? {} : { 'X-Consul-Token': this.#token };
    return fetch(`http://${this.address}/v1/${path}`, { headers, ...init });
  }

  /** Sends a PUT and returns its JSON response. A body that is not a string is sent as JSON. */
  async write<T>(path: string, body: unknown = ''): Promise<T> {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const response = await this.fetch(path, { method: 'PUT', body: text });
    if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
    return (await response.json()) as T;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.signal(signal);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }
}

export class TestConsul {
  readonly servers: ConsulServer[] = [];
  /** The management token, or an empty string without the option `acl`. */
  readonly token: string;
  /** The certificate to trust, or an empty string without the option `tls`. */
  caPem = '';
  readonly #dir = tempDir();

  private constructor(token: string) {
    this.token = token;
  }

  static async start(options: ConsulOptions = {}): Promise<TestConsul> {
    const consul = new TestConsul(options.acl ? randomUUID() : '');
    try {
      await consul.#configure(options);
      await Promise.all(consul.servers.map((server) => server.start()));
      return consul;
    } catch (error) {
      await consul.dispose();
      throw error;
    }
  }

  get first(): ConsulServer {
    return this.servers[0] as ConsulServer;
  }

  get url(): string {
    return `consul://${this.first.address}`;
  }

  /** Writes these keys, in transactions. */
  async put(keys: Record<string, string | Buffer>): Promise<void> {
    let [batch, bytes] = [[] as unknown[], 0];
    const flush = async () => {
      if (batch.length > 0) await this.first.write('txn', batch);
      [batch, bytes] = [[], 0];
    };
    for (const [Key, value] of Object.entries(keys)) {
      const Value = Buffer.from(value).toString('base64');
      if (batch.length === BATCH_KEYS || bytes + Value.length > BATCH_BYTES) await flush();
      batch.push({ KV: { Verb: 'set', Key, Value } });
      bytes += Key.length + Value.length;
    }
    await flush();
  }

  /** Returns a new token with these rules, such as `key_prefix "app/" { policy = "read" }`. */
  async tokenWith(Rules: string): Promise<string> {
    const { ID } = await this.first.write<{ ID: string }>('acl/policy', {
      Name: randomUUID(),
      Rules,
    });
    const token = await this.first.write<{ SecretID: string }>('acl/token', { Policies: [{ ID }] });
    return token.SecretID;
  }

  async dispose(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    removeDir(this.#dir);
  }

  async #configure({ count = 1, acl, tls, settings }: ConsulOptions): Promise<void> {
    const all = await freePorts(4 * count);
    const gossipPorts = all.slice(0, count);
    const tokens = { master: this.token, agent: this.token };
    const shared = {
      ...SETTINGS,
      bootstrap_expect: count,
      // A single server cannot lose its leader, so it need not wait long for its first election.
      performance: { raft_multiplier: count === 1 ? 1 : 3 },
      ...(count > 1 && { retry_join: gossipPorts.map((port) => `${HOST}:${port}`) }),
      retry_interval: '200ms',
      ...(acl && {
        primary_datacenter: 'dc1',
        acl: { enabled: true, default_policy: 'deny', tokens },
      }),
      ...(tls && this.#certificate()),
    };
    for (const [i, serf_lan] of gossipPorts.entries()) {
      const [server = 0, http = 0, https = 0] = all.slice(count + 3 * i);
      const off = { dns: -1, grpc: -1, serf_wan: -1 };
      const ports = { ...off, serf_lan, server, http, https: tls ? https : -1 };
      const data_dir = join(this.#dir, `s${i}`);
      mkdirSync(data_dir);
      const file = join(data_dir, 'config.json');
      const config = { ...shared, node_name: `s${i}`, data_dir, ports, ...settings };
      writeFileSync(file, JSON.stringify(config));
      this.servers.push(new ConsulServer({ http, https }, file, this.token));
    }
  }

  #certificate(): { cert_file: string; key_file: string } {
    const { certPem, keyPem } = makeCertificate({ hosts: [HOST], days: 2 });
    const files = { cert_file: join(this.#dir, 'cert.pem'), key_file: join(this.#dir, 'key.pem') };
    writeFileSync(files.cert_file, certPem);
    writeFileSync(files.key_file, keyPem);
    this.caPem = certPem;
    return files;
  }
}
