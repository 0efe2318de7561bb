import type { RequestListener } from 'node:http';
import type { Logger } from '../../base/logger.ts';
import type { CallCounts } from './call-counts.ts';
import type { ListenAddress, SecureServer } from './listener.ts';
import type { ServiceImplementation } from './service.ts';

/**
 * Bytes that a request may have beyond --max-request-bytes on the wire, as in etcd (embed's
 * grpcOverheadBytes).
 */
export const GRPC_OVERHEAD_BYTES = 512 * 1024;

/** Default of `maxQueuedBytesPerStream`. */
export const DEFAULT_MAX_QUEUED_BYTES_PER_STREAM = 1024 * 1024;

/** Default of `maxStreamsPerConnection`: far more than any client has. */
export const DEFAULT_MAX_STREAMS_PER_CONNECTION = 100_000;

/** Default of `maxHalfRequestBytes`. */
export const DEFAULT_MAX_HALF_REQUEST_BYTES = 256 * 1024 * 1024;

export interface RpcServerOptions {
  services: readonly ServiceImplementation[];
  /** Each is bound; port 0 takes a free one. */
  listen: readonly ListenAddress[];
  /** For the addresses that are `secure`. */
  secureServer?: SecureServer | undefined;
  /** A larger message ends its call with RESOURCE_EXHAUSTED. Sending is not limited. */
  maxReceiveBytes: number;
  /** From here on a stream's sink answers false, until half of it has left. */
  maxQueuedBytesPerStream?: number;
  /** Calls that one connection may have open at once. */
  maxStreamsPerConnection?: number;
  /** What all clients together may have sent of requests that are not whole. */
  maxHalfRequestBytes?: number;
  /** Answers HTTP/1.1 on the same ports; without it such connections are closed. */
  http1?: RequestListener;
  /** Where its calls are counted. */
  counts?: CallCounts;
  logger: Logger;
}

/** Serves gRPC, and HTTP/1.1 beside it. A transport implements it. */
export interface RpcServer {
  /**
   * Resolves with what was bound, in the order of `listen`. Throws CodedError<ListenErrorCode>;
   * then nothing stays bound.
   */
  start(): Promise<ListenAddress[]>;
  /**
   * Takes no more connections, ends streams with UNAVAILABLE, lets unary calls finish for at most
   * `graceMs` and then cuts what is left. Resolves when every socket is closed. Calling it twice is
   * harmless.
   */
  stop(graceMs: number): Promise<void>;
}
