import { connectivityState } from '@grpc/grpc-js';
import type { Disposable } from '#base/disposable.ts';
import {
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  type ResponseHeader,
  StatusRequest,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import type { Access } from './access.ts';
import { type CallLimits, contextOf, FAIL_OVER_MS, neverSent, tunnelFailed } from './call-parts.ts';
import type { ClusterIdentity, Witness } from './cluster-identity.ts';
import type { Endpoint } from './endpoint.ts';
import {
  appliedElsewhere,
  type CallContext,
  clusterReplaced,
  isAbandoned,
  RemoteError,
  toRemoteError,
} from './errors.ts';
import { identify } from './identify.ts';
import { identifyKine, KINE_CLUSTER_ID, Kine, type Send } from './kine/kine.ts';
import { OpenStreams } from './stream-interceptors.ts';
import { MAX_BACKOFF_MS, Transport } from './transport.ts';
import { sendUnary, type UnaryCall } from './unary-call.ts';

/** A connection counts as dead if it stays silent this long while a call waits, unless it is younger than MIN_AGE_MS. */
const SILENT_MS = 900;
export const MIN_AGE_MS = 3_000;
/** On a slow link the silence must also last this many round trips. */
const SILENT_ROUND_TRIPS = 2;
/** The least time for a new connection: TCP, TLS, the HTTP/2 settings, and up to three requests that identify it. */
const CONNECT_ROUND_TRIPS = 6;
/** An identification is not repeated for a shorter extension of its timeout. */
const MIN_RETRY_MS = 100;
/** Long enough for one more connection attempt after the maximum backoff. */
const RECONNECT_MS = MAX_BACKOFF_MS + 100;
/** The methods that are safe to send twice. */
export const READS: ReadonlySet<string> = new Set(
  [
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
  #transport: Transport;
  /** A call failed on this transport, perhaps because the certificates have been renewed. */
  #isSuspect = false;
  #isDisposed = false;
  #lastResponseAtMs = Number.NEGATIVE_INFINITY;

  constructor(endpoint: Endpoint, access: Access, identity: ClusterIdentity | null) {
    this.#endpoint = endpoint;
    this.#access = access;
    this.#identity = identity;
    this.#transport = new Transport(endpoint, access);
    this.#witness = { url: endpoint.url, currentClusterId: () => this.#currentClusterId() };
    identity?.witnesses.add(this.#witness);
  }

  get transport(): Transport {
    return this.#transport;
  }

  get lastResponseAtMs(): number {
    return this.#lastResponseAtMs;
  }

  /** Calls in flight on the old transport finish or fail on their own. */
  #replaceTransport(): void {
    if (this.#isDisposed) return;
    this.#transport.close();
    this.#transport = new Transport(this.#endpoint, this.#access);
    this.#isSuspect = false;
  }

  /** Replaces a transport that has closed, that leads to a former cluster, or that failed with outdated certificates. */
  renew(): void {
    const { clusterId, isAdmitted, isSpent, tlsError, tlsStamp } = this.#transport;
    const isFormer =
      isAdmitted && this.#identity !== null && clusterId !== this.#identity.clusterId;
    if (isFormer) this.streams.interruptAll();
    const hasFailed = this.#isSuspect || tlsError !== undefined;
    const isOutdated = hasFailed && this.#endpoint.secure && this.#access.tlsStamp !== tlsStamp;
    if (isSpent || isFormer || isOutdated) this.#replaceTransport();
  }

  /** Waits for the route and the certificates. */
  async prepare(): Promise<void> {
    await this.#access.prepare(this.#transport.tlsError !== undefined)?.catch((cause: unknown) => {
      const { address } = this.#endpoint;
      throw tunnelFailed({ code: 'Unavailable', outcome: 'unsent', endpoint: address }, cause);
    });
    this.renew();
    if (this.#transport.tlsError !== undefined) throw this.#transport.tlsError;
  }

  /** Returns a header that names the cluster and member at this address; its IDs are 0 if the server hides them. */
  async identify(limits: CallLimits): Promise<ResponseHeader> {
    await this.prepare();
    return this.#identify(this.#transport, limits);
  }

  /** Repeats a request that timed out although the handshake was advancing, or before the distance was known. */
  async #identify(transport: Transport, limits: CallLimits): Promise<ResponseHeader> {
    const factor = this.#access.timeoutFactor;
    const startedAtMs = this.#access.clock.nowMs();
    const timeoutMs = this.#access.atLeast(CONNECT_ROUND_TRIPS, limits.timeoutMs);
    const deadline = this.#access.deadline(timeoutMs / factor);
    try {
      const header = await this.#requestHeader(transport, { ...limits, timeoutMs });
      this.#lastResponseAtMs = this.#access.clock.nowMs();
      return header;
    } catch (error) {
      const isTimeout = error instanceof RemoteError && error.code === 'Timeout';
      // The time counts from the handshake's last step, and has grown if that step showed a long round trip.
      const handshakeMs = Math.max(0, transport.connectedAtMs - startedAtMs);
      const extraMs = deadline.totalMs - timeoutMs + handshakeMs;
      const isExtended = extraMs > MIN_RETRY_MS && transport === this.#transport;
      if (!isTimeout || !isExtended) throw error;
      return this.#identify(transport, { ...limits, timeoutMs: extraMs });
    }
  }

  #requestHeader(transport: Transport, { timeoutMs, signal }: CallLimits): Promise<ResponseHeader> {
    const limits = signal === undefined ? { timeoutMs } : { timeoutMs, signal };
    const send = this.#anonymously(transport, limits);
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
    const transport = this.#transport;
    if (!transport.isAdmitted || !transport.isReady) return 0n;
    const limits = { timeoutMs: FAIL_OVER_MS * this.#access.timeoutFactor };
    return (await this.#identify(transport, limits).catch(() => null))?.clusterId ?? 0n;
  }

  /** Identifies and admits the cluster of a transport, unless that has been done. */
  async verify(transport: Transport, limits: CallLimits): Promise<void> {
    if (transport.tlsError !== undefined) throw transport.tlsError;
    if (transport.clusterId === undefined) {
      const maxMs = limits.hasOthers
        ? FAIL_OVER_MS * this.#access.timeoutFactor
        : Number.POSITIVE_INFINITY;
      const timeoutMs = Math.min(limits.timeoutMs, maxMs);
      const { clusterId } = await this.#identify(transport, { ...limits, timeoutMs });
      transport.clusterId ??= clusterId;
      if (clusterId === KINE_CLUSTER_ID) transport.kine ??= new Kine(this.#endpoint.address);
    }
    if (transport.clusterId !== 0n && !transport.isAdmitted) {
      try {
        await this.#identity?.admit(this.#endpoint.url, transport.clusterId);
        transport.isAdmitted = true;
      } catch (error) {
        // Behind a load balancer the next connection may reach the right cluster.
        if (transport === this.#transport) this.#replaceTransport();
        throw error;
      }
    }
    const [wanted, current] = [limits.clusterId, this.#identity?.clusterId];
    if (wanted && current && wanted !== current) throw clusterReplaced(this.#endpoint.address);
  }

  /** Returns a transport that calls may be sent on. */
  async verified(limits: CallLimits): Promise<Transport> {
    this.renew();
    const transport = this.#transport;
    await this.verify(transport, limits);
    if (transport === this.#transport) return transport;
    // It was replaced, and therefore closed, during the check.
    const next = this.#transport;
    await this.verify(next, limits);
    return next;
  }

  /**
   * Replaces the transport if nothing has arrived since `startedAtMs`. After a network change a dead connection looks
   * open until its next keepalive. Pending writes finish or fail on their own; streams and reads move.
   */
  replaceIfSilent(startedAtMs: number): void {
    const now = this.#access.clock.nowMs();
    const { createdAtMs, connectedAtMs, isReady } = this.#transport;
    const roundTripMs = this.#transport.roundTripMs ?? this.#access.roundTrip.ms ?? 0;
    const limitMs = Math.max(SILENT_MS, SILENT_ROUND_TRIPS * roundTripMs);
    const silentMs = now - Math.max(startedAtMs, connectedAtMs);
    const isSilent = this.#lastResponseAtMs < startedAtMs && silentMs > limitMs;
    if (this.#isDisposed || !isSilent || !isReady || now - createdAtMs < MIN_AGE_MS) return;
    this.#replaceTransport();
    this.streams.interruptAll();
    for (const callback of [...this.onReplaced]) callback();
  }

  /** Returns whether the transport connects within the timeout. A failed attempt returns false immediately. */
  async ready(timeoutMs: number): Promise<boolean> {
    await this.prepare().catch(() => {});
    if (this.#transport.tlsError !== undefined || this.#isDisposed) return false;
    const { IDLE, CONNECTING } = connectivityState;
    const channel = this.#transport.client.getChannel();
    const deadline = Date.now() + timeoutMs;
    let state = channel.getConnectivityState(true);
    while ((state === IDLE || state === CONNECTING) && Date.now() < deadline) {
      await new Promise<void>((resolve) => {
        channel.watchConnectivityState(state, deadline, () => resolve());
      });
      // Asking a closed channel to connect would revive it.
      state = channel.getConnectivityState(channel.getConnectivityState(false) === IDLE);
    }
    return state === connectivityState.READY;
  }

  /**
   * Waits for the next connection attempt. During the backoff a call would fail with the previous attempt's error,
   * although the server may have started since.
   */
  async nextAttempt(timeoutMs: number): Promise<void> {
    const { TRANSIENT_FAILURE } = connectivityState;
    const channel = this.#transport.client.getChannel();
    if (channel.getConnectivityState(false) !== TRANSIENT_FAILURE) return;
    const deadline = Date.now() + Math.min(RECONNECT_MS, timeoutMs / 2);
    await new Promise<void>((resolve) => {
      channel.watchConnectivityState(TRANSIENT_FAILURE, deadline, () => resolve());
    });
  }

  /** Sends a call on a verified transport, and checks the cluster ID of the response too. */
  async send<Request, Response>(call: UnaryCall<Request, Response>): Promise<Response> {
    const { method, limits } = call;
    const transport = await this.verified(limits);
    const response = await (transport.kine === null
      ? this.#sendOn(transport, call)
      : transport.kine.call(method, call.request, this.#anonymously(transport, limits)));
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
    const startedAtMs = clock.nowMs();
    const measure = (): void => {
      if (call.method.path !== MaintenanceService.status.path) return;
      const sentAtMs = Math.max(startedAtMs, transport.connectedAtMs);
      this.#access.roundTrip.observe(clock.nowMs() - sentAtMs);
    };
    try {
      const response = await sendUnary(transport.client, call, this.#access.traffic, () => {
        this.#lastResponseAtMs = clock.nowMs();
        const tookMs = this.#lastResponseAtMs - startedAtMs;
        transport.roundTripMs = Math.min(transport.roundTripMs ?? tookMs, tookMs);
      });
      measure();
      return response;
    } catch (error) {
      const failure = this.#failure(error, context);
      if (failure.outcome === 'refused') measure();
      if (failure.code === 'Timeout' && isAbandoned(failure)) this.replaceIfSilent(startedAtMs);
      throw failure;
    }
  }

  #failure(thrown: unknown, context: CallContext): RemoteError {
    const error = toRemoteError(thrown, context);
    if (error.code !== 'Unavailable') return error;
    this.#isSuspect = true;
    const cause = this.#access.forwarderTo(this.#endpoint)?.failure(this.#endpoint.address) ?? null;
    return cause === null ? error : tunnelFailed(error, cause);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#identity?.witnesses.delete(this.#witness);
    this.#transport.close();
  }
}
