import {
  type ClientDuplexStream,
  type ClientReadableStream,
  type Interceptor,
  Metadata,
} from '@grpc/grpc-js';
import { type Clock, settlesWithin } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { errorMessage } from '#base/errors.ts';
import { AuthenticateRequest, AuthService } from '#proto/etcd/auth.ts';
import { MaintenanceService, type ResponseHeader, WatchService } from '#proto/etcd/rpc.ts';
import { Access, DEFAULT_TIMEOUT_MS } from './access.ts';
import { isStaleToken, type TokenKeeper } from './auth-token.ts';
import type { Burst, WithHeader } from './burst.ts';
import {
  type CallLimits,
  contextOf,
  leaderMetadata,
  type Method,
  neverSent,
  notSent,
  passwordMissing,
  TOKEN_KEY,
  timeLeft,
} from './call-parts.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import type { Endpoint } from './endpoint.ts';
import { RemoteError, toRemoteError } from './errors.ts';
import { TRANSFER_GAP_MS } from './flow/traffic.ts';
import { kineWatches } from './kine/watch.ts';
import { LivenessGuard } from './liveness.ts';
import { cancelAgain, startWithToken } from './stream-interceptors.ts';
import type { Transport } from './transport.ts';
import { VerifiedLink } from './verified-link.ts';
import { trackWrite } from './write-tracker.ts';

export type { CallLimits, Method };

/** A login is slow: etcd hashes the password with bcrypt and commits the token through Raft. */
const SIGN_IN_TIMEOUT_MS = 5_000;
/** The least time for a call, even if its caller has not scaled the timeout: a probe, a login, the call and one to spare. */
const CALL_ROUND_TRIPS = 4;

/** Makes authenticated calls and streams to one endpoint. Calls fail with RemoteError. */
export class EndpointChannel implements Disposable {
  readonly endpoint: Endpoint;
  readonly #access: Access;
  readonly #tokens: TokenKeeper | null;
  readonly #link: VerifiedLink;
  readonly #liveness: LivenessGuard;
  /** The transport that `connect` has already begun to verify. */
  #prepared: Transport | null = null;

  constructor(endpoint: Endpoint, access = new Access(), identity: ClusterIdentity | null = null) {
    this.endpoint = endpoint;
    this.#access = access;
    this.#tokens = access.tokens;
    this.#link = new VerifiedLink(endpoint, access, identity);
    this.#liveness = new LivenessGuard(this.#link, access);
  }

  /** Returns a header that names the cluster and member at this address; its IDs are 0 if the server hides them. */
  identify(limits: CallLimits): Promise<ResponseHeader> {
    return this.#link.identify(limits);
  }

