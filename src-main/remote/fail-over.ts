import type { Disposable } from '../base/disposable.ts';
import { CodedError } from '../base/errors.ts';
import type { ContractErrorCode } from '../contract/errors.ts';
import { KVService, RangeRequest, type ResponseHeader } from '../proto/etcd/rpc.ts';
import { type Access, DEFAULT_TIMEOUT_MS } from './access.ts';
import { methodName } from './call-parts.ts';
import { EndpointChannel, type Method } from './channel.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { ElectionWait } from './election-wait.ts';
import { parseEndpoint } from './endpoint.ts';
import { RemoteError, toRemoteError, WrongClusterError, withUnknownOutcome } from './errors.ts';
import { surveyAddresses } from './survey.ts';

export interface ConnectionOptions {
  /** For one call with all its attempts. */
  timeoutMs?: number;
  /** How long a read waits for one endpoint while there are others to try. */
  attemptTimeoutMs?: number;
  /** How long calls wait for a leader where no member knows one; not at all if absent. */
  electionWaitMs?: number;
  /** Plain text or Node's authorities, and nobody, if absent. */
  access?: Access;
  /** Called with the revision that an answer tells; members that lag tell older ones. */
  onRevision?: (revision: number) => void;
}

export interface CallOptions {
  timeoutMs?: number;
  signal?: AbortSignal;
  /** A member that has no leader refuses instead of answering; true unless told otherwise. */
  requireLeader?: boolean;
  /** Fails without sending the call if the cluster no longer has this ID. */
  clusterId?: bigint;
}

const DEFAULT_ATTEMPT_TIMEOUT_MS = 1_500;
/** Endpoints one call tries at most. */
const MAX_ATTEMPTS = 5;
/** While others answer, one that failed is asked this often whether it is back. */
const LOOK_AGAIN_MS = 3_000;

interface Slot {
  channel: EndpointChannel;
  /** performance.now() of the last failure; null since the last answer. */
  failedAtMs: number | null;
}

/** Where calls that belong together go: first to the member that answered the last one. */
export interface Route {
  channels: EndpointChannel[];
  /** By performance.now(), for all of them. */
  deadline: number;
}

interface Plan {
  options: CallOptions;
  route: Route;
  attemptTimeoutMs: number;
  /** Whether to ask the next member after this failure. */
  again: (error: RemoteError) => boolean;
}

const isElsewhere = (error: RemoteError): boolean => error.elsewhere;

/**
 * Which endpoint a call goes to. Calls go round robin over those that answer. A read that fails is sent
 * to the next endpoint; a write only if it certainly was not processed. A write whose answer was lost
 * fails with a message that says so. Failures are RemoteError.
 */
export class FailOver implements Disposable {
  readonly #options: ConnectionOptions;
  readonly #election: ElectionWait;
  readonly #identity: ClusterIdentity;
  #slots = new Map<string, Slot>();
  #next = 0;
  #disposed = false;

  /** Throws InvalidArgument for what is no endpoint. */
  constructor(endpoints: readonly string[], options: ConnectionOptions = {}) {
    this.#options = options;
    this.#election = new ElectionWait(options.electionWaitMs ?? 0);
    this.#identity =
      options.access?.identity ??
      new ClusterIdentity({
        addresses: () => this.endpoints,
        survey: (urls) => surveyAddresses(urls, options.access),
      });
    this.setEndpoints(endpoints);
  }

