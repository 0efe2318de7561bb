import type { RequestStream } from './service.ts';

/**
 * Adapts a listener-based stream to an async iterator, pausing the stream while the consumer works. Iteration ends when
 * the client half-closes or `signal` aborts. (A Node stream's own iterator would destroy the call at the end, before
 * its status is sent.)
 */
export async function* iterate<Request>(
  stream: Pick<RequestStream<Request>, 'onMessage' | 'onEnd' | 'pause' | 'resume'>,
  signal: AbortSignal,
): AsyncGenerator<Request> {
  // Holds messages that were delivered despite the pause. The stream's own limit bounds them.
  const received: Request[] = [];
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
    stream.pause();
    wake();
  });
  try {
    while (!signal.aborted) {
      const request = received.shift();
      if (request !== undefined) {
        yield request;
      } else if (ended) {
        return;
      } else {
        const arrival = new Promise<void>((resolve) => {
          wake = resolve;
        });
        stream.resume();
        await arrival;
      }
    }
  } finally {
    signal.removeEventListener('abort', end);
  }
}
