import type { Disposable } from '../base/disposable.ts';
import { TokenKeeper } from './auth-token.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { type Endpoint, isLoopback } from './endpoint.ts';
import { Gate } from './gate.ts';
import { environmentProxy } from './proxy-env.ts';
import { ProxyWay } from './proxy-way.ts';
import { loadTls, type TlsMaterial, type TlsSettings, tlsStamp } from './tls-material.ts';
import type { Way } from './way.ts';

/** How a cluster lets somebody in. */
export interface AccessSettings {
  tls?: TlsSettings | undefined;
  user?: { name: string; password: string | (() => string) } | undefined;
  /** Absent: the members' addresses lead there from here. */
  way?: Way | undefined;
  keepAliveMs?: number | undefined;
  /** For a call of no particular length. */
  timeoutMs?: number | undefined;
}

export const DEFAULT_TIMEOUT_MS = 5_000;
/** clientv3's own is none; etcd accepts a ping every 5 s. */
const DEFAULT_KEEP_ALIVE_MS = 10_000;
const NO_SETTINGS: TlsSettings = { skipVerify: false };

/** What all connections to one cluster share: the way there, its TLS settings and the user's token. */
export class Access implements Disposable {
  /** Shared by all connections that use this access. If null, each connection identifies the cluster on its own. */
  identity: ClusterIdentity | null = null;
  #settings: AccessSettings = {};
  #tokens: TokenKeeper | null = null;
  /** To all members, where the user gave a way. */
  #gate: Gate | null = null;
  /** By their URL: proxies of this machine's environment. */
  readonly #proxies = new Map<string, Gate>();
  #tls: { stamp: string; material: TlsMaterial } | null = null;

  constructor(settings: AccessSettings = {}) {
    this.replace(settings);
  }

  get tokens(): TokenKeeper | null {
    return this.#tokens;
  }

  /** null: this member is reached by its own address. */
  gateTo(endpoint: Endpoint): Gate | null {
    // A proxy for the outside world knows nothing of this machine's loopback.
    if (this.#gate !== null || isLoopback(endpoint)) return this.#gate;
    const proxy = environmentProxy(endpoint.address);
    if (proxy === null) return null;
    const known = this.#proxies.get(proxy.url);
    if (known !== undefined) return known;
    const gate = new Gate(new ProxyWay(proxy.url, proxy.variable));
    this.#proxies.set(proxy.url, gate);
    return gate;
  }

  get keepAliveMs(): number {
    return this.#settings.keepAliveMs ?? DEFAULT_KEEP_ALIVE_MS;
  }

  /** What every time-out is multiplied with: a slow link is slow for all calls. */
  get patience(): number {
    return (this.#settings.timeoutMs ?? DEFAULT_TIMEOUT_MS) / DEFAULT_TIMEOUT_MS;
  }

  /** For connections that are made from now on. */
  replace(settings: AccessSettings): void {
    this.dispose();
    this.#settings = settings;
    const { user, way } = settings;
    this.#tokens = user === undefined ? null : new TokenKeeper(user.name, user.password);
    this.#gate = way === undefined ? null : new Gate(way);
    this.#tls = null;
  }

  /** What there is to wait for before a connection is made; undefined: nothing. */
  prepare(isOfNoUse = false): Promise<void> | undefined {
    return this.#settings.way?.prepare?.(isOfNoUse);
  }

  /** Changes when the certificates are renewed. */
  get tlsStamp(): string {
    return tlsStamp(this.#settings.tls ?? NO_SETTINGS);
  }

  /** What became of something pasted without which there is no connection; null: all is at hand. */
  get missing(): 'locked' | 'lost' | null {
    const { ca, cert, key } = this.#settings.tls ?? NO_SETTINGS;
    const lost = [ca, cert, key].flatMap((source) => (source?.kind === 'lost' ? source : []));
    if (lost.length === 0) return null;
    return lost.every(({ isLocked }) => isLocked()) ? 'locked' : 'lost';
  }

  /** As the files are now. Throws FailedPrecondition. */
  tls(): TlsMaterial {
    const stamp = this.tlsStamp;
    if (this.#tls?.stamp !== stamp) {
      this.#tls = { stamp, material: loadTls(this.#settings.tls ?? NO_SETTINGS) };
    }
    return this.#tls.material;
  }

  dispose(): void {
    this.#gate?.dispose();
    for (const gate of this.#proxies.values()) gate.dispose();
    this.#proxies.clear();
  }
}
