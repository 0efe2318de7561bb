import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { OWN_USER_AGENT } from '#base/etcd-release.ts';
import { TokenKeeper } from './auth-token.ts';
import { tunnelFailed } from './call-parts.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { DialPacer } from './connect/dial-pacer.ts';
import { type Endpoint, isLoopback, isSocketPath } from './endpoint.ts';
import type { RemoteError } from './errors.ts';
import { Traffic } from './flow/traffic.ts';
import { LeaderAddresses } from './lease-queries.ts';
import { type ProbePermissions, UNTRACKED } from './probe-permissions.ts';
import { Deadline, RoundTrip } from './round-trip.ts';
import { loadTls, type TlsMaterial, type TlsSettings, tlsStamp } from './tls/tls-material.ts';
import { tunnelThrough } from './tunnels/fallback-tunnel.ts';
import { PortForwarder } from './tunnels/port-forwarder.ts';
import { environmentProxy } from './tunnels/proxy-env.ts';
import type { Tunnel } from './tunnels/tunnel.ts';

/** The route, TLS settings and credentials for one cluster. */
export interface AccessSettings {
  tls?: TlsSettings | undefined;
  user?: { name: string; password: string | (() => string) } | undefined;
  /** Absent if the members are directly reachable. */
  tunnel?: Tunnel | undefined;
  /** Addresses that serve /metrics, for members whose client port does not. */
  metricsEndpoints?: readonly string[] | undefined;
  keepAliveMs?: number | undefined;
  /** The default timeout of a call. */
  timeoutMs?: number | undefined;
  /** The start of the user agent. The default identifies the app. */
  userAgent?: string | undefined;
  /** Local clusters only. Rejects with a RemoteError unless the endpoint's server may get requests. It waits for a silent server until `signal` is aborted. */
  verifyServer?: ((endpoint: Endpoint, signal: AbortSignal) => Promise<void>) | undefined;
}

export const DEFAULT_TIMEOUT_MS = 5_000;
/** clientv3 sends no pings by default. etcd accepts one every 5 s. */
const DEFAULT_KEEP_ALIVE_MS = 10_000;
const NO_SETTINGS: TlsSettings = { skipVerify: false };

/** The state that all connections to one cluster share: the tunnel, TLS settings, auth token and clock. */
export class Access implements Disposable {
  /** Shared by all connections that use this access. If null, each connection identifies the cluster on its own. */
  identity: ClusterIdentity | null = null;
  /** Set by the owner of the connection, if it tracks the user's role. */
  permissions: ProbePermissions = UNTRACKED;
  readonly clock: Clock;
  readonly roundTrip: RoundTrip;
  readonly traffic: Traffic;
  readonly leaders: LeaderAddresses;
  readonly dials: DialPacer;
  /** Fires when a connection has gone silent. After a network change, all others to the cluster are dead too. */
  readonly silences = new Emitter<void>();
  #settings: AccessSettings = {};
  #tokens: TokenKeeper | null = null;
  /** Forwards to every member if the user configured a tunnel. */
  #forwarder: PortForwarder | null = null;
  /** Forwarders for the proxies that environment variables name, by proxy URL. */
  readonly #proxies = new Map<string, PortForwarder>();
  /** Raised when a server closes a connection because of too many pings. */
  #minKeepAliveMs = 0;
  #tls: { stamp: string; material: TlsMaterial } | null = null;