  /** Sends a call without logging in, for a server that must not get the credentials. */
  async anonymously<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
  ): Promise<Response> {
    await this.#link.prepare();
    return this.#link.send({ method, request, limits, token: null });
  }

  /** Resolves once the server has been identified and admitted. */
  async verify(limits: CallLimits): Promise<void> {
    await this.#link.prepare();
    await this.#link.verified(limits);
  }

  /** Whether calls carry a token, whose expiry may be the cause of a rejection. */
  get signsIn(): boolean {
    return this.#tokens !== null;
  }

  get isReady(): boolean {
    return this.#link.transport.isReady;
  }

  /** Why the last attempt to connect failed; null once another has been prepared. */
  get connectFailure(): RemoteError | null {
    return this.#link.transport.failure;
  }

  /** Returns whether the channel connects within the timeout. A failed attempt returns false immediately. */
  ready(timeoutMs: number): Promise<boolean> {
    return this.#link.ready(timeoutMs);
  }

  /** Connects and identifies the cluster in advance, so that the next call does not have to wait for either. */
  connect(): void {
    this.#link.renew();
    const { transport } = this.#link;
    if (this.#prepared === transport) return;
    this.#prepared = transport;
    this.#link.verify(transport, this.#defaultLimits).catch(() => {
      this.#prepared = null;
    });
  }

  async unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
  ): Promise<Response> {
    const { clock } = this.#access;
    const context = contextOf(this.endpoint, method);
    if (limits.signal?.aborted) throw neverSent(context);
    const timeoutMs = this.#access.atLeast(CALL_ROUND_TRIPS, limits.timeoutMs);
    const baseMs = timeoutMs / this.#access.timeoutFactor;
    await this.#link.prepare();
    await this.#link.verified({ ...limits, timeoutMs });
    // The check may have waited for other addresses. That must not leave a write too little time to be confirmed.
    const deadline = this.#access.deadline(baseMs);
    const send = (token: string | null) =>
      trackWrite(method, request, () => {
        const remaining = timeLeft(limits, deadline.atMs, clock);
        return this.#liveness.send({ method, request, limits: remaining, token });
      });
    // Authenticate needs no token, and may be for another user because the current one is rejected.
    const isLogin = method.path === AuthService.authenticate.path;
    const tokens = isLogin || limits.isAnonymous ? null : this.#tokens;
    if (tokens === null) return send(null);
    const signIn = () => this.#signIn(tokens, limits.hasOthers);
    const login = tokens.token(signIn, 'call');
    const isStatus = method.path === MaintenanceService.status.path;
    const token = await (isStatus ? tokenOrNull(login, deadline.totalMs / 2, clock) : login);
    try {
      return await send(token);
    } catch (error) {
      const failure = toRemoteError(error, context);
      if (failure.code === 'Timeout' && token === tokens.known()) tokens.suspect();
      if (!isStaleToken(failure)) throw error;
      // etcd checks the token first, so it has not executed the request.
      tokens.drop(token);
      return send(await tokens.token(signIn, 'call'));
    }
  }

  /** See burst.ts. It neither connects nor logs in. */
  burst<Request, Response extends WithHeader>(
    burst: Burst<Request, Response>,
  ): Promise<(Response | undefined)[]> {
    this.#link.renew();
    const metadata = leaderMetadata(true);
    const token = this.#tokens?.known();
    if (token) metadata.set(TOKEN_KEY, token);
    return this.#link.transport.burst(burst, metadata);
  }

  duplex<Request, Response>(
    method: Method<Request, Response>,
    options: { requireLeader: boolean },
  ): ClientDuplexStream<Request, Response> {
    this.#link.renew();
    const { transport } = this.#link;
    const interceptors = [
      this.#liveness.heartbeat(transport),
      this.#link.streams.track,
      ...this.#interceptors('watch'),
    ];
    const mayBeKine = transport.clusterId === undefined || transport.kine !== null;
    if (mayBeKine && method.path === WatchService.watch.path) {
      interceptors.push(kineWatches(() => transport.kine !== null));
    }
    return transport.client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      leaderMetadata(options.requireLeader),
      { interceptors },
    );
  }

  /** A `download` cannot be repeated, so it logs in first. A `call` uses the current token. */
  serverStream<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    purpose: 'call' | 'download' = 'download',
  ): ClientReadableStream<Response> {
    this.#link.renew();
    return this.#link.transport.client.makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      new Metadata(),
      { interceptors: [cancelAgain, ...this.#interceptors(purpose)] },
    );
  }

  /**
   * Times the next message of a stream, and returns a function that cancels the timer. The time does not run while
   * the message may be on its way, or queued behind another transfer.
   */
  setDeadline(timeoutMs: number, onLate: () => void): () => void {
    const { transport } = this.#link;
    return this.#access.traffic.setDeadline(timeoutMs, onLate, () => transport.transferAtMs);
  }

  /** Scales the timeout of a stream's response by the round trip, as the timeouts of calls are. */
  allowingForDistance(timeoutMs: number): number {
    return timeoutMs * this.#access.roundTrip.factor;
  }

  /** Whether a large message is crossing this channel's connection. A stream reports only complete messages. */
  get isTransferring(): boolean {
    return this.#access.clock.nowMs() - this.#link.transport.transferAtMs < TRANSFER_GAP_MS;
  }

  /** Disposes of the channel and interrupts its streams, which on a dead connection would look open for a long time. */
  cut(): void {
    this.#link.streams.interruptAll();
    this.dispose();
  }

  dispose(): void {
    this.#liveness.dispose();
    this.#link.dispose();
  }

  get #defaultLimits(): CallLimits {
    return { timeoutMs: DEFAULT_TIMEOUT_MS * this.#access.timeoutFactor };
  }

  /** Returns a token, or null if authentication is disabled, as etcd's own client does. Throws RemoteError. */
  async #signIn(tokens: TokenKeeper, hasOthers = false): Promise<string | null> {
    const request = AuthenticateRequest.create(tokens.credentials());
    const timeoutMs = SIGN_IN_TIMEOUT_MS * this.#access.roundTrip.factor;
    // A login needs a leader, and the member would otherwise wait for one.
    const limits = { timeoutMs, requireLeader: true, hasOthers };
    await this.#liveness.checkIfIdle(limits, null);
    try {
      const method = AuthService.authenticate;
      return (await this.#liveness.send({ method, request, limits, token: null })).token;
    } catch (error) {
      if (/authentication is not enabled/.test(errorMessage(error))) return null;
      if (!(error instanceof RemoteError)) throw error;
      const lacksPassword = error.code === 'Unauthenticated' && !tokens.hasPassword;
      if (lacksPassword) throw passwordMissing(error, tokens.user);
      throw error.outcome === 'unknown' ? notSent(error) : error;
    }
  }

  /** A stream is returned immediately, and starts once its cluster is admitted and its token is available. */
  #interceptors(purpose: 'call' | 'watch' | 'download'): Interceptor[] {
    const tokens = this.#tokens;
    const { transport } = this.#link;
    if (transport.isAdmitted && tokens === null) return [];
    const token = async () => {
      await this.#link.verify(transport, this.#defaultLimits);
      const text = tokens === null ? null : await tokens.token(() => this.#signIn(tokens), purpose);
      // On a closed client the stream would wait forever.
      transport.assertReady();
      return text;
    };
    return [startWithToken(token, tokens)];
  }
}

/** Gives up on a login that needs a leader, because an anonymous Status call can still report that there is none. */
async function tokenOrNull(
  login: Promise<string | null>,
  timeoutMs: number,
  clock: Clock,
): Promise<string | null> {
  if (!(await settlesWithin(timeoutMs, login, clock))) return null;
  return login.catch((error: unknown) => {
    if (error instanceof RemoteError && ['NoLeader', 'Timeout'].includes(error.code)) return null;
    throw error;
  });
}
