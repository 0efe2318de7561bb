import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import { KVService, RangeRequest, type ResponseHeader } from '#proto/etcd/rpc.ts';
import { type Access, DEFAULT_TIMEOUT_MS } from './access.ts';
import { methodName } from './call-parts.ts';
import { EndpointChannel, type Method } from './channel.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { ElectionWait } from './election-wait.ts';
import { parseEndpoint } from './endpoint.ts';
import { RemoteError, toRemoteError, WrongClusterError, withUnknownOutcome } from './errors.ts';
import { KINE_CLUSTER_ID } from './kine/kine.ts';
import { LeaderAddresses } from './lease-queries.ts';
import { DEFAULT_PROBE_KEY, type ProbePermissions, UNTRACKED } from './probe-permissions.ts';
import { FAIL_OVER_MS } from './retry-policy.ts';
import { Deadline } from './round-trip.ts';
import { surveyAddresses } from './survey.ts';

export interface ConnectionOptions {
  /** The timeout of one call, including all its attempts. */
  timeoutMs?: number;
  /** How long a read waits for one endpoint while there are others to try. */
  attemptTimeoutMs?: number;
  /** How long calls wait for a leader to be elected. The default is 0. */
  electionWaitMs?: number;
  /** The default has no tunnel and no credentials, and trusts Node's CAs. */
  access?: Access;
  /** Called with the revision of each response. A lagging member reports an older revision. */
  onRevision?: (revision: number) => void;
}

export interface CallOptions {
  timeoutMs?: number;
  signal?: AbortSignal;
  /** Whether a member without a leader must reject the call. The default is true. */
  requireLeader?: boolean;
  /** Sends the call as no user: without a token, and without the name in the client certificate. */
  isAnonymous?: boolean;
  /** Fails without sending the call if the cluster no longer has this ID. */
  clusterId?: bigint;
  /** The endpoint to try first, unless its last call failed. By default, calls rotate through the endpoints. */
  preferred?: string | undefined;
}

/** The maximum number of endpoints that one call tries. */
const MAX_ATTEMPTS = 5;
/** How often a failed endpoint is probed while other endpoints are healthy. */
const PROBE_INTERVAL_MS = 3_000;

interface Slot {
  channel: EndpointChannel;
  /** The time of the last failure, or null if the last call succeeded. */
  failedAtMs: number | null;
}

/** The endpoint order for related calls. The member that last responded comes first. */
export interface Route {
  channels: EndpointChannel[];
  /** The time limit for the next response, including all attempts. */
  deadline: Deadline;
}

interface Plan {
  options: CallOptions;
  route: Route;
  /** Before it is scaled by the timeout factor. */
  attemptTimeoutMs: number;
  /** Returns whether to try the next member after this error. */
  again: (error: RemoteError) => boolean;
}

const isElsewhere = (error: RemoteError): boolean => error.elsewhere;

/**
 * Chooses the endpoint for each call, round robin among the healthy endpoints. A failed read is retried on the next
 * endpoint, and a write only if it certainly was not processed. If the response to a write is lost, the error reports that.
 * Calls fail with RemoteError.
 */
export class FailOver implements Disposable {
  readonly clock: Clock;
  protected readonly leaders: LeaderAddresses;
  readonly #options: ConnectionOptions;
  readonly #election: ElectionWait;
  readonly #identity: ClusterIdentity;
  #slots = new Map<string, Slot>();
  #next = 0;
  #disposed = false;

  /** Throws InvalidArgument for an invalid endpoint. */
  constructor(endpoints: readonly string[], options: ConnectionOptions = {}) {
    this.#options = options;
    this.clock = options.access?.clock ?? systemClock;
    this.leaders = options.access?.leaders ?? new LeaderAddresses(this.clock);
    this.#election = new ElectionWait(options.electionWaitMs ?? 0, this.clock);
    this.#identity =
      options.access?.identity ??
      new ClusterIdentity({
        addresses: () => this.endpoints,
        clock: this.clock,
        survey: (urls) => surveyAddresses(urls, options.access),
      });
    this.setEndpoints(endpoints);
  }

