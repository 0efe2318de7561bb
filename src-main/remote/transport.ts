/** A grpc-js client for exactly one network connection, so that its cluster has to be identified only once. */

import { setMaxListeners } from 'node:events';
import { constants as http2 } from 'node:http2';
import { isIP, type Socket } from 'node:net';
import {
  type ChannelOptions,
  Client,
  connectivityState,
  credentials,
  type Metadata,
} from '@grpc/grpc-js';
import { Emitter } from '#base/emitter.ts';
import { sharedSourcePort } from '#base/source-port.ts';
import type { Access } from './access.ts';
import { type Burst, sendBurst, type WithHeader } from './burst.ts';
import { connectionClosed, notResponding, unresolved } from './call-parts.ts';
import {
  type DialAddress,
  FIXED_TARGET,
  resolveAddresses,
  withAddresses,
} from './connect/fixed-resolver.ts';
import { GuardedCredentials } from './connect/guarded-credentials.ts';
import { certificateName, type Endpoint, isSocketPath } from './endpoint.ts';
import { type RemoteError, toRemoteError } from './errors.ts';
import { INITIAL_WINDOW_BYTES } from './flow/receive-window.ts';
import { controlSession, sessionOn } from './flow/session-flow.ts';
import type { Flow } from './flow/traffic.ts';
import type { Kine } from './kine/kine.ts';
import { ATTEMPT_TIMEOUT_MS, SLOW_STEP_TIMEOUT_MS } from './retry-policy.ts';
import { TlsCredentials } from './tls/tls-credentials.ts';

/** Disables grpc-js's own limit, which ignores incoming data. flow/session-flow.ts times the pings instead. */
const KEEPALIVE_TIMEOUT_MS = 3_600_000;
/** One step of a handshake takes this many round trips if a forwarder has to connect first. */
const STEP_ROUND_TRIPS = 2;
/**
 * The message size limit. A single value can be as large as a server's --max-request-bytes. Listings are paged to stay
 * below the usual 4 MiB limit of etcd clients.
 */
const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/** A transport only moves forward in this list. An `overdue` one has missed its deadline, but may still connect. */
type Phase = 'idle' | 'waiting' | 'dialling' | 'overdue' | 'ready' | 'closed';

export class Transport {
  /** Send a call only while the transport is ready. */
  readonly client: Client;
  /** Fires when the phase has changed. */
  readonly changes = new Emitter<void>();
  /** Set if the certificates cannot be loaded; nothing may be sent then. */
  readonly tlsError: unknown;
  /** Identifies the certificate files that the client was created with. */
  readonly tlsStamp: string;
  readonly createdAtMs: number;
  /** The cluster at the other end: undefined until it is checked, 0 if the server does not reveal it. */
  clusterId: bigint | undefined;
  /** Whether `clusterId` has been accepted as the ID of the connection's cluster. */
  isAdmitted = false;
  /** Set once the server has been identified as kine. */
  kine: Kine | null = null;
  /** The shortest time in which a call has had a response; null before the first one. */
  roundTripMs: number | null = null;
  /** When the last step of the handshake ended. A call that was started earlier has waited for it. */
  connectedAtMs: number;
  /** Whether a call other than the identification has succeeded. */
  hasServed = false;
  /** Whether the server has announced with GOAWAY that it takes no more calls on this connection. */
  isRetired = false;
  /** Why the attempt to connect failed; null unless it has. */
  failure: RemoteError | null = null;
  readonly #endpoint: Endpoint;
  readonly #access: Access;
  readonly #keepAliveMs: number;
  readonly #authority: string;
  /** Destroys the sockets, in any state. */
  readonly #destroyed = new AbortController();
  #phase: Phase = 'idle';
  #addresses: DialAddress[] = [];
  #socket: Socket | null = null;
  #flow: Flow | null = null;
  #cancelDeadline = (): void => {};
  #stepStartedAtMs = 0;
  #unaryCalls = 0;
  #isDead = false;

