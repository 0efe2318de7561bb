import { type ClusterOptions, TestCluster } from '../../support/cluster.ts';
import { PeerLink } from '../../support/link.ts';
import { PeerProxy } from './peer-proxy.ts';

export interface NetworkOptions {
  peerTls: boolean;
  /** The permanent delay in each direction. */
  latencyMs: number;
}

/**
 * The proxies in front of each member's peer port. The proxies are protocol-agnostic. The links behind them identify
 * the sender, and only work with our own nodes and without TLS.
 */
export class Network {
  readonly proxies: PeerProxy[] = [];
  readonly #links: PeerLink[] = [];
  readonly #options: NetworkOptions;

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  get canMute(): boolean {
    return this.#links.length > 0;
  }

  /** Prepares a cluster whose members reach each other through this network. */
  async prepare(options: ClusterOptions): Promise<TestCluster> {
    const { peerTls } = this.#options;
    const urlOf = (port: number): string => `${peerTls ? 'https' : 'http'}://127.0.0.1:${port}`;
    const ports: number[] = [];
    const cluster = await TestCluster.prepare({
      ...options,
      flags: [...(options.flags ?? []), `--peer-auto-tls=${peerTls}`],
      advertisePeer: async (url) => {
        const port = Number(new URL(url).port);
        ports.push(port);
        return urlOf(await this.#addProxy(port, options.engine !== 'etcd' && !peerTls));
      },
    });
    for (const [i, port] of ports.entries()) cluster.at(i).setFlag('listen-peer-urls', urlOf(port));
    return cluster;
  }

  /** Puts a proxy in front of a peer port and returns the port that the other members must use. */
  async #addProxy(peerPort: number, identifiesSenders: boolean): Promise<number> {
    let port = peerPort;
    if (identifiesSenders) {
      const link = await PeerLink.to(port);
      this.#links.push(link);
      port = link.port;
    }
    const proxy = await PeerProxy.start(port, this.#options.latencyMs);
    this.proxies.push(proxy);
    return proxy.port;
  }

  /** Holds everything that this member sends until it is released. */
  mute(memberId: bigint): void {
    for (const link of this.#links) link.hold(memberId);
  }

  release(memberId: bigint): void {
    for (const link of this.#links) link.release(memberId);
  }

  heal(): void {
    for (const proxy of this.proxies) proxy.heal();
  }

  close(): void {
    for (const proxy of this.proxies) proxy.close();
    for (const link of this.#links) link.close();
  }
}