  constructor(settings: AccessSettings = {}, clock: Clock = systemClock) {
    this.clock = clock;
    this.roundTrip = new RoundTrip(clock);
    this.traffic = new Traffic(clock);
    this.leaders = new LeaderAddresses(clock);
    this.dials = new DialPacer(clock);
    // The cluster may have been restored during the outage.
    this.dials.clearances.on(() => this.#tokens?.suspect());
    this.replace(settings);
  }

  get tokens(): TokenKeeper | null {
    return this.#tokens;
  }

  /** Returns the forwarder for an endpoint, or null if the endpoint is dialled directly. */
  forwarderTo(endpoint: Endpoint): PortForwarder | null {
    // A proxy from the environment cannot reach this machine's loopback interface or sockets.
    const isLocal = isLoopback(endpoint) || isSocketPath(endpoint.address);
    if (this.#forwarder !== null || isLocal) return this.#forwarder;
    const proxy = environmentProxy(endpoint.address);
    if (proxy === null) return null;
    return this.#proxies.getOrInsertComputed(
      proxy.url,
      () => new PortForwarder(tunnelThrough(proxy, this.clock)),
    );
  }

  /** Returns the local socket that leads to an endpoint, or null if its host and port are dialled directly. */
  socketTo(endpoint: Endpoint): string | null {
    const { address } = endpoint;
    return this.forwarderTo(endpoint)?.path(address) ?? (isSocketPath(address) ? address : null);
  }

  /** Returns the tunnel's error instead of `error` if the tunnel is the reason why an endpoint is unreachable. */
  blameTunnel(endpoint: Endpoint, error: RemoteError): RemoteError {
    const cause = this.forwarderTo(endpoint)?.failure(endpoint.address) ?? null;
    return cause === null ? error : tunnelFailed(error, cause);
  }

  /** Lets the next connection dial and log in immediately, because the user has asked for it. */
  allowRetry(): void {
    this.dials.reset();
    this.#tokens?.logins.allowRetry();
    for (const forwarder of [this.#forwarder, ...this.#proxies.values()]) forwarder?.allowRetry();
  }

  get verifyServer(): AccessSettings['verifyServer'] {
    return this.#settings.verifyServer;
  }

  get metricsEndpoints(): readonly string[] {
    return this.#settings.metricsEndpoints ?? [];
  }

  get keepAliveMs(): number {
    return Math.max(this.#minKeepAliveMs, this.#settings.keepAliveMs ?? DEFAULT_KEEP_ALIVE_MS);
  }

  /** Doubles the ping interval of future connections, after a server has rejected this one. */
  slowDownPings(rejectedMs: number): void {
    this.#minKeepAliveMs = Math.max(this.#minKeepAliveMs, 2 * rejectedMs);
  }

  get userAgent(): string {
    return this.#settings.userAgent ?? OWN_USER_AGENT;
  }

  /** Returns an access with the current settings for a separate client of a cluster that needs no tunnel. */
  asClient(userAgent: string): Access {
    const access = new Access({ ...this.#settings, userAgent }, this.clock);
    access.identity = this.identity;
    return access;
  }

  /**
   * The factor that scales every timeout, because a slow link slows all calls. It follows the round trip, unless the
   * user has lowered the timeout.
   */
  get timeoutFactor(): number {
    const configured = (this.#settings.timeoutMs ?? DEFAULT_TIMEOUT_MS) / DEFAULT_TIMEOUT_MS;
    return configured < 1 ? configured : Math.max(configured, this.roundTrip.factor);
  }

  /** Returns `timeoutMs`, or the time of this many round trips if the cluster is so distant that they take longer. */
  atLeast(roundTrips: number, timeoutMs: number): number {
    const isScaled = this.roundTrip.factor > 1 && this.timeoutFactor > 1;
    return Math.max(timeoutMs, isScaled ? roundTrips * (this.roundTrip.ms ?? 0) : 0);
  }

  /** Starts a time limit of `baseMs` times the timeout factor. */
  deadline(baseMs: number): Deadline {
    return new Deadline(baseMs, () => this.timeoutFactor, this.clock);
  }

  /** Replaces the settings for future connections. */
  replace(settings: AccessSettings): void {
    this.dispose();
    this.#settings = settings;
    const { user, tunnel } = settings;
    this.#tokens =
      user === undefined ? null : new TokenKeeper(user.name, user.password, this.clock);
    this.#forwarder = tunnel === undefined ? null : new PortForwarder(tunnel);
    this.#tls = null;
    this.roundTrip.reset();
    this.allowRetry();
  }

  /** Lets the tunnel fetch what a connection needs. Returns undefined if there is nothing to wait for. */
  prepare(wasUnusable = false): Promise<void> | undefined {
    return this.#settings.tunnel?.prepare?.(wasUnusable);
  }

  /** Changes when the certificates are renewed. */
  get tlsStamp(): string {
    return tlsStamp(this.#settings.tls ?? NO_SETTINGS);
  }

  /** Reports why a pasted certificate or key is unavailable, or null if all of them are available. */
  get missing(): 'locked' | 'lost' | null {
    const { ca, cert, key } = this.#settings.tls ?? NO_SETTINGS;
    const lost = [ca, cert, key].flatMap((source) => (source?.kind === 'lost' ? source : []));
    if (lost.length === 0) return null;
    return lost.every(({ isLocked }) => isLocked()) ? 'locked' : 'lost';
  }

  /**
   * The user that the client certificate names. Throws if the certificate cannot be read. Without one it skips `tls`,
   * which reads all CAs of the system.
   */
  get certificateUser(): string | null {
    return this.#settings.tls?.cert === undefined ? null : (this.tls().commonName ?? null);
  }

  /** Returns the TLS material, reloading it if its files have changed. Throws FailedPrecondition. */
  tls(): TlsMaterial {
    const stamp = this.tlsStamp;
    if (this.#tls?.stamp !== stamp) {
      this.#tls = { stamp, material: loadTls(this.#settings.tls ?? NO_SETTINGS) };
    }
    return this.#tls.material;
  }

  dispose(): void {
    this.#forwarder?.dispose();
    for (const forwarder of this.#proxies.values()) forwarder.dispose();
    this.#proxies.clear();
  }
}
