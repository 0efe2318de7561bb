import type { RequestListener } from 'node:http';
import type { Logger } from '#base/logger.ts';
import type { CallCounts } from './call-counts.ts';
import type { ListenAddress, SecureServer } from './listener.ts';
import type { ServiceImplementation } from './service.ts';

/** The bytes by which a request may exceed --max-request-bytes on the wire, as in etcd (embed's grpcOverheadBytes). */
export const GRPC_OVERHEAD_BYTES = 512 * 1024;

/** Default of `maxQueuedBytesPerStream`. */
export const DEFAULT_MAX_QUEUED_BYTES_PER_STREAM = 1024 * 1024;

/** Default of `maxStreamsPerConnection`: far more than any client uses. */
export const DEFAULT_MAX_STREAMS_PER_CONNECTION = 100_000;

/** Default of `maxHalfRequestBytes`. */
export const DEFAULT_MAX_HALF_REQUEST_BYTES = 256 * 1024 * 1024;

export interface RpcServerOptions {
  services: readonly ServiceImplementation[];
  /** The addresses to bind. Port 0 selects a free port. */
  listen: readonly ListenAddress[];
  /** For the addresses that are `secure`. */
  secureServer?: SecureServer | undefined;
  /** A larger message ends its call with RESOURCE_EXHAUSTED. Sending is not limited. */
  maxReceiveBytes: number;
  /** Above this backlog a stream's sink returns false, until half of it has been sent. */
  maxQueuedBytesPerStream?: number;
  /** The maximum number of concurrent calls per connection. */
  maxStreamsPerConnection?: number;
  /** The maximum total size of incomplete requests across all clients. */
  maxHalfRequestBytes?: number;
  /** Disconnects clients that ping more often. Without it, only a flood of pings closes a connection. */
  minPingIntervalMs?: number | undefined;
  /** When a silent client is pinged, and how long it has to respond. Without it no client is pinged. */
  keepalive?: { idleMs: number; responseMs: number } | undefined;
  /** While this returns true, no connection is closed for its silence, because its client may be at a breakpoint. */
  keepsSilent?: (() => boolean) | undefined;
  /**
   * Called when a TCP connection has ended, before its calls are aborted. The flag is never set for HTTP/1.1, whose
   * clients close idle connections.
   */
  onDisconnect?: ((peer: string, isClosedByClient: boolean) => void) | undefined;
  /** Handles HTTP/1.1 on the same ports. Without it such connections are closed. */
  http1?: RequestListener;
  /** The call counters. */
  counts?: CallCounts;
  logger: Logger;
}

export interface ClientConnection {
  /** "address:port", as in CallContext. */
  readonly peer: string;
  readonly isHttp: boolean;
  userAgent: string | undefined;
}

/** Serves gRPC and HTTP/1.1 on the same ports. */
export interface RpcServer {
  /**
   * Resolves with the bound addresses, in the order of `listen`. On failure it unbinds all and throws
   * CodedError<ListenErrorCode>.
   */
  start(): Promise<ListenAddress[]>;
  /**
   * Stops accepting connections, ends streams with UNAVAILABLE, and gives unary calls `graceMs` to finish before
   * aborting them. Resolves when every socket is closed. It is idempotent.
   */
  stop(graceMs: number): Promise<void>;
  /** Lists the open connections. An HTTP/2 connection has the user agent of its first call. */
  connections(): ClientConnection[];
  /** Closes every connection abruptly, except that of one peer, and returns their number. */
  cutConnections(exceptPeer?: string): number;
}
