import { PeerLink } from '../../support/link.ts';
import { PeerProxy } from './peer-proxy.ts';

/**
 * The proxies in front of each member's peer port. The proxies are protocol-agnostic. The links behind them identify
 * the sender, and only work with our own nodes.
 */
export class Network {
  readonly proxies: PeerProxy[] = [];
  readonly #links: PeerLink[] = [];
  readonly #tellsSenders: boolean;

  constructor(tellsSenders: boolean) {
    this.#tellsSenders = tellsSenders;
  }

  /** Puts a proxy in front of `peerUrl` and returns the URL that the other members must use. */
  async before(peerUrl: string): Promise<string> {
    let port = Number(new URL(peerUrl).port);
    if (this.#tellsSenders) {
      const link = await PeerLink.to(port);
      this.#links.push(link);
      port = link.port;
    }
    const proxy = await PeerProxy.start(port);
    this.proxies.push(proxy);
    return `http://127.0.0.1:${proxy.port}`;
  }

  /** Holds everything that this member sends until it is released. */
  mute(memberId: bigint): void {
    for (const link of this.#links) link.hold(memberId);
  }

  release(memberId: bigint): void {
    for (const link of this.#links) link.release(memberId);
  }

  mend(): void {
    for (const proxy of this.proxies) proxy.mend();
  }

  close(): void {
    for (const proxy of this.proxies) proxy.close();
    for (const link of this.#links) link.close();
  }
}