  constructor(endpoint: Endpoint, access: Access) {
    this.#endpoint = endpoint;
    this.#access = access;
    this.#keepAliveMs = access.keepAliveMs;
    this.createdAtMs = access.clock.nowMs();
    this.connectedAtMs = this.createdAtMs;
    // Each address of a host name has a socket that listens to the signal.
    setMaxListeners(0, this.#destroyed.signal);
    let inner = credentials.createInsecure();
    let authority = isSocketPath(endpoint.address) ? 'localhost' : endpoint.address;
    this.tlsStamp = endpoint.secure ? access.tlsStamp : '';
    if (endpoint.secure) {
      try {
        const tls = access.tls();
        // Through a tunnel the certificate is still the member's own.
        inner = new TlsCredentials(tls, tls.serverName ?? certificateName(endpoint));
        // A proxy chooses its virtual host by the authority.
        if (tls.serverName !== null && isIP(tls.serverName) === 0) authority = tls.serverName;
      } catch (error) {
        this.tlsError = error;
      }
    }
    const guarded = new GuardedCredentials(inner, {
      mayDial: () => this.#isDialling,
      onStep: () => this.#timeStep(),
      onSession: (socket) => {
        this.#socket = socket;
        this.#flow = controlSession(socket, access.traffic);
      },
    });
    this.#authority = authority;
    this.client = new Client(FIXED_TARGET, guarded, this.#channelOptions());
  }

  get phase(): Phase {
    return this.#phase;
  }

  get isReady(): boolean {
    return this.#phase === 'ready';
  }

  /** Null until the transport has connected. */
  get flow(): Flow | null {
    return this.#flow;
  }

  /** When a large request or response last made progress on this connection. */
  get transferAtMs(): number {
    this.#flow?.poll();
    return this.#flow?.transferAtMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Starts the attempt to connect as soon as the address is due, unless it has been started. */
  connect(): void {
    if (this.#phase !== 'idle') return;
    this.#enter('waiting');
    const { signal } = this.#destroyed;
    void this.#access.dials
      .run(this.#endpoint.url, signal, () => this.#attempt())
      .then((failure) => {
        if (failure !== null && this.#phase === 'waiting') this.#fail(failure);
      });
  }

  /** Throws an error with the outcome "unsent" unless a call can be sent now. */
  assertReady(): void {
    if (!this.isReady) throw this.failure ?? connectionClosed(this.#endpoint.address);
  }

  /** Counts a unary call until it settles, because `abandon` must not cut it off. */
  async track<T>(call: Promise<T>): Promise<T> {
    this.#unaryCalls += 1;
    try {
      return await call;
    } finally {
      this.#unaryCalls -= 1;
      if (this.#isDead) this.abandon();
    }
  }

  /** See burst.ts. Sends nothing unless the transport is ready and its cluster is admitted. */
  async burst<Request, Response extends WithHeader>(
    burst: Burst<Request, Response>,
    metadata: Metadata,
  ): Promise<(Response | undefined)[]> {
    const { clusterId } = this;
    const session = this.isReady && this.#socket !== null ? sessionOn(this.#socket) : undefined;
    if (session === undefined || !clusterId || !this.isAdmitted || this.kine !== null) return [];
    const headers = {
      ':method': 'POST',
      ':path': burst.method.path,
      ':authority': this.#authority,
      'content-type': 'application/grpc',
      te: 'trailers',
      'user-agent': this.#access.userAgent,
      ...metadata.toHttp2Headers(),
    };
    return sendBurst({ session, headers, traffic: this.#access.traffic, clusterId }, burst);
  }

  /** Calls in flight finish or fail on their own. */
  close(): void {
    if (this.#phase === 'closed') return;
    const socket = this.isReady ? this.#socket : null;
    const destroy = () => this.#destroyed.abort();
    this.#cancelDeadline();
    this.client.close();
    // After the last call Node half-closes the socket, and would wait forever for a silent peer to close its side.
    if (socket === null || socket.destroyed) destroy();
    else socket.once('finish', destroy).once('close', destroy);
    this.#enter('closed');
  }

  /** Closes a connection that has gone silent, without waiting for data that it can no longer send. */
  abandon(): void {
    this.#isDead = true;
    this.close();
    if (this.#unaryCalls === 0) this.#destroyed.abort();
  }

  get #isDialling(): boolean {
    return this.#phase === 'dialling' || this.#phase === 'overdue';
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.changes.emit();
  }

  /** Resolves with the failure when the attempt fails or becomes overdue, and with null otherwise. */
  #attempt(): Promise<RemoteError | null> {
    this.#enter('dialling');
    return new Promise((resolve) => {
      const subscription = this.changes.on(() => {
        subscription.dispose();
        resolve(this.#phase === 'overdue' ? this.#timeout() : this.failure);
      });
      this.#setDeadlines();
      this.#dial().catch((error: unknown) => this.#fail(this.#explain(error)));
    });
  }

  /** The deadlines count from the last step of the handshake. */
  #setDeadlines(): void {
    const { traffic, roundTrip, timeoutFactor } = this.#access;
    const after = (ms: number, onLate: () => void) =>
      traffic.setDeadline(ms, onLate, () => this.connectedAtMs);
    this.#cancelDeadline = after(
      ATTEMPT_TIMEOUT_MS + STEP_ROUND_TRIPS * (roundTrip.confirmedMs ?? 0),
      () => {
        const limitMs = SLOW_STEP_TIMEOUT_MS * Math.max(1, timeoutFactor);
        this.#cancelDeadline = after(limitMs, () => this.#fail(this.#timeout()));
        this.#enter('overdue');
      },
    );
  }

  async #dial(): Promise<void> {
    const { address } = this.#endpoint;
    const { verifyServer } = this.#access;
    const socketPath = this.#access.socketTo(this.#endpoint);
    const addresses = await resolveAddresses(address, socketPath, this.#destroyed.signal).catch(
      (cause: unknown) => Promise.reject(unresolved(address, cause)),
    );
    await verifyServer?.(this.#endpoint, this.#destroyed.signal);
    if (!this.#isDialling) return;
    const isLocalCluster = verifyServer !== undefined;
    this.#addresses = addresses.map((one) =>
      isLocalCluster && 'host' in one ? { ...one, ...sharedSourcePort(one.host) } : one,
    );
    this.#stepStartedAtMs = this.#access.clock.nowMs();
    this.client.getChannel().getConnectivityState(true);
    this.#followState();
  }

  #followState(): void {
    if (this.#phase === 'closed') return;
    const channel = this.client.getChannel();
    const state = channel.getConnectivityState(false);
    if (this.isReady && state !== connectivityState.READY) {
      this.close();
    } else if (state === connectivityState.TRANSIENT_FAILURE) {
      this.#readFailure();
    } else {
      // grpc-js calls back in the middle of its own state change, where the channel cannot be closed.
      channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () =>
        queueMicrotask(() => this.#followState()),
      );
      if (state === connectivityState.READY && this.#isDialling) this.#onReady();
    }
  }

  /** grpc-js reveals why it could not connect only to a call, which fails without being sent. */
  #readFailure(): void {
    const same = (bytes: Buffer) => bytes;
    this.client.makeUnaryRequest('/connect', same, same, Buffer.alloc(0), (error) =>
      this.#fail(this.#explain(error)),
    );
  }

  #onReady(): void {
    this.#cancelDeadline();
    this.#timeStep();
    const session = this.#socket === null ? undefined : sessionOn(this.#socket);
    session?.once('goaway', (code: number, _lastStream: number, reason?: Buffer) => {
      this.isRetired = code === http2.NGHTTP2_NO_ERROR;
      const isForPings =
        code === http2.NGHTTP2_ENHANCE_YOUR_CALM && `${reason}` === 'too_many_pings';
      if (isForPings) this.#access.slowDownPings(this.#keepAliveMs);
    });
    this.#enter('ready');
    this.#access.dials.recordSuccess(this.#endpoint.url);
  }

  #fail(failure: RemoteError): void {
    if (this.#phase === 'closed' || this.isReady) return;
    this.failure = failure;
    this.close();
  }

  #timeout(): RemoteError {
    return this.#explain(notResponding(this.#endpoint.address));
  }

  #explain(error: unknown): RemoteError {
    const failure = toRemoteError(error, { endpoint: this.#endpoint.address, method: 'Connect' });
    return this.#access.blameTunnel(this.#endpoint, failure);
  }

  /** Each step takes one round trip, so the distance is known long before the first call has a response. */
  #timeStep(): void {
    const nowMs = this.#access.clock.nowMs();
    this.#access.roundTrip.observeHandshake(nowMs - this.#stepStartedAtMs);
    this.#stepStartedAtMs = nowMs;
    this.connectedAtMs = nowMs;
  }

  #channelOptions(): ChannelOptions {
    return {
      ...withAddresses(() => this.#addresses),
      'grpc.default_authority': this.#authority,
      'grpc.primary_user_agent': this.#access.userAgent,
      'grpc.keepalive_time_ms': this.#keepAliveMs,
      'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
      // etcd closes a connection that sends pings without an open call. clientv3 has the same default.
      'grpc.keepalive_permit_without_calls': 0,
      'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
      'grpc.max_send_message_length': MAX_MESSAGE_BYTES,
      'grpc-node.flow_control_window': INITIAL_WINDOW_BYTES,
      // A private pool makes closing this client close its sockets.
      'grpc.use_local_subchannel_pool': 1,
      'grpc.service_config_disable_resolution': 1,
      // Nothing reads these statistics.
      'grpc.enable_channelz': 0,
      // Proxies are reached through a port forwarder, which reports why a connection failed.
      'grpc.enable_http_proxy': 0,
    };
  }
}
