import type { ResponseSink } from '../../rpc/service.ts';

/** A response sink whose backpressure can be awaited. */
export class PacedSink<Response> {
  readonly #sink: ResponseSink<Response>;
  readonly #signal: AbortSignal;
  #full = false;
  /** Called when the sink drains. */
  onDrain: () => void = () => {};

  constructor(sink: ResponseSink<Response>, signal: AbortSignal) {
    this.#sink = sink;
    this.#signal = signal;
    sink.onDrain(() => {
      this.#full = false;
      this.onDrain();
    });
  }

  get full(): boolean {
    return this.#full;
  }

  write(response: Response): void {
    if (!this.#sink.write(response)) this.#full = true;
  }

  /** Resolves once the sink can accept more, or the call ends. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#full || this.#signal.aborted) {
        resolve();
        return;
      }
      this.#signal.addEventListener('abort', () => resolve(), { once: true });
      this.onDrain = resolve;
    });
  }
}
