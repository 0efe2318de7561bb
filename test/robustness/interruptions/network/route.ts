/** The network between the app and the cluster, as one lane sees it. */
import { freePorts } from '#base/testing/free-ports.ts';
import { httpProxy, type TestProxy } from '#remote/testing/proxies.ts';
import type { Servers } from '../system/servers.ts';
import { Relay, type RelayOptions } from './relay.ts';

/**
 * - members: an address for each member.
 * - balancer: one address, which leads each new connection to the next member.
 * - distant: like `members`, with enough latency that bulk operations send several transactions at a time.
 * - tunnel: like `balancer`, through an HTTP proxy that demands a password.
 */
export const ROUTE_KINDS = ['members', 'balancer', 'distant', 'tunnel'] as const;
export type RouteKind = (typeof ROUTE_KINDS)[number];

const DISTANT_MS = 40;
/** Low enough that a list of leases queues its requests, as 2,500 leases do behind nginx. */
const BALANCER_STREAMS = 32;
const MEMBER_STREAMS = 1_000;
const PROXY_PASSWORD = 'proxy-password';

export class Route {
  readonly relays: Relay[] = [];
  readonly latencyMs: number;
  intercept: RelayOptions['intercept'] = () => undefined;
  rejectsLogins = false;
  #proxy: TestProxy | undefined;

  private constructor(kind: RouteKind) {
    this.latencyMs = kind === 'distant' ? DISTANT_MS : 0;
  }

  static async open(kind: RouteKind, servers: Servers): Promise<Route> {
    const route = new Route(kind);
    const { endpoints } = servers;
    const isBalanced = kind === 'balancer' || kind === 'tunnel';
    const ports = await freePorts(isBalanced ? 1 : endpoints.length);
    let dials = 0;
    for (const [i, port] of ports.entries()) {
      const relay = await Relay.open({
        port,
        target: () => {
          const urls = servers.reachable.filter((url) => isBalanced || url === endpoints[i]);
          return urls[dials++ % urls.length] ?? null;
        },
        intercept: (request) => route.intercept(request),
        rewriteMembers: (response) => replacePorts(response, endpoints, ports),
        latencyMs: route.latencyMs,
        maxStreams: isBalanced ? BALANCER_STREAMS : MEMBER_STREAMS,
        hasTls: servers.tls !== undefined,
      });
      route.relays.push(relay);
    }
    if (kind === 'tunnel') {
      const targets = new Map(ports.map((port) => [`127.0.0.1:${port}`, port]));
      route.#proxy = await httpProxy(targets, () => (route.rejectsLogins ? '' : PROXY_PASSWORD));
    }
    return route;
  }

  get endpoints(): string[] {
    return this.relays.map(({ url }) => url);
  }

  get via(): { kind: 'proxy'; url: string } | undefined {
    const url = this.#proxy?.url.replace('//', `//me:${PROXY_PASSWORD}@`);
    return url === undefined ? undefined : { kind: 'proxy', url };
  }

  /** The number of logins that the proxy has seen. */
  get loginCount(): number {
    return this.#proxy?.asked.length ?? 0;
  }

  get streams(): Relay['streams'] {
    return this.relays.flatMap(({ streams }) => streams);
  }

  get socketCount(): number {
    return this.relays.reduce((sum, { cable }) => sum + cable.clientCount, 0);
  }

  close(): void {
    this.#proxy?.close();
    for (const relay of this.relays) relay.close();
  }
}

/** All test ports have five digits, so the lengths in the encoded message stay valid. */
function replacePorts(response: Buffer, urls: readonly string[], ports: readonly number[]): Buffer {
  let text = response.toString('latin1');
  for (const [i, url] of urls.entries()) {
    text = text.replace(url, `http://127.0.0.1:${ports[i % ports.length]}`);
  }
  return Buffer.from(text, 'latin1');
}
