/** Sends one unary call on a gRPC client, with its deadline and cancellation. */
import { setMaxListeners } from 'node:events';
import { type Client, status as GrpcStatus, type ServiceError } from '@grpc/grpc-js';
import { type CallLimits, leaderMetadata, type Method, TOKEN_KEY } from './call-parts.ts';
import type { CallProgress, Traffic } from './flow/traffic.ts';

/** The timeout grows with the size of a request, because some servers acknowledge an upload only in large steps. */
const MIN_BYTES_PER_MS = 32;
/** How long a response that has started may pause. A keepalive ping detects a dead connection sooner. */
const MAX_PAUSE_MS = 30_000;

export interface UnaryCall<Request, Response> {
  method: Method<Request, Response>;
  request: Request;
  limits: CallLimits;
  token: string | null;
}

/**
 * Calls `onData` when the headers or the response arrive. Rejects with gRPC's own errors. The call has no gRPC
 * deadline, because the server would enforce that in the middle of a transfer.
 */
export async function sendUnary<Request, Response>(
  client: Client,
  { method, request, limits, token }: UnaryCall<Request, Response>,
  traffic: Traffic,
  onData: () => void,
): Promise<Response> {
  const { signal, requireLeader = false } = limits;
  const metadata = leaderMetadata(requireLeader);
  if (token !== null) metadata.set(TOKEN_KEY, token);
  // etcd ignores the client certificate of a request that has the header of its HTTP gateway.
  if (limits.isAnonymous) metadata.set('grpcgateway-accept', '*/*');
  const message = method.requestSerialize(request);
  const progress = traffic.track(metadata, message.length);
  // A closed client throws instead of calling back, which also rejects this promise.
  return new Promise<Response>((resolve, reject) => {
    let isLate = false;
    const call = client.makeUnaryRequest(
      method.path,
      (bytes: Buffer) => bytes,
      method.responseDeserialize,
      message,
      metadata,
      (error, response) => {
        signal?.removeEventListener('abort', abort);
        cancelDeadline();
        if (error !== null) {
          const isTimeout = isLate && error.code === GrpcStatus.CANCELLED;
          reject(isTimeout ? asTimeout(error) : error);
          return;
        }
        onData();
        resolve(response as Response);
      },
    );
    const onLate = (): void => {
      isLate = true;
      call.cancel();
    };
    const timeoutMs = limits.timeoutMs + message.length / MIN_BYTES_PER_MS;
    let cancelDeadline = traffic.setDeadline(timeoutMs, onLate, () => progressAtMs(progress));
    call.once('metadata', () => {
      cancelDeadline();
      const pauseMs = limits.isCheck ? timeoutMs : Math.max(MAX_PAUSE_MS, timeoutMs);
      cancelDeadline = traffic.setDeadline(pauseMs, onLate, () => progressAtMs(progress));
      onData();
    });
    limits.onCall?.(call, progress);
    const abort = () => call.cancel();
    if (signal === undefined) return;
    // One signal may cancel any number of calls, and Node warns about more than ten listeners.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort, { once: true });
  }).finally(() => traffic.forget(progress));
}

/** Other responses on the connection count too, because a server may send one before it starts on the next. */
function progressAtMs({ progressAtMs: ownMs, flow }: CallProgress): number {
  return Math.max(ownMs, flow?.responseAtMs ?? ownMs);
}

function asTimeout(error: ServiceError): ServiceError {
  return Object.assign(error, {
    code: GrpcStatus.DEADLINE_EXCEEDED,
    details: 'no response in time',
  });
}
