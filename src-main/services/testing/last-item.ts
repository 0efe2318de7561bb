import type { StreamSink, StreamSource } from '../session/stream.ts';

/** Resolves with the last item of a stream, or rejects with its error. */
export function lastItem<T>(
  open: (sink: StreamSink<T>) => StreamSource | Promise<StreamSource>,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    let item: T;
    const sink: StreamSink<T> = {
      push: (next) => {
        item = next;
      },
      end: (error) => (error === undefined ? resolve(item) : reject(error)),
    };
    Promise.resolve(open(sink)).catch(reject);
  });
}
