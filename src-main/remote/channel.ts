import { setMaxListeners } from 'node:events';
import { setImmediate as afterInput } from 'node:timers/promises';
import {
  type CallOptions,
  type ClientDuplexStream,
  type ClientReadableStream,
  type ClientUnaryCall,
  connectivityState,
  status as GrpcStatus,
  InterceptingCall,
  type Interceptor,
  Metadata,
} from '@grpc/grpc-js';
import type { Disposable } from '../base/disposable.ts';
import { errorMessage } from '../base/errors.ts';
import { AuthenticateRequest, AuthService } from '../proto/etcd/auth.ts';
import {
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  RangeRequest,
  type ResponseHeader,
  StatusRequest,
  TxnRequest,
} from '../proto/etcd/rpc.ts';
import { Access, DEFAULT_TIMEOUT_MS } from './access.ts';
import { isStaleToken, mayBeStaleToken, type TokenKeeper } from './auth-token.ts';
import {
  asLate,
  asStatus,
  leaderMetadata,
  methodName,
  neverSent,
  notSent,
  soonOrNull,
  timeLeft,
  untilItBegins,
  wayFailed,
} from './call-parts.ts';
import type { ClusterIdentity, Witness } from './cluster-identity.ts';
import type { Endpoint } from './endpoint.ts';
import {
  appliedElsewhere,
  type CallContext,
  clusterReplaced,
  isGivenUp,
  RemoteError,
  toRemoteError,
} from './errors.ts';
import { identify } from './identify.ts';
import { MAX_BACKOFF_MS, Transport } from './transport.ts';

/** A generated method of src-main/proto/etcd/rpc.ts, without the parts that only servers need. */
export interface Method<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (value: Request) => Buffer;
  readonly responseDeserialize: (value: Buffer) => Response;
}

export interface CallLimits {
  timeoutMs: number;
  signal?: AbortSignal;
  /** Called once it is sent. */
  onCall?: (call: ClientUnaryCall) => void;
  /** Fails at once with NoLeader where the member knows of none, instead of timing out. */
  requireLeader?: boolean;
  /** There are other members to try, so nobody waits long for one that hangs. */
  hasOthers?: boolean;
  /** Fails without sending the call if the cluster no longer has this ID. */
  clusterId?: bigint | undefined;
}

/** A connection is taken for dead that was silent for so long while a call waited, and is older than that. */
const SILENT_MS = 900;
const MIN_AGE_MS = 3_000;
/** When a call has waited for so long, something is asked that any member answers at once, and within so long. */
const QUIET_MS = 400;
const PROBE_MS = 600;
/** How long a member that was silent may take for that where there are others. */
const SOON_MS = 1_500;
/** What may be asked twice: it is asked again over the connection that takes the place of a dead one. */
const READS: ReadonlySet<string> = new Set(
  [
    KVService.range,
    ClusterService.memberList,
    LeaseService.leaseTimeToLive,
    LeaseService.leaseLeases,
    MaintenanceService.status,
  ].map(({ path }) => path),
);
/** What any member answers at once, whoever asks. */
const NOTHING: RangeRequest = {
  ...RangeRequest.create(),
  ...{ key: Buffer.from([0]), limit: 1, countOnly: true, serializable: true },
};
/** For the next try after the longest pause to succeed. */
const RECONNECT_MS = MAX_BACKOFF_MS + 100;
/** A message gets as much more time as a slow link takes for it. */
const MIN_BYTES_PER_MS = 32;
/** How long an answer with values may take that has begun. Its head comes at once, however long the rest is. */
const MAX_TRANSFER_MS = 10 * 60_000;
/** etcd hashes a password slowly on purpose, and lets Raft agree on the token. */
const SIGN_IN_TIMEOUT_MS = 5_000;
/** The key of the token in a call's metadata (rpctypes.TokenFieldNameGRPC). */
const TOKEN_KEY = 'token';

/**
 * One connection to one endpoint. No call is sent on a network connection until the cluster at its other end has been
 * identified and admitted. Calls fail with RemoteError.
 */
export class EndpointChannel implements Disposable {
  readonly endpoint: Endpoint;
  readonly #access: Access;
  readonly #tokens: TokenKeeper | null;
  /** Each ends a stream that goes both ways. */
  readonly #cuts = new Set<() => void>();
  /** Each has a read that still waits go over the new connection. */
  readonly #moves = new Set<() => void>();
  #isProbing = false;
  /** null for a channel that is only used to identify its cluster. */
  readonly #identity: ClusterIdentity | null;
  readonly #witness: Witness;
  #transport: Transport;
  /** The transport that `connect` has already begun to verify. */
  #prepared: Transport | null = null;
  /** A call failed on this transport, perhaps because the certificates have been renewed. */
  #isSuspect = false;
  #isDisposed = false;
  /** By performance.now(): when the last response arrived. */
  #heardAtMs = 0;

