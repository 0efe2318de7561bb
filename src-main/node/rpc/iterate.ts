import type { RequestStream } from './service.ts';

/** A stream's requests are handled together up to these limits. The bytes are counted after decompression. */
const MAX_BATCH_REQUESTS = 4096;
const MAX_BATCH_BYTES = 512 * 1024;

/** Returns true if a stream must pause until the requests that it has delivered are handled. */
export function isFullBatch(requests: number, bytes: number): boolean {
  return requests >= MAX_BATCH_REQUESTS || bytes >= MAX_BATCH_BYTES;
}

/**
 * Adapts a listener-based stream to an async iterator. Each step yields all messages that have arrived, so that they can
 * share a round trip. Iteration ends when the client half-closes or `signal` aborts.
 */
export async function* iterate(
  stream: Pick<RequestStream<Buffer>, 'onMessage' | 'onEnd' | 'pause' | 'resume'>,
  signal: AbortSignal,
): AsyncGenerator<Buffer[]> {
  const received: Buffer[] = [];
  let receivedBytes = 0;
  let ended = signal.aborted;
  let wake = (): void => {};
  const end = (): void => {
    ended = true;
    wake();
  };
  signal.addEventListener('abort', end, { once: true });
  stream.onEnd(end);
  stream.onMessage((request) => {
    received.push(request);
    receivedBytes += request.length;
    if (isFullBatch(received.length, receivedBytes)) stream.pause();
    wake();
  });
  try {
    while (!signal.aborted) {
      if (received.length > 0) {
        receivedBytes = 0;
        yield received.splice(0);
      } else if (ended) {
        return;
      } else {
        const arrival = Promise.withResolvers<void>();
        wake = arrival.resolve;
        stream.resume();
        await arrival.promise;
      }
    }
  } finally {
    signal.removeEventListener('abort', end);
  }
}
