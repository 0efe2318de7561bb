/** Reads the metrics of one cluster's members, through the cluster's tunnel and with its certificates. */
import type { Access } from '#remote/access.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { Metrics, readText } from './prometheus-text.ts';

const TIMEOUT_MS = 1_500;

export interface MemberAddress {
  /** Null until the member has responded. */
  memberId: string | null;
  /** Empty if the member is not routable. */
  clientUrl: string;
}

export interface Scraped {
  /** The member that served the metrics; null if they are not etcd's, such as a proxy's own. */
  memberId: string | null;
  metrics: Metrics;
}

/**
 * A member serves its metrics on its client port or at one of the connection's metrics addresses. Every scrape is
 * attributed by the member ID in it, because such an address does not name its member, and a load balancer may lead
 * to any.
 */
export class MetricsSource {
  readonly #access: Access;
  /** The URL that last served each member's metrics, by member ID. */
  readonly #lastUrls = new Map<string, string>();

  constructor(access: Access) {
    this.#access = access;
  }

  /** Returns the URLs of the connection's metrics addresses and of `additional`. */
  addresses(additional: readonly string[] = []): string[] {
    const all = [...this.#access.metricsEndpoints, ...additional];
    return [...new Set(all.map((text) => parseEndpoint(text).url))];
  }

  /** Reads one address. Rejects if it serves no metrics. */
  async scrape(
    url: string,
    signal: AbortSignal = AbortSignal.timeout(Math.ceil(TIMEOUT_MS * this.#access.timeoutFactor)),
  ): Promise<Scraped> {
    const metrics = new Metrics(await readText(url, '/metrics', this.#access, signal));
    const [memberId = null] = metrics.by('etcd_server_id', 'server_id').keys();
    if (memberId === null) return { memberId, metrics };
    this.#lastUrls.set(memberId, url);
    const authRevision = metrics.value('etcd_debugging_auth_revision');
    if (authRevision) this.#access.permissions.noteAuthRevision(memberId, authRevision);
    return { memberId, metrics };
  }

  /**
   * Returns current metrics by member ID. It tries each member's last address, and the remaining addresses only if a
   * member is still missing. The result omits members without metrics, and includes any other member that responded.
   */
  async read(members: readonly MemberAddress[]): Promise<Map<string, Metrics>> {
    const found = new Map<string, Metrics>();
    const add = async (url: string): Promise<void> => {
      const scraped = await this.scrape(url).catch(() => null);
      if (scraped?.memberId) found.set(scraped.memberId, scraped.metrics);
    };
    const addresses = this.addresses();
    const likely = members.flatMap(({ memberId, clientUrl }) => {
      const lastUrl = this.#lastUrls.get(memberId ?? '');
      return addresses.find((url) => url === lastUrl) ?? (clientUrl || []);
    });
    await Promise.all(likely.map(add));
    const missing = members.filter(({ memberId }) => memberId !== null && !found.has(memberId));
    if (missing.length === 0) return found;
    const remaining = new Set([...addresses, ...missing.flatMap((one) => one.clientUrl || [])]);
    await Promise.all([...remaining].filter((url) => !likely.includes(url)).map(add));
    return found;
  }
}