  get endpoints(): string[] {
    return [...this.#slots.keys()];
  }

  /** Keeps the connections to endpoints that stay. */
  setEndpoints(endpoints: readonly string[]): void {
    const kept = new Map<string, Slot>();
    for (const text of endpoints) {
      const endpoint = parseEndpoint(text);
      kept.set(endpoint.url, this.#slots.get(endpoint.url) ?? this.#newSlot(endpoint.url));
    }
    for (const [url, slot] of this.#slots) if (!kept.has(url)) slot.channel.dispose();
    this.#slots = kept;
  }

  /** Makes new connections, to which watches move: the access was replaced, or the old ones may be dead. */
  reconnect(endpoints: readonly string[]): void {
    const old = [...this.#slots.values()];
    this.#slots = new Map();
    this.setEndpoints(endpoints);
    for (const { channel } of old) channel.cut();
  }

  /** Connects to these endpoints beforehand, as far as they are among ours. */
  connect(urls: readonly string[]): void {
    if (this.#disposed) return;
    for (const url of urls) this.#slots.get(url)?.channel.connect();
  }

  /** Endpoints in the order in which a new call or stream should try them: those that failed last. */
  candidates(): EndpointChannel[] {
    this.assertOpen();
    const slots = [...this.#slots.values()];
    const start = this.#next++ % Math.max(1, slots.length);
    const turned = [...slots.slice(start), ...slots.slice(0, start)];
    const good = turned.filter(({ failedAtMs }) => failedAtMs === null);
    const bad = turned
      .filter(({ failedAtMs }) => failedAtMs !== null)
      .sort((a, b) => (a.failedAtMs ?? 0) - (b.failedAtMs ?? 0));
    if (good.length > 0) for (const slot of bad) this.#lookAgain(slot);
    return [...good, ...bad].map((slot) => slot.channel);
  }

  /** Beside the calls: one that hangs would keep whoever waits for an answer. */
  #lookAgain(slot: Slot): void {
    const now = performance.now();
    if (now - (slot.failedAtMs ?? now) < LOOK_AGAIN_MS) return;
    slot.failedAtMs = now;
    const { channel } = slot;
    const request = { ...RangeRequest.create(), key: Buffer.from([0]), limit: 1, countOnly: true };
    const limits = { timeoutMs: DEFAULT_ATTEMPT_TIMEOUT_MS * this.#patience, requireLeader: true };
    const context = { endpoint: channel.endpoint.address, method: 'Range' };
    channel.unary(KVService.range, request, limits).then(
      () => this.report(channel, true),
      (error: unknown) => this.report(channel, !toRemoteError(error, context).elsewhere),
    );
  }

  /** What a stream learned of an endpoint, so that the next call knows it too. */
  report(channel: EndpointChannel, answered: boolean): void {
    const slot = this.#slots.get(channel.endpoint.url);
    if (slot?.channel === channel) slot.failedAtMs = answered ? null : performance.now();
  }

  /** A connection of its own for a long answer; whoever asked for it disposes of it. */
  openChannel(endpoint: string): EndpointChannel {
    this.assertOpen();
    return this.#newSlot(parseEndpoint(endpoint).url).channel;
  }

  dispose(): void {
    this.#disposed = true;
    for (const slot of this.#slots.values()) slot.channel.dispose();
    this.#slots.clear();
  }

  get #patience(): number {
    return this.#options.access?.patience ?? 1;
  }

  #timeoutMs({ timeoutMs }: CallOptions): number {
    return (timeoutMs ?? this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS) * this.#patience;
  }

  protected route(options: CallOptions): Route {
    const deadline = performance.now() + this.#timeoutMs(options);
    return { deadline, channels: this.candidates() };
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
    // A member that is not among our endpoints: a connection for this one call.
    const channel = known?.channel ?? this.#newSlot(url).channel;
    try {
      const response = await channel.unary(method, request, {
        ...options,
        timeoutMs: this.#timeoutMs(options),
      });
      this.report(channel, true);
      return response;
    } catch (error) {
      const failure = toRemoteError(error, { endpoint, method: methodName(method) });
      // NoLeader and the like are no fault of the connection, but other endpoints may fare better.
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
    const { attemptTimeoutMs: wantedMs = DEFAULT_ATTEMPT_TIMEOUT_MS } = this.#options;
    const attemptTimeoutMs = wantedMs * this.#patience;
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
        // No deadline shorter than the call's own: it would turn a slow success into an unknown
        // outcome.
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
    return this.#election.around(once, route.deadline, again);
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
      const leftMs = route.deadline - performance.now();
      if (leftMs <= 0) break;
      const isLast = i === channels.length - 1;
      const limits = {
        timeoutMs: isLast ? leftMs : Math.min(leftMs, plan.attemptTimeoutMs),
        requireLeader: options.requireLeader ?? true,
        hasOthers: !isLast,
        ...(options.signal === undefined ? {} : { signal: options.signal }),
        clusterId: options.clusterId,
      };
      try {
        const response = await channel.unary(method, request, limits);
        this.report(channel, true);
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
    throw first ?? new CodedError<ContractErrorCode>('Unavailable', 'no endpoint to call');
  }

  /** A member that hangs takes no connection, and so keeps nobody waiting who can reach another one. */
  async #connectedFirst(channels: EndpointChannel[]): Promise<EndpointChannel[]> {
    if (channels.length < 2 || channels[0]?.isReady) return channels;
    const timeoutMs = DEFAULT_ATTEMPT_TIMEOUT_MS * this.#patience;
    const isReady = async (channel: EndpointChannel) => {
      if (await channel.ready(timeoutMs)) return;
      this.report(channel, false);
      throw new Error('not connected');
    };
    await Promise.any(channels.map(isReady)).catch(() => {});
    const ready = channels.filter((channel) => channel.isReady);
    return [...ready, ...channels.filter((channel) => !ready.includes(channel))];
  }

  protected assertOpen(): void {
    if (!this.#disposed) return;
    const rule = { code: 'Cancelled', outcome: 'unsent', elsewhere: false, endpoint: '' } as const;
    throw new RemoteError(rule, 'the connection is closed');
  }
}

/** Of several failures the one that says most about the cluster is told. */
const WEIGHTS: Partial<Record<ContractErrorCode, number>> = {
  NoLeader: 3,
  // A member that is there waited for a majority in vain.
  Timeout: 2,
  // A learner takes no such call.
  FailedPrecondition: 0,
};
/** An address of another cluster explains more than one that refuses the connection. */
const WRONG_CLUSTER_WEIGHT = 1.5;
const weight = (error: RemoteError): number =>
  error instanceof WrongClusterError ? WRONG_CLUSTER_WEIGHT : (WEIGHTS[error.code] ?? 1);
