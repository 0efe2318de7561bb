/** A grpc-js client that can be tied to the one connection whose cluster has been identified. */

import type { Socket } from 'node:net';
import { ChannelCredentials, Client, connectivityState, credentials } from '@grpc/grpc-js';
import type { Access } from './access.ts';
import { certificateName, type Endpoint, isSocketPath } from './endpoint.ts';
import { INITIAL_WINDOW_BYTES } from './flow/receive-window.ts';
import { controlSession } from './flow/session-flow.ts';
import type { Flow } from './flow/traffic.ts';
import type { Kine } from './kine/kine.ts';
import { TlsCredentials } from './tls/tls-credentials.ts';

/** Disables grpc-js's own limit, which ignores incoming data. flow/session-flow.ts times the pings instead. */
const KEEPALIVE_TIMEOUT_MS = 3_600_000;
/** With these delays the client reconnects to a restarted node within half a second. */
const INITIAL_BACKOFF_MS = 100;
export const MAX_BACKOFF_MS = 500;
/**
 * The message size limit. A single value can be as large as a server's --max-request-bytes. Listings are paged to stay
 * below the usual 4 MiB limit of etcd clients.
 */
const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

export class Transport {
  readonly client: Client;
  /** Set if the certificates cannot be loaded; nothing may be sent then. */
  readonly tlsError: unknown;
  /** Identifies the certificate files that the client was created with. */
  readonly tlsStamp: string;
  readonly createdAtMs: number;
  /**
   * The cluster at the other end: undefined until it is checked, 0 if the server does not reveal it.
   * Once this is set the client no longer reconnects, because the next connection may reach another cluster.
   */
  clusterId: bigint | undefined;
  /** Whether `clusterId` has been accepted as the ID of the connection's cluster. */
  isAdmitted = false;
  /** Set once the server has been identified as kine. */
  kine: Kine | null = null;
  /** The shortest time in which a call has had a response; null before the first one. */
  roundTripMs: number | null = null;
  /** When the last step of the handshake ended. A call that was started earlier has waited for it. */
  connectedAtMs: number;
  #flow: Flow | null = null;
  readonly #access: Access;

  constructor(endpoint: Endpoint, access: Access) {
    this.#access = access;
    this.createdAtMs = access.clock.nowMs();
    this.connectedAtMs = this.createdAtMs;
    let inner = credentials.createInsecure();
    this.tlsStamp = endpoint.secure ? access.tlsStamp : '';
    if (endpoint.secure) {
      try {
        const tls = access.tls();
        // Through a tunnel the certificate is still the member's own.
        inner = new TlsCredentials(tls, tls.serverName ?? certificateName(endpoint), access.clock);
      } catch (error) {
        this.tlsError = error;
      }
    }
    const socket = access.socketTo(endpoint);
    const authority = isSocketPath(endpoint.address) ? 'localhost' : endpoint.address;
    this.client = new Client(
      socket === null ? endpoint.address : `unix:${socket}`,
      new GuardedCredentials(inner, {
        mayConnect: () => this.clusterId === undefined,
        onStep: (step) => this.#timeHandshake(step),
        onSession: (secured) => {
          this.#flow = controlSession(secured, access.traffic);
        },
      }),
      {
        'grpc.primary_user_agent': access.userAgent,
        'grpc.keepalive_time_ms': access.keepAliveMs,
        'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
        // etcd closes a connection that sends pings without an open call. clientv3 has the same default.
        'grpc.keepalive_permit_without_calls': 0,
        'grpc.initial_reconnect_backoff_ms': INITIAL_BACKOFF_MS,
        'grpc.max_reconnect_backoff_ms': MAX_BACKOFF_MS,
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
        ...(socket === null ? {} : { 'grpc.default_authority': authority }),
      },
    );
  }

  /** Calls in flight finish or fail on their own. */
  close(): void {
    this.client.close();
    // grpc-js delivers a resolved address even to a closed channel, which then keeps connecting.
    setImmediate(() => this.client.close());
  }

  get state(): connectivityState {
    return this.client.getChannel().getConnectivityState(false);
  }

  get isReady(): boolean {
    return this.state === connectivityState.READY;
  }

  /** When a large request or response last made progress on this connection. */
  get transferAtMs(): number {
    this.#flow?.poll();
    return this.#flow?.transferAtMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Whether the identified connection has closed, so that a new transport is needed. */
  get isSpent(): boolean {
    return this.clusterId !== undefined && !this.isReady;
  }

  /** Each step takes one round trip, so the distance is known long before the first call has a response. */
  #timeHandshake(step: HandshakeStep | 'ready'): void {
    const { clock, roundTrip } = this.#access;
    const nowMs = clock.nowMs();
    if (step !== 'dialling') roundTrip.observeHandshake(nowMs - this.connectedAtMs);
    this.connectedAtMs = nowMs;
    const { state } = this;
    if (step !== 'secured' || state === connectivityState.SHUTDOWN) return;
    this.client.getChannel().watchConnectivityState(state, Number.POSITIVE_INFINITY, () => {
      if (this.isReady) this.#timeHandshake('ready');
    });
  }
}

type HandshakeStep = 'dialling' | 'connected' | 'secured';

interface ConnectionHooks {
  mayConnect(): boolean;
  onStep(step: HandshakeStep): void;
  /** Called once grpc-js has created its HTTP/2 session on the socket, and before the session reads from it. */
  onSession(socket: Socket): void;
}

type Connector = ChannelCredentials['_createSecureConnector'];

/**
 * Lets the owner veto and time new connections. grpc-js reconnects and resends queued calls automatically, and its
 * credentials are the only hook that runs for every connection.
 */
class GuardedCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #hooks: ConnectionHooks;

  constructor(inner: ChannelCredentials, hooks: ConnectionHooks) {
    super();
    this.#inner = inner;
    this.#hooks = hooks;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...args: Parameters<Connector>): ReturnType<Connector> {
    const connector = this.#inner._createSecureConnector(...args);
    let newest: Socket | undefined;
    return {
      connect: async (socket) => {
        newest = socket;
        if (!this.#hooks.mayConnect()) {
          socket.destroy();
          throw new Error('the connection was closed');
        }
        this.#hooks.onStep('connected');
        const secured = await connector.connect(socket);
        this.#hooks.onStep('secured');
        // grpc-js creates the session in a promise callback, and all of those run before the next tick.
        process.nextTick(() => this.#hooks.onSession(secured.socket));
        return secured;
      },
      // grpc-js calls this before it dials.
      waitForReady: () => {
        this.#hooks.onStep('dialling');
        return connector.waitForReady();
      },
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => {
        // A graceful close would wait for a server that has never responded.
        if (newest?.bytesRead === 0) newest.destroy();
        connector.destroy();
      },
    };
  }
}
