/** Reads a range with RangeStream, which etcd has since 3.7. The server then pages without a round trip per page. */
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from 'node:stream';
import type { ClientReadableStream } from '@grpc/grpc-js';
import type { RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { type CallLimits, contextOf } from './call-parts.ts';
import type { EndpointChannel } from './channel.ts';
import { clusterReplaced, type RemoteError, toRemoteError } from './errors.ts';
import { RANGE_STREAM } from './range-response.ts';

/** Saves later scans the round trip to a server that lacks the call. */
const refusals = new WeakMap<EndpointChannel, RemoteError>();

/**
 * Yields the parts of the response, and receives them only as fast as they are taken. The timeout applies to each part.
 * Throws RemoteError, and does not retry.
 */
export async function* streamRange(
  channel: EndpointChannel,
  request: RangeRequest,
  limits: CallLimits,
): AsyncGenerator<RangeResponse, undefined> {
  const refusal = refusals.get(channel);
  if (refusal !== undefined) throw refusal;
  try {
    await channel.verify(limits);
    limits.signal?.throwIfAborted();
    yield* partsOf(open(channel, request), channel, limits);
  } catch (error) {
    const failure = toRemoteError(error, contextOf(channel.endpoint, RANGE_STREAM));
    if (failure.code === 'Unsupported') refusals.set(channel, failure);
    throw failure;
  }
}

/** grpc-js has no option for the number of buffered messages. Its default is 16, and a part can be very large. */
function open(
  channel: EndpointChannel,
  request: RangeRequest,
): ClientReadableStream<RangeResponse> {
  const usual = getDefaultHighWaterMark(true);
  setDefaultHighWaterMark(true, 1);
  try {
    return channel.serverStream(RANGE_STREAM, request, 'call');
  } finally {
    setDefaultHighWaterMark(true, usual);
  }
}

async function* partsOf(
  stream: ClientReadableStream<RangeResponse>,
  channel: EndpointChannel,
  { signal, timeoutMs, clusterId }: CallLimits,
): AsyncGenerator<RangeResponse, undefined> {
  const cancel = (): void => stream.cancel();
  // A cancelled call reports its status after the loop has ended.
  stream.on('error', () => {});
  signal?.addEventListener('abort', cancel);
  let clearDeadline = channel.setDeadline(timeoutMs, cancel);
  let isComplete = false;
  try {
    for await (const part of stream as AsyncIterable<RangeResponse>) {
      clearDeadline();
      // A proxy can change its backend while our connection to the proxy stays open.
      const sender = part.header?.clusterId;
      if (sender && clusterId && sender !== clusterId) throw clusterReplaced();
      // Only the last part has a header.
      isComplete = part.header !== undefined;
      yield part;
      clearDeadline = channel.setDeadline(timeoutMs, cancel);
    }
    if (!isComplete) throw new Error('the stream ended before its last part');
  } finally {
    clearDeadline();
    signal?.removeEventListener('abort', cancel);
    cancel();
  }
}
