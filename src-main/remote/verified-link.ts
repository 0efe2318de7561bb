import { settlesWithin } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import {
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  type ResponseHeader,
  StatusRequest,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import { HealthService } from '#proto/grpc/health.ts';
import type { Access } from './access.ts';
import {
  type CallLimits,
  connectionClosed,
  contextOf,
  neverSent,
  timeLeft,
  tunnelFailed,
} from './call-parts.ts';
import type { ClusterIdentity, Witness } from './cluster-identity.ts';
import { Redialer } from './connect/redialer.ts';
import type { Endpoint } from './endpoint.ts';
import {
  appliedElsewhere,
  type CallContext,
  clusterReplaced,
  isAbandoned,
  RemoteError,
  toRemoteError,
  WrongClusterError,
} from './errors.ts';
import { identify } from './identify.ts';
import { identifyKine, KINE_CLUSTER_ID, Kine, type Send } from './kine/kine.ts';
import { Backoff, FAIL_OVER_MS, pause } from './retry-policy.ts';
import { OpenStreams } from './stream-interceptors.ts';
import type { Transport } from './transport.ts';
import { sendUnary, type UnaryCall } from './unary-call.ts';

/** A connection counts as dead if it stays silent this long while a call waits, unless it is younger than MIN_AGE_MS. */
const SILENT_MS = 900;
export const MIN_AGE_MS = 3_000;
/** Any server responds to a heartbeat in this time. */
const HEARTBEAT_TIMEOUT_MS = 2_500;
/** A new connection may be silent for this long. HAProxy retries for three seconds before it reports that etcd is down. */
const FIRST_RESPONSE_MS = 3_400;
/** On a slow link the silence must also last this many round trips. */
const SILENT_ROUND_TRIPS = 2;
/** The limit for those round trips, because a connection's only sample may include a stall. */
const MAX_SILENT_MS = 2_000;
/** The least time for a new connection: TCP, TLS, the HTTP/2 settings, and up to three requests that identify it. */
const CONNECT_ROUND_TRIPS = 6;
/** A step is not repeated for a shorter extension of its timeout. */
const MIN_RETRY_MS = 100;
/** The methods that are safe to send twice. */
export const READS: ReadonlySet<string> = new Set(
  [
    // Every call waits for the login, so it must not stay on a dead connection.
    AuthService.authenticate,
    KVService.range,
    ClusterService.memberList,
    LeaseService.leaseTimeToLive,
    LeaseService.leaseLeases,
    MaintenanceService.status,
  ].map(({ path }) => path),
);

/**
 * Holds the current transport to one endpoint, and replaces it when it closes, goes silent or leads to a former
 * cluster. No call is sent on a transport until the cluster at its other end has been identified and admitted.
 */
export class VerifiedLink implements Disposable {
  readonly streams = new OpenStreams();
  /** Callbacks that run after a silent transport has been replaced. */
  readonly onReplaced = new Set<() => void>();
  readonly #endpoint: Endpoint;
  readonly #access: Access;
  /** null for a link that is only used to identify its cluster. */
  readonly #identity: ClusterIdentity | null;
  readonly #witness: Witness;
  readonly #redialer: Redialer;
  /** The identification that later callers wait for, so that a burst of calls does not double its requests. */
  readonly #identifications = new WeakMap<Transport, Promise<void>>();
  #isDisposed = false;
  #lastResponseAtMs = Number.NEGATIVE_INFINITY;

  constructor(endpoint: Endpoint, access: Access, identity: ClusterIdentity | null) {
    this.#endpoint = endpoint;
    this.#access = access;
    this.#identity = identity;
    this.#redialer = new Redialer(endpoint, access);
    this.#witness = { url: endpoint.url, currentClusterId: () => this.#currentClusterId() };
    identity?.witnesses.add(this.#witness);
  }

  get transport(): Transport {
    return this.#redialer.transport;
  }

  get lastResponseAtMs(): number {
    return this.#lastResponseAtMs;
  }

  /** Replaces a transport that leads to a former cluster, or that can no longer be used. */
  renew(): void {
    const { clusterId, isAdmitted } = this.transport;
    const isFormer =
      isAdmitted && this.#identity !== null && clusterId !== this.#identity.clusterId;
    if (isFormer) {
      this.streams.interruptAll();
      this.#redialer.replace();
    } else this.#redialer.renew();
  }

  /** Waits for the route and the certificates. */
  async prepare(): Promise<void> {
    await this.#access.prepare(this.transport.tlsError !== undefined)?.catch((cause: unknown) => {
      const { address } = this.#endpoint;
      throw tunnelFailed({ code: 'Unavailable', outcome: 'unsent', endpoint: address }, cause);
    });
    this.renew();
    if (this.transport.tlsError !== undefined) throw this.transport.tlsError;
  }

  /** Returns a header that names the cluster and member at this address; its IDs are 0 if the server hides them. */
  async identify(limits: CallLimits): Promise<ResponseHeader> {
    await this.prepare();
    return this.#identify(await this.#connect(limits), limits);
  }

  #connect(limits: CallLimits): Promise<Transport> {
    return this.#allowForDistance(limits, (scaled) => this.#redialer.connect(scaled));
  }

  async #identify(transport: Transport, limits: CallLimits): Promise<ResponseHeader> {
    const header = await this.#allowForDistance(limits, (scaled) =>
      this.#requestHeader(transport, scaled),
    );
    this.#lastResponseAtMs = this.#access.clock.nowMs();
    return header;
  }

  /** Runs a step of a new connection, and continues it if it timed out before the distance was known. */
  async #allowForDistance<T>(
    limits: CallLimits,
    step: (limits: CallLimits) => Promise<T>,
  ): Promise<T> {
    const timeoutMs = this.#access.atLeast(CONNECT_ROUND_TRIPS, limits.timeoutMs);
    const deadline = this.#access.deadline(timeoutMs / this.#access.timeoutFactor);
    try {
      return await step({ ...limits, timeoutMs });
    } catch (error) {
      const isTimeout = error instanceof RemoteError && error.code === 'Timeout';
      const extraMs = deadline.totalMs - timeoutMs;
      if (!isTimeout || extraMs <= MIN_RETRY_MS) throw error;
      return this.#allowForDistance({ ...limits, timeoutMs: extraMs }, step);
    }
  }

  #requestHeader(transport: Transport, { timeoutMs, signal }: CallLimits): Promise<ResponseHeader> {
    const limits = signal === undefined ? { timeoutMs } : { timeoutMs, signal };
    const send = this.#anonymously(transport, { ...limits, isCheck: true });
    return identify({
      client: transport.client,
      status: async () => {
        const { header } = await send(MaintenanceService.status, StatusRequest.create());
        return { header: header?.clusterId ? header : ((await identifyKine(send)) ?? header) };
      },
      emptyTxn: () => send(KVService.txn, TxnRequest.create()),
      expectsLogin: this.#access.tokens !== null,
      deadline: this.#access.clock.nowMs() + timeoutMs,
      clock: this.#access.clock,
      endpoint: this.#endpoint.address,
    });
  }

  #anonymously(transport: Transport, limits: CallLimits): Send {
    return (method, request) => this.#sendOn(transport, { method, request, limits, token: null });
  }

  async #currentClusterId(): Promise<bigint> {
    const transport = this.transport;
    if (!transport.isAdmitted || !transport.isReady) return 0n;
    const limits = { timeoutMs: FAIL_OVER_MS * this.#access.timeoutFactor };
    return (await this.#identify(transport, limits).catch(() => null))?.clusterId ?? 0n;
  }

  /** Shortens the wait for a new connection if other members can be tried. */
  #forNewConnection(limits: CallLimits): CallLimits {
    const maxMs = FAIL_OVER_MS * this.#access.timeoutFactor;
    return limits.hasOthers ? { ...limits, timeoutMs: Math.min(limits.timeoutMs, maxMs) } : limits;
  }

  async #learnClusterId(transport: Transport, limits: CallLimits): Promise<void> {
    const { clock } = this.#access;
    const endsAtMs = clock.nowMs() + limits.timeoutMs;
    const running = this.#identifications.get(transport);
    if (running !== undefined) await settlesWithin(limits.timeoutMs / 2, running, clock);
    if (transport.clusterId !== undefined) return;
    const identification = this.#identify(transport, timeLeft(limits, endsAtMs, clock)).then(
      ({ clusterId }) => {
        transport.clusterId ??= clusterId;
        if (clusterId === KINE_CLUSTER_ID) transport.kine ??= new Kine(this.#endpoint.address);
      },
    );
    this.#identifications.set(transport, identification);
    // A connection may go silent right after its handshake, and only a heartbeat tells that from a slow server.
    const checkAfterMs = (FIRST_RESPONSE_MS - HEARTBEAT_TIMEOUT_MS) * this.#heartbeatFactor;
    await identification.finally(clock.setTimer(checkAfterMs, () => void this.#check(transport)));
  }

  /** Fails with the outcome "unsent" as soon as a silent transport is replaced, so that the caller can use the next. */
  async #untilReplaced(step: Promise<void>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const fail = () => reject(connectionClosed(this.#endpoint.address));
    this.onReplaced.add(fail);
    step.then(resolve, reject);
    await promise.finally(() => this.onReplaced.delete(fail));
  }

  /** Connects a transport, and identifies and admits its cluster, unless that has been done. */
  async verify(transport: Transport, limits: CallLimits): Promise<void> {
    if (transport.clusterId === undefined) {
      const first = this.#forNewConnection(limits);
      await this.#allowForDistance(first, (scaled) =>
        this.#redialer.connectOnly(transport, scaled),
      );
      await this.#untilReplaced(this.#learnClusterId(transport, first));
    }
    if (transport.clusterId && !transport.isAdmitted) {
      try {
        await this.#identity?.admit(this.#endpoint.url, transport.clusterId);
        transport.isAdmitted = true;
      } catch (error) {
        // Behind a load balancer the next connection may reach the right cluster.
        if (transport === this.transport) this.#redialer.replace();
        throw error;
      }
    }
    const [wanted, current] = [limits.clusterId, this.#identity?.clusterId];
    if (wanted && current && wanted !== current) throw clusterReplaced(this.#endpoint.address);
  }

  /** Resolves once there is a transport that calls may be sent on. */
  verified(limits: CallLimits): Promise<void> {
    return this.#withVerified(limits, async () => {}, true);
  }

  /**
   * Runs `use` on a verified transport. If the connection closes before anything was sent, `use` runs on a new one,
   * because a proxy routinely retires connections with GOAWAY and refuses the calls that are still queued. Node reports
   * some of those as reset streams, after which only a read can be repeated.
   */
  async #withVerified<T>(
    limits: CallLimits,
    use: (transport: Transport, limits: CallLimits) => Promise<T>,
    isRead: boolean,
  ): Promise<T> {
    const { clock } = this.#access;
    const endsAtMs = clock.nowMs() + limits.timeoutMs;
    const backoff = new Backoff('stream', clock);
    for (let left = limits; ; left = timeLeft(limits, endsAtMs, clock)) {
      this.renew();
      const transport = this.transport.isReady
        ? this.transport
        : await this.#connect(this.#forNewConnection(left));
      try {
        await this.verify(transport, left);
        return await use(transport, left);
      } catch (error) {
        const delayMs = backoff.fail();
        const isClosed = !transport.isReady && !this.#isDisposed;
        const isRepeatable =
          isConnectionError(error) &&
          (error.outcome === 'unsent' || (isRead && transport.isRetired));
        if (!isClosed || !isRepeatable || clock.nowMs() + 2 * delayMs > endsAtMs) throw error;
        await pause(delayMs, clock, limits.signal);
        if (transport.hasServed) backoff.reset();
      }
    }
  }

  /**
   * Replaces the transport if nothing has arrived since `startedAtMs`. After a network change a dead connection looks
   * open until its next keepalive. Pending writes finish or fail on their own; streams and reads move.
   */
  replaceIfSilent(startedAtMs: number): void {
    const now = this.#access.clock.nowMs();
    const { createdAtMs, connectedAtMs, isReady } = this.transport;
    const roundTripMs = this.transport.roundTripMs ?? this.#access.roundTrip.ms ?? 0;
    const maxMs = MAX_SILENT_MS * this.#heartbeatFactor;
    const limitMs = Math.max(SILENT_MS, Math.min(maxMs, SILENT_ROUND_TRIPS * roundTripMs));
    const silentMs = now - Math.max(startedAtMs, connectedAtMs);
    const isSilent = this.#lastResponseAtMs < startedAtMs && silentMs > limitMs;
    if (this.#isDisposed || !isSilent || !isReady || now - createdAtMs < MIN_AGE_MS) return;
    const silent = this.transport;
    this.#redialer.replace();
    this.streams.interruptAll();
    silent.abandon();
    for (const callback of [...this.onReplaced]) callback();
    this.#access.silences.emit();
  }

  /** Returns whether the transport connects within the timeout. A failed attempt returns false immediately. */
  async ready(timeoutMs: number): Promise<boolean> {
    try {
      await this.prepare();
      await this.#redialer.connect({ timeoutMs });
      return true;
    } catch {
      return false;
    }
  }

  /** Checks the current transport, unless it has yet to be identified. The timeout is that of a nearby cluster. */
  async sendHeartbeat(timeoutMs?: number): Promise<void> {
    const { transport } = this;
    if (transport.isAdmitted || transport.clusterId === 0n) await this.#check(transport, timeoutMs);
  }

  get #heartbeatFactor(): number {
    return Math.max(1, this.#access.timeoutFactor);
  }

  /** Sends a request that needs no login, leader or disk, and replaces the transport if nothing comes back. */
  async #check(transport: Transport, timeoutMs = HEARTBEAT_TIMEOUT_MS): Promise<void> {
    const call = { method: HealthService.check, request: { service: '' }, token: null };
    const limits = { timeoutMs: timeoutMs * this.#heartbeatFactor, isCheck: true };
    // Any response proves that the connection works, even an error.
    await this.#sendOn(transport, { ...call, limits }).catch(() => {});
  }

  /** Sends a call on a verified transport, and checks the cluster ID of the response too. */
  send<Request, Response>(call: UnaryCall<Request, Response>): Promise<Response> {
    return this.#withVerified(
      call.limits,
      (transport, limits) => this.#sendChecked(transport, { ...call, limits }),
      READS.has(call.method.path),
    );
  }

  async #sendChecked<Request, Response>(
    transport: Transport,
    call: UnaryCall<Request, Response>,
  ): Promise<Response> {
    const { method, limits } = call;
    const response = await (transport.kine === null
      ? this.#sendOn(transport, call)
      : transport.kine.call(method, call.request, this.#anonymously(transport, limits)));
    transport.hasServed = true;
    const clusterId = (response as { header?: ResponseHeader }).header?.clusterId;
    if (!clusterId || clusterId === transport.clusterId) return response;
    // A proxy can change its backend while our connection to the proxy stays open.
    transport.clusterId = clusterId;
    transport.isAdmitted = false;
    await this.verify(transport, limits).catch((error: RemoteError) => {
      throw READS.has(method.path) ? error : appliedElsewhere(error);
    });
    return response;
  }

  async #sendOn<Request, Response>(
    transport: Transport,
    call: UnaryCall<Request, Response>,
  ): Promise<Response> {
    const { clock } = this.#access;
    const context = contextOf(this.#endpoint, call.method);
    if (call.limits.signal?.aborted) throw neverSent(context);
    transport.assertReady();
    const startedAtMs = clock.nowMs();
    const measure = (): void => {
      if (call.method.path !== MaintenanceService.status.path) return;
      const sentAtMs = Math.max(startedAtMs, transport.connectedAtMs);
      this.#access.roundTrip.observe(clock.nowMs() - sentAtMs);
    };
    try {
      const sent = sendUnary(transport.client, call, this.#access.traffic, () => {
        this.#lastResponseAtMs = clock.nowMs();
        const tookMs = this.#lastResponseAtMs - startedAtMs;
        transport.roundTripMs = Math.min(transport.roundTripMs ?? tookMs, tookMs);
      });
      const response = await transport.track(sent);
      measure();
      return response;
    } catch (error) {
      const failure = this.#failure(error, context);
      if (failure.outcome === 'refused') measure();
      const isLate = failure.code === 'Timeout' && isAbandoned(failure);
      if (isLate && transport === this.transport) this.replaceIfSilent(startedAtMs);
      throw failure;
    }
  }

  #failure(thrown: unknown, context: CallContext): RemoteError {
    const error = toRemoteError(thrown, context);
    return error.code === 'Unavailable' ? this.#access.blameTunnel(this.#endpoint, error) : error;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#identity?.witnesses.delete(this.#witness);
    this.#redialer.dispose();
  }
}

function isConnectionError(error: unknown): error is RemoteError {
  if (!(error instanceof RemoteError) || error instanceof WrongClusterError) return false;
  return error.code === 'Unavailable';
}
