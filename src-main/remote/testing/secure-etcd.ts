/** A real etcd over TLS, which etcdctl reaches with the same certificates. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { Access } from '../access.ts';
import { Authority, type Pair } from './certificates.ts';
import { ETCD } from './etcd.ts';
import { enableAuth, etcdctl } from './etcdctl.ts';
import { TestServer } from './server.ts';

export class SecureEtcd {
  readonly dir: string;
  readonly authority: Authority;
  readonly client: Pair;
  /** host:port */
  readonly address: string;
  readonly #peerUrl: string;
  #server: Pair;
  #demandsCertificate = false;
  #process: TestServer | null = null;

  private constructor(dir: string, authority: Authority, pairs: Pair[], ports: number[]) {
    this.dir = dir;
    this.authority = authority;
    [this.#server, this.client] = pairs as [Pair, Pair];
    this.address = `127.0.0.1:${ports[0]}`;
    this.#peerUrl = `http://127.0.0.1:${ports[1]}`;
  }

  static async start(): Promise<SecureEtcd> {
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-tls-'));
    const authority = new Authority(dir);
    const server = await authority.sign('server', 'IP:127.0.0.1,DNS:localhost');
    const client = await authority.sign('client', 'DNS:client');
    const etcd = new SecureEtcd(dir, authority, [server, client], await freePorts(2));
    await etcd.run();
    return etcd;
  }

  get url(): string {
    return `https://${this.address}`;
  }

  /** Restarts on the same data, with another server certificate or client certificate requirement. */
  async restart(change: { server?: Pair; demandsCertificate?: boolean } = {}): Promise<void> {
    await this.kill();
    this.#server = change.server ?? this.#server;
    this.#demandsCertificate = change.demandsCertificate ?? this.#demandsCertificate;
    await this.run();
  }

  async run(): Promise<void> {
    const flags = {
      name: 'safe',
      'data-dir': join(this.dir, 'data'),
      'listen-client-urls': this.url,
      'advertise-client-urls': this.url,
      'listen-peer-urls': this.#peerUrl,
      'initial-advertise-peer-urls': this.#peerUrl,
      'initial-cluster': `safe=${this.#peerUrl}`,
      'cert-file': this.#server.cert,
      'key-file': this.#server.key,
      'log-level': 'error',
    };
    const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]);
    if (this.#demandsCertificate) {
      args.push('--client-cert-auth', '--trusted-ca-file', this.authority.ca);
    }
    const { cert, key } = this.client;
    const access = new Access({
      tls: {
        cert: { kind: 'file', path: cert },
        key: { kind: 'file', path: key },
        skipVerify: true,
      },
    });
    this.#process = new TestServer([ETCD], args);
    await this.#process.waitUntilReady(this.url, access);
  }

  /** Runs etcdctl and returns its output. */
  ctl(...args: string[]): string {
    const { cert, key } = this.client;
    const flags = ['--endpoints', this.url, '--cacert', this.authority.ca];
    flags.push('--cert', cert, '--key', key);
    return etcdctl(...flags, ...args);
  }

  /** Creates root:secret, and somebody:word with read and write permission under /app/ only. */
  enableAuth(): void {
    enableAuth((...args) => this.ctl(...args));
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  async dispose(): Promise<void> {
    await this.kill();
    await rm(this.dir, { recursive: true, force: true });
  }
}
