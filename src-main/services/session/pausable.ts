import type { StreamSink, StreamSource } from './stream.ts';

/** Adapts a generator to a stream source. The generator does not advance while the stream is paused. */
export function pausable<T>(
  sink: StreamSink<T>,
  generate: (signal: AbortSignal) => AsyncIterable<T>,
): StreamSource {
  const controller = new AbortController();
  let go: (() => void) | null = null;
  let isPaused = false;
  const run = async () => {
    for await (const item of generate(controller.signal)) {
      if (controller.signal.aborted) return;
      sink.push(item);
      if (isPaused) await new Promise<void>((resolve) => (go = resolve));
    }
    sink.end();
  };
  run().catch((error: unknown) => sink.end(error));
  const resume = () => {
    isPaused = false;
    go?.();
  };
  return {
    pause: () => {
      isPaused = true;
    },
    resume,
    dispose: () => {
      controller.abort();
      resume();
    },
  };
}