  constructor(endpoint: Endpoint, access = new Access(), identity: ClusterIdentity | null = null) {
    this.endpoint = endpoint;
    this.#access = access;
    this.#tokens = access.tokens;
    this.#identity = identity;
    this.#transport = new Transport(endpoint, this.#access);
    this.#witness = { url: endpoint.url, currentClusterId: () => this.#currentClusterId() };
    identity?.witnesses.add(this.#witness);
  }

  /** Calls in flight on the old transport finish or fail on their own. */
  #replaceTransport(): void {
    if (this.#isDisposed) return;
    this.#transport.client.close();
    this.#transport = new Transport(this.endpoint, this.#access);
    this.#isSuspect = false;
  }

  /** Replaces a transport that has closed, that leads to a former cluster, or that failed with outdated certificates. */
  #renew(): void {
    const { clusterId, isAdmitted, isSpent, tlsError, tlsStamp } = this.#transport;
    const isFormer =
      isAdmitted && this.#identity !== null && clusterId !== this.#identity.clusterId;
    if (isFormer) for (const cut of [...this.#cuts]) cut();
    const hasFailed = this.#isSuspect || tlsError !== undefined;
    const isOutdated = hasFailed && this.endpoint.secure && this.#access.tlsStamp !== tlsStamp;
    if (isSpent || isFormer || isOutdated) this.#replaceTransport();
  }

  /** Waits for the route and the certificates. */
  async #prepare(): Promise<void> {
    await this.#access.prepare(this.#transport.tlsError !== undefined)?.catch((cause: unknown) => {
      const { address } = this.endpoint;
      throw wayFailed({ code: 'Unavailable', outcome: 'unsent', endpoint: address }, cause);
    });
    this.#renew();
    if (this.#transport.tlsError !== undefined) throw this.#transport.tlsError;
  }

  /** Returns a header that names the cluster and member at this address; its IDs are 0 if the server hides them. */
  async identify(limits: CallLimits): Promise<ResponseHeader> {
    await this.#prepare();
    return this.#identify(this.#transport, limits);
  }