  get endpoints(): string[] {
    return [...this.#slots.keys()];
  }

  /** Whether the server that was last identified is kine. */
  get isKine(): boolean {
    return this.#identity.clusterId === KINE_CLUSTER_ID;
  }

  /** The shortest recent round trip to a member; null until one has responded. */
  get roundTripMs(): number | null {
    return this.#options.access?.roundTrip.ms ?? null;
  }

  get permissions(): ProbePermissions {
    return this.#options.access?.permissions ?? UNTRACKED;
  }

  /** The key for a read whose result does not matter. */
  get probeKey(): Buffer {
    return this.permissions.probeKey ?? DEFAULT_PROBE_KEY;
  }

  /** Scales the timeout of a stream's response by the round trip, as the timeouts of calls are. */
  allowingForDistance(timeoutMs: number): number {
    return timeoutMs * (this.#options.access?.roundTrip.factor ?? 1);
  }

  /** Identifies the server, unless it fails to respond promptly. The next call reports such a failure. */
  async identify(): Promise<void> {
    const limits = { timeoutMs: FAIL_OVER_MS * this.#timeoutFactor };
    const checks = [...this.#slots.values()].map(({ channel }) => channel.verify(limits));
    await Promise.any(checks).catch(() => {});
  }

  /** Replaces the endpoints, keeping the connections of those that remain. */
  setEndpoints(endpoints: readonly string[]): void {
    const kept = new Map<string, Slot>();
    for (const text of endpoints) {
      const endpoint = parseEndpoint(text);
      kept.set(endpoint.url, this.#slots.get(endpoint.url) ?? this.#newSlot(endpoint.url));
    }
    for (const [url, slot] of this.#slots) if (!kept.has(url)) slot.channel.dispose();
    this.#slots = kept;
  }

  /**
   * Replaces all connections and moves watches to the new ones. Use it if the access has changed or the connections may
   * be dead.
   */
  reconnect(endpoints: readonly string[]): void {
    const old = [...this.#slots.values()];
    this.#slots = new Map();
    this.setEndpoints(endpoints);
    for (const { channel } of old) channel.cut();
  }

  /** Connects to these endpoints in advance. Unknown URLs are ignored. */
  connect(urls: readonly string[]): void {
    if (this.#disposed) return;
    for (const url of urls) this.#slots.get(url)?.channel.connect();
  }

  /** Returns the endpoints in the order in which a new call or stream should try them, with failed endpoints last. */
  candidates(): EndpointChannel[] {
    this.assertOpen();
    const slots = [...this.#slots.values()];
    const start = this.#next++ % Math.max(1, slots.length);
    const rotated = [...slots.slice(start), ...slots.slice(0, start)];
    const good = rotated.filter(({ failedAtMs }) => failedAtMs === null);
    const bad = rotated
      .filter(({ failedAtMs }) => failedAtMs !== null)
      .sort((a, b) => (a.failedAtMs ?? 0) - (b.failedAtMs ?? 0));
    if (good.length > 0) for (const slot of bad) this.#probe(slot);
    return [...good, ...bad].map((slot) => slot.channel);
  }

  /** Probes a failed endpoint in the background, so that a hung member delays no call. */
  #probe(slot: Slot): void {
    const now = this.clock.nowMs();
    if (now - (slot.failedAtMs ?? now) < PROBE_INTERVAL_MS) return;
    slot.failedAtMs = now;
    const { channel } = slot;
    const request = { ...RangeRequest.create(), key: this.probeKey, limit: 1, countOnly: true };
    const limits = {
      timeoutMs: FAIL_OVER_MS * this.#timeoutFactor,
      requireLeader: true,
    };
    const context = { endpoint: channel.endpoint.address, method: 'Range' };
    channel.unary(KVService.range, request, limits).then(
      () => this.report(channel, true),
      (error: unknown) => this.report(channel, !toRemoteError(error, context).elsewhere),
    );
  }

  /** Records whether an endpoint responded, which affects the order for later calls. */
  report(channel: EndpointChannel, responded: boolean): void {
    const slot = this.#slots.get(channel.endpoint.url);
    if (slot?.channel === channel) slot.failedAtMs = responded ? null : this.clock.nowMs();
  }

  /** Opens a separate connection for a long response. The caller must dispose of it. */
  openChannel(endpoint: string): EndpointChannel {
    this.assertOpen();
    return this.#newSlot(parseEndpoint(endpoint).url).channel;
  }

  dispose(): void {
    this.#disposed = true;
    for (const slot of this.#slots.values()) slot.channel.dispose();
    this.#slots.clear();
  }

  get #timeoutFactor(): number {
    return this.#options.access?.timeoutFactor ?? 1;
  }

  #deadline({ timeoutMs }: CallOptions): Deadline {
    const baseMs = timeoutMs ?? this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    return new Deadline(baseMs, () => this.#timeoutFactor, this.clock);
  }

  protected route(options: CallOptions, preferred = options.preferred): Route {
    const channels = this.candidates();
    const slot = this.#slots.get(preferred ?? '');
    if (slot?.failedAtMs === null)
      channels.unshift(...channels.splice(channels.indexOf(slot.channel), 1));
    return { deadline: this.#deadline(options), channels };
  }

  #newSlot(url: string): Slot {
    const channel = new EndpointChannel(parseEndpoint(url), this.#options.access, this.#identity);
    return { channel, failedAtMs: null };
  }

  protected async at<Request, Response>(
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    this.assertOpen();
    const { url } = parseEndpoint(endpoint);
    const known = this.#slots.get(url);
    // An endpoint outside the list gets a temporary connection.
    const channel = known?.channel ?? this.#newSlot(url).channel;
    try {
      const response = await channel.unary(method, request, {
        ...options,
        timeoutMs: this.#deadline(options).totalMs,
      });
      this.report(channel, true);
      return response;
    } catch (error) {
      const failure = toRemoteError(error, { endpoint, method: methodName(method) });
      // The connection works after an error such as NoLeader, but other endpoints should still be preferred.
      if (failure.elsewhere) this.report(channel, false);
      throw failure;
    } finally {
      if (known === undefined) channel.dispose();
    }
  }

  async read<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions = {},
    {
      route = this.route(options),
      again = isElsewhere,
    }: Partial<Pick<Plan, 'route' | 'again'>> = {},
  ): Promise<Response> {
    const { attemptTimeoutMs = FAIL_OVER_MS } = this.#options;
    return this.#call(method, request, { options, route, attemptTimeoutMs, again });
  }

  async write<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions = {},
  ): Promise<Response> {
    const again = (error: RemoteError) => error.elsewhere && error.outcome === 'unsent';
    try {
      return await this.#call(method, request, {
        options,
        route: this.route(options),
        // A shorter deadline per attempt would turn a slow success into an unknown outcome.
        attemptTimeoutMs: Number.POSITIVE_INFINITY,
        again,
      });
    } catch (error) {
      const failure = toRemoteError(error, { endpoint: '', method: methodName(method) });
      throw failure.outcome === 'unknown' ? withUnknownOutcome(failure) : failure;
    }
  }

  #call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    plan: Plan,
  ): Promise<Response> {
    const { options, route, again } = plan;
    const once = (isRepeated: boolean) => {
      // The connections may have been replaced or closed meanwhile.
      if (isRepeated) route.channels = this.candidates();
      return this.#attempts(method, request, plan);
    };
    if (options.requireLeader === false) return once(false);
    return this.#election.around(once, route.deadline.atMs, again);
  }

  async #attempts<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    plan: Plan,
  ): Promise<Response> {
    const { options, route } = plan;
    const channels = await this.#connectedFirst(route.channels.slice(0, MAX_ATTEMPTS));
    let first: RemoteError | undefined;
    for (const [i, channel] of channels.entries()) {
      const { leftMs } = route.deadline;
      if (leftMs <= 0) break;
      const isLast = i === channels.length - 1;
      const limits = {
        timeoutMs: isLast ? leftMs : Math.min(leftMs, plan.attemptTimeoutMs * this.#timeoutFactor),
        requireLeader: options.requireLeader ?? true,
        isAnonymous: options.isAnonymous,
        hasOthers: !isLast,
        ...(options.signal === undefined ? {} : { signal: options.signal }),
        clusterId: options.clusterId,
      };
      try {
        const response = await channel.unary(method, request, limits);
        this.report(channel, true);
        // A long transfer must not use up the time of the calls that follow it.
        route.deadline = this.#deadline(options);
        if (i > 0) route.channels = [channel, ...route.channels.filter((one) => one !== channel)];
        const { header } = response as { header?: ResponseHeader | undefined };
        if (header !== undefined) this.#options.onRevision?.(header.revision);
        return response;
      } catch (error) {
        const failure = toRemoteError(error, {
          endpoint: channel.endpoint.address,
          method: methodName(method),
        });
        if (failure.elsewhere) this.report(channel, false);
        if (first === undefined || weight(failure) > weight(first)) first = failure;
        if (!plan.again(failure)) throw failure;
      }
    }
    throw first ?? new CodedError<ContractErrorCode>('Unavailable', remoteMessage('noEndpoint'));
  }

  /** Puts connected channels first, so that a hung member does not delay a call that another member can serve. */
  async #connectedFirst(channels: EndpointChannel[]): Promise<EndpointChannel[]> {
    if (channels.length < 2 || channels[0]?.isReady) return channels;
    const timeoutMs = FAIL_OVER_MS * this.#timeoutFactor;
    const isReady = async (channel: EndpointChannel) => {
      // Later calls take the endpoints in turn, and each would otherwise wait for its own identification.
      if (await channel.ready(timeoutMs)) return channel.connect();
      this.report(channel, false);
      throw new Error('not connected');
    };
    await Promise.any(channels.map(isReady)).catch(() => {});
    const failures = channels.map(({ connectFailure }) => connectFailure);
    // Every address has just been dialled in vain.
    if (failures.every((failure) => failure?.code === 'Unavailable')) throw failures[0];
    const ready = channels.filter((channel) => channel.isReady);
    return [...ready, ...channels.filter((channel) => !ready.includes(channel))];
  }

  protected assertOpen(): void {
    if (!this.#disposed) return;
    const rule = { code: 'Cancelled', outcome: 'unsent', elsewhere: false, endpoint: '' } as const;
    throw new RemoteError(rule, remoteMessage('closed'));
  }
}

/** If several endpoints fail, the error with the highest weight is reported, because it explains the most. */
const WEIGHTS: Partial<Record<ContractErrorCode, number>> = {
  NoLeader: 3,
  // A reachable member timed out waiting for a quorum.
  Timeout: 2,
  // A learner does not support the call.
  FailedPrecondition: 0,
};
/** An address of another cluster explains more than one that refuses the connection. */
const WRONG_CLUSTER_WEIGHT = 1.5;
const weight = (error: RemoteError): number =>
  error instanceof WrongClusterError ? WRONG_CLUSTER_WEIGHT : (WEIGHTS[error.code] ?? 1);
