import type { ResponseSink } from '../rpc/service.ts';

/** Writes stream messages one at a time, with backpressure. */
export class StreamWriter<Response> {
  readonly #responses: ResponseSink<Response>;
  readonly #signal: AbortSignal;
  #release: () => void = () => {};

  constructor(responses: ResponseSink<Response>, signal: AbortSignal) {
    this.#responses = responses;
    this.#signal = signal;
    responses.onDrain(() => this.#release());
    signal.addEventListener('abort', () => this.#release(), { once: true });
  }

  /** Resolves when the next message may be written, or the call ends. */
  async write(response: Response): Promise<void> {
    if (this.#signal.aborted || this.#responses.write(response)) return;
    await new Promise<void>((resolve) => {
      this.#release = resolve;
      if (this.#signal.aborted) resolve();
    });
  }
}