  #identify(transport: Transport, { timeoutMs, signal }: CallLimits): Promise<ResponseHeader> {
    const limits = signal === undefined ? { timeoutMs } : { timeoutMs, signal };
    const request = StatusRequest.create();
    return identify({
      client: transport.client,
      status: () => this.#sendOn(transport, MaintenanceService.status, request, limits, null),
      emptyTxn: () => this.#sendOn(transport, KVService.txn, TxnRequest.create(), limits, null),
      deadline: performance.now() + timeoutMs,
      endpoint: this.endpoint.address,
    });
  }

  async #currentClusterId(): Promise<bigint> {
    const transport = this.#transport;
    if (!transport.isAdmitted || !transport.isReady) return 0n;
    const limits = { timeoutMs: SOON_MS * this.#access.patience };
    return (await this.#identify(transport, limits).catch(() => null))?.clusterId ?? 0n;
  }

  /** Identifies and admits the cluster of a transport, unless that has been done. */
  async #verify(transport: Transport, limits: CallLimits): Promise<void> {
    if (transport.tlsError !== undefined) throw transport.tlsError;
    if (transport.clusterId === undefined) {
      const soonMs = limits.hasOthers ? SOON_MS * this.#access.patience : Number.POSITIVE_INFINITY;
      const timeoutMs = Math.min(limits.timeoutMs, soonMs);
      const { clusterId } = await this.#identify(transport, { ...limits, timeoutMs });
      transport.clusterId ??= clusterId;
    }
    if (transport.clusterId !== 0n && !transport.isAdmitted) {
      try {
        await this.#identity?.admit(this.endpoint.url, transport.clusterId);
        transport.isAdmitted = true;
      } catch (error) {
        // Behind a load balancer the next connection may reach the right cluster.
        if (transport === this.#transport) this.#replaceTransport();
        throw error;
      }
    }
    const [wanted, current] = [limits.clusterId, this.#identity?.clusterId];
    if (wanted && current && wanted !== current) throw clusterReplaced(this.endpoint.address);
  }

  /** Returns a transport that calls may be sent on. */
  async #verified(limits: CallLimits): Promise<Transport> {
    this.#renew();
    const transport = this.#transport;
    await this.#verify(transport, limits);
    if (transport === this.#transport) return transport;
    // It was replaced, and therefore closed, during the check.
    const next = this.#transport;
    await this.#verify(next, limits);
    return next;
  }

  /**
   * Where the network has changed the old connection is dead, and nobody is told: it would look alive until it is
   * checked the next time. Calls under way end as they may; watches go on at the new one.
   */
  #leaveSilent(startedAtMs: number): void {
    const now = performance.now();
    const isSilent = this.#heardAtMs < startedAtMs && now - startedAtMs > SILENT_MS;
    const { createdAtMs, isReady } = this.#transport;
    if (this.#isDisposed || !isSilent || !isReady || now - createdAtMs < MIN_AGE_MS) return;
    this.#replaceTransport();
    for (const cut of [...this.#cuts]) cut();
    for (const move of [...this.#moves]) move();
  }

  /** Learns whether anything comes back for a call that waits. */
  async #probe(startedAtMs: number, token: string | null): Promise<void> {
    const now = performance.now();
    const isNew = now - this.#transport.createdAtMs < MIN_AGE_MS;
    if (this.#isProbing || this.#heardAtMs > startedAtMs || isNew) return;
    this.#isProbing = true;
    const limits = { timeoutMs: PROBE_MS * this.#access.patience };
    try {
      await this.#send(KVService.range, NOTHING, limits, token);
    } catch (error) {
      if (!(error instanceof RemoteError && isGivenUp(error))) return;
      // A busy process may have an answer already, and not have read it.
      await afterInput();
      await afterInput();
      this.#leaveSilent(startedAtMs);
    } finally {
      this.#isProbing = false;
    }
  }

  /** Whether calls bear a token, which may be the reason of a refusal. */
  get signsIn(): boolean {
    return this.#tokens !== null;
  }

  /** Connects and identifies the cluster in advance, so that the next call does not have to wait for either. */
  connect(): void {
    this.#renew();
    const transport = this.#transport;
    if (this.#prepared === transport) return;
    this.#prepared = transport;
    this.#verify(transport, this.#defaultLimits).catch(() => {
      this.#prepared = null;
    });
  }

  get #defaultLimits(): CallLimits {
    return { timeoutMs: DEFAULT_TIMEOUT_MS * this.#access.patience };
  }

  async unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
  ): Promise<Response> {
    if (limits.signal?.aborted) throw neverSent(this.#context(method));
    await this.#prepare();
    const connectedBy = performance.now() + limits.timeoutMs;
    await this.#triedAnew(limits.timeoutMs);
    await this.#verified(timeLeft(limits, connectedBy));
    // The check may have waited for other addresses. That must not leave a write too little time to be confirmed.
    const deadline = performance.now() + limits.timeoutMs;
    // Who logs in needs no token, and may be another one because the user of before is refused.
    const tokens = method.path === AuthService.authenticate.path ? null : this.#tokens;
    if (tokens === null) return this.#ask(method, request, timeLeft(limits, deadline), null);
    const signIn = () => this.#signIn(tokens, limits.hasOthers);
    const login = tokens.token(signIn, 'call');
    const isStatus = method.path === MaintenanceService.status.path;
    const token = await (isStatus ? soonOrNull(login, limits.timeoutMs / 2) : login);
    try {
      return await this.#ask(method, request, timeLeft(limits, deadline), token);
    } catch (error) {
      const stale = toRemoteError(error, this.#context(method));
      if (!isStaleToken(stale)) throw error;
      // etcd looked at the token before anything else: it did nothing yet.
      tokens.drop(token);
      const renewed = await tokens.token(signIn, 'call');
      return this.#ask(method, request, timeLeft(limits, deadline), renewed);
    }
  }

  /** As #send, but finds out early that the connection is dead, and then asks again what may be asked twice. */
  async #ask<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
    token: string | null,
  ): Promise<Response> {
    const startedAtMs = performance.now();
    const deadline = startedAtMs + limits.timeoutMs;
    const isRead = READS.has(method.path);
    // A change must not be sent twice.
    if (!isRead) await this.#heard(limits, token);
    const quietMs = QUIET_MS * this.#access.patience;
    const timer = setInterval(() => void this.#probe(startedAtMs, token), quietMs);
    let isMoved = false;
    let move = () => {};
    const onCall = (call: ClientUnaryCall) => {
      if (!isRead) return;
      move = () => {
        isMoved = true;
        call.cancel();
      };
      this.#moves.add(move);
      call.once('metadata', () => this.#moves.delete(move));
    };
    try {
      return await this.#send(method, request, { ...timeLeft(limits, deadline), onCall }, token);
    } catch (error) {
      if (!isMoved || limits.signal?.aborted) throw error;
      return await this.#send(method, request, timeLeft(limits, deadline), token);
    } finally {
      clearInterval(timer);
      this.#moves.delete(move);
    }
  }

  /**
   * After a silence waits until something has come back. Throws, soon, only where other members may be asked instead:
   * what waits for this was not sent yet.
   */
  async #heard(limits: CallLimits, token: string | null): Promise<void> {
    const { createdAtMs } = this.#transport;
    if (performance.now() - Math.max(this.#heardAtMs, createdAtMs) <= MIN_AGE_MS) return;
    const { hasOthers = false } = limits;
    const soonMs = hasOthers ? SOON_MS * this.#access.patience : Number.POSITIVE_INFINITY;
    const check = { ...limits, timeoutMs: Math.min(limits.timeoutMs / 2, soonMs) };
    try {
      await this.#ask(KVService.range, NOTHING, check, token);
    } catch (error) {
      const isSilent = error instanceof RemoteError && error.code === 'Timeout';
      if (isSilent && hasOthers) throw notSent(error);
    }
  }

  get isReady(): boolean {
    return this.#transport.isReady;
  }

  /** Whether it is connected by then; false as soon as that failed. */
  async ready(timeoutMs: number): Promise<boolean> {
    await this.#prepare().catch(() => {});
    if (this.#transport.tlsError !== undefined || this.#isDisposed) return false;
    const { IDLE, CONNECTING } = connectivityState;
    const channel = this.#transport.client.getChannel();
    const deadline = Date.now() + timeoutMs;
    let state = channel.getConnectivityState(true);
    while ((state === IDLE || state === CONNECTING) && Date.now() < deadline) {
      await new Promise<void>((resolve) => {
        channel.watchConnectivityState(state, deadline, () => resolve());
      });
      state = channel.getConnectivityState(true);
    }
    return state === connectivityState.READY;
  }

  /**
   * Between two tries to connect a call fails with what the last one met. The server may have started since, so
   * the next try is waited for.
   */
  async #triedAnew(timeoutMs: number): Promise<void> {
    const { TRANSIENT_FAILURE } = connectivityState;
    const channel = this.#transport.client.getChannel();
    if (channel.getConnectivityState(false) !== TRANSIENT_FAILURE) return;
    const deadline = Date.now() + Math.min(RECONNECT_MS, timeoutMs / 2);
    await new Promise<void>((resolve) => {
      channel.watchConnectivityState(TRANSIENT_FAILURE, deadline, () => resolve());
    });
  }

  /** Sends a call on a verified transport, and checks the cluster ID of the response too. */
  async #send<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
    token: string | null,
  ): Promise<Response> {
    const transport = await this.#verified(limits);
    const response = await this.#sendOn(transport, method, request, limits, token);
    const clusterId = (response as { header?: ResponseHeader }).header?.clusterId;
    if (!clusterId || clusterId === transport.clusterId) return response;
    // A proxy can change its backend while our connection to the proxy stays open.
    transport.clusterId = clusterId;
    transport.isAdmitted = false;
    await this.#verify(transport, limits).catch((error: RemoteError) => {
      throw READS.has(method.path) ? error : appliedElsewhere(error);
    });
    return response;
  }

  #sendOn<Request, Response>(
    transport: Transport,
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
    token: string | null,
  ): Promise<Response> {
    const context = this.#context(method);
    const metadata = leaderMetadata(limits.requireLeader ?? false);
    if (token !== null) metadata.set(TOKEN_KEY, token);
    return new Promise<Response>((resolve, reject) => {
      const { signal } = limits;
      if (signal?.aborted) {
        reject(neverSent(context));
        return;
      }
      const startedAtMs = performance.now();
      const fail = (error: unknown) => {
        const failure = this.#failure(error, context);
        if (failure.code === 'Timeout' && isGivenUp(failure)) this.#leaveSilent(startedAtMs);
        reject(failure);
      };
      try {
        const message = method.requestSerialize(request);
        const timeoutMs = limits.timeoutMs + message.length / MIN_BYTES_PER_MS;
        const transferMs = method.path === KVService.range.path ? MAX_TRANSFER_MS : 0;
        const options: CallOptions = { deadline: Date.now() + timeoutMs + transferMs };
        const call = transport.client.makeUnaryRequest(
          method.path,
          (bytes: Buffer) => bytes,
          method.responseDeserialize,
          message,
          metadata,
          options,
          (error, response) => {
            signal?.removeEventListener('abort', abort);
            if (error !== null) {
              fail(isLate?.() ? asLate(error) : error);
              return;
            }
            this.#heardAtMs = performance.now();
            resolve(response as Response);
          },
        );
        const isLate = transferMs === 0 ? null : untilItBegins(call, timeoutMs);
        call.once('metadata', () => {
          this.#heardAtMs = performance.now();
        });
        limits.onCall?.(call);
        const abort = () => call.cancel();
        if (signal === undefined) return;
        // One signal may end any number of calls; Node warns from the eleventh on.
        setMaxListeners(0, signal);
        signal.addEventListener('abort', abort, { once: true });
      } catch (error) {
        // A closed client throws instead of calling back.
        fail(error);
      }
    });
  }

  duplex<Request, Response>(
    method: Method<Request, Response>,
    options: { requireLeader: boolean },
  ): ClientDuplexStream<Request, Response> {
    this.#renew();
    return this.#transport.client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      leaderMetadata(options.requireLeader),
      { interceptors: [this.#cuttable, ...this.#interceptors('watch')] },
    );
  }

  /** Has watches and the like begin anew elsewhere: a dead connection may look alive for long. */
  cut(): void {
    for (const cut of this.#cuts) cut();
    this.dispose();
  }

  /** Not by a listener of the stream, since whoever drops one removes them all. */
  readonly #cuttable: Interceptor = (options, nextCall) => {
    const call = nextCall(options);
    const cut = () => call.cancelWithStatus(GrpcStatus.UNAVAILABLE, 'the connection was replaced');
    this.#cuts.add(cut);
    return new InterceptingCall(call, {
      start: (metadata, _listener, next) =>
        next(metadata, {
          onReceiveStatus: (status, pass) => {
            this.#cuts.delete(cut);
            pass(status);
          },
        }),
    });
  };

  serverStream<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): ClientReadableStream<Response> {
    this.#renew();
    return this.#transport.client.makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      new Metadata(),
      { interceptors: this.#interceptors('download') },
    );
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#identity?.witnesses.delete(this.#witness);
    this.#transport.client.close();
  }

  /** Throws RemoteError; null where authentication is not switched on, as etcd's own client does. */
  async #signIn(tokens: TokenKeeper, hasOthers = false): Promise<string | null> {
    const request = AuthenticateRequest.create(tokens.credentials());
    // Without a leader nobody can log in, and the member would wait for one.
    const limits = { timeoutMs: SIGN_IN_TIMEOUT_MS, requireLeader: true, hasOthers };
    await this.#heard(limits, null);
    try {
      return (await this.#send(AuthService.authenticate, request, limits, null)).token;
    } catch (error) {
      if (/authentication is not enabled/.test(errorMessage(error))) return null;
      const isOpen = error instanceof RemoteError && error.outcome === 'unknown';
      throw isOpen ? notSent(error) : error;
    }
  }

  #failure(thrown: unknown, context: CallContext): RemoteError {
    const error = toRemoteError(thrown, context);
    if (error.code !== 'Unavailable') return error;
    this.#isSuspect = true;
    const cause = this.#access.gateTo(this.endpoint)?.failure(this.endpoint.address) ?? null;
    return cause === null ? error : wayFailed(error, cause);
  }

  #interceptors(purpose: 'watch' | 'download'): Interceptor[] {
    return this.#transport.isAdmitted && this.#tokens === null ? [] : [this.#intercept(purpose)];
  }

  /** A stream is returned immediately, and starts once its cluster is admitted and its token is available. */
  #intercept(purpose: 'watch' | 'download'): Interceptor {
    const tokens = this.#tokens;
    const transport = this.#transport;
    const token = async () => {
      await this.#verify(transport, this.#defaultLimits);
      return tokens === null ? null : tokens.token(() => this.#signIn(tokens), purpose);
    };
    return (options, nextCall) =>
      new InterceptingCall(nextCall(options), {
        start(metadata, listener, next) {
          token().then(
            (text) => {
              if (text !== null) metadata.set(TOKEN_KEY, text);
              next(metadata, {
                onReceiveMessage(message: { cancelReason?: string }, pass) {
                  // A watch is refused within its stream, which stays open.
                  if (mayBeStaleToken(message.cancelReason ?? '')) tokens?.drop(text);
                  pass(message);
                },
                onReceiveStatus(status, pass) {
                  // A member that broke off may have restarted, and then knows no token any more.
                  const broke = status.code === GrpcStatus.UNAVAILABLE;
                  if (broke || isStaleToken(status)) tokens?.drop(text);
                  pass(status);
                },
              });
            },
            (error: unknown) => listener.onReceiveStatus(asStatus(error)),
          );
        },
      });
  }

  #context(method: { path: string }): CallContext {
    return { endpoint: this.endpoint.address, method: methodName(method) };
  }
}
