/** Sends one unary call on a gRPC client, with its deadline and cancellation. */
import { setMaxListeners } from 'node:events';
import {
  type Client,
  type ClientUnaryCall,
  status as GrpcStatus,
  type ServiceError,
} from '@grpc/grpc-js';
import type { Clock } from '#base/clock.ts';
import { KVService } from '#proto/etcd/rpc.ts';
import { type CallLimits, leaderMetadata, type Method, TOKEN_KEY } from './call-parts.ts';

/** The timeout grows with the size of a request, assuming a link this slow. */
const MIN_BYTES_PER_MS = 32;
/** How long a range response may take after its headers have arrived. The headers come first, whatever its size. */
const MAX_TRANSFER_MS = 10 * 60_000;

export interface UnaryCall<Request, Response> {
  method: Method<Request, Response>;
  request: Request;
  limits: CallLimits;
  token: string | null;
}

/** Calls `onData` when the headers or the response arrive. Rejects with gRPC's own errors. */
export function sendUnary<Request, Response>(
  client: Client,
  { method, request, limits, token }: UnaryCall<Request, Response>,
  clock: Clock,
  onData: () => void,
): Promise<Response> {
  const { signal, requireLeader = false } = limits;
  const metadata = leaderMetadata(requireLeader);
  if (token !== null) metadata.set(TOKEN_KEY, token);
  // A closed client throws instead of calling back, which also rejects this promise.
  return new Promise<Response>((resolve, reject) => {
    const message = method.requestSerialize(request);
    const timeoutMs = limits.timeoutMs + message.length / MIN_BYTES_PER_MS;
    const transferMs = method.path === KVService.range.path ? MAX_TRANSFER_MS : 0;
    const call = client.makeUnaryRequest(
      method.path,
      (bytes: Buffer) => bytes,
      method.responseDeserialize,
      message,
      metadata,
      { deadline: Date.now() + timeoutMs + transferMs },
      (error, response) => {
        signal?.removeEventListener('abort', abort);
        if (error !== null) {
          reject(isLate?.() ? asTimeout(error) : error);
          return;
        }
        onData();
        resolve(response as Response);
      },
    );
    const isLate = transferMs === 0 ? null : cancelUnlessStarted(call, timeoutMs, clock);
    call.once('metadata', onData);
    limits.onCall?.(call);
    const abort = () => call.cancel();
    if (signal === undefined) return;
    // One signal may cancel any number of calls, and Node warns about more than ten listeners.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort, { once: true });
  });
}

/** Cancels a call whose response has not started in time. The result reports whether that happened. */
function cancelUnlessStarted(
  call: ClientUnaryCall,
  timeoutMs: number,
  clock: Clock,
): () => boolean {
  let isLate = false;
  const cancelTimer = clock.setTimer(timeoutMs, () => {
    isLate = true;
    call.cancel();
  });
  for (const event of ['metadata', 'status']) call.once(event, () => cancelTimer());
  return () => isLate;
}

function asTimeout(error: ServiceError): ServiceError {
  return Object.assign(error, {
    code: GrpcStatus.DEADLINE_EXCEEDED,
    details: 'no response in time',
  });
}
