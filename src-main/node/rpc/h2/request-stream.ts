import { iterate } from '../iterate.ts';
import type { RequestStream } from '../service.ts';
import type { WireMessage } from './message-reader.ts';

export interface RequestsHost {
  /** Its signal ends an iteration. It is read only if the stream is iterated. */
  readonly context: { readonly signal: AbortSignal };
  /** Decompresses a message. Throws if it is malformed. */
  open(message: WireMessage): Buffer;
  releaseCredit(bytes: number): void;
  /** Called when a listener throws. */
  fail(error: unknown): void;
}

/**
 * Buffers the messages of a client stream. Flow control credit is withheld until they are consumed, so the stream's
 * window bounds the buffer.
 */
export class BufferedRequests implements RequestStream<Buffer> {
  readonly #host: RequestsHost;
  #waiting: WireMessage[] = [];
  #heldBytes = 0;
  #paused = false;
  #delivering = false;
  #ended = false;
  #endDelivered = false;
  #failed = false;
  #onMessage: ((message: Buffer) => void) | undefined;
  #onEnd: (() => void) | undefined;

  constructor(host: RequestsHost) {
    this.#host = host;
  }

  onMessage(listener: (message: Buffer) => void): void {
    this.#onMessage = listener;
    this.#deliver();
  }

  onEnd(listener: () => void): void {
    this.#onEnd = listener;
    if (this.#endDelivered) queueMicrotask(listener);
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#deliver();
  }

  [Symbol.asyncIterator](): AsyncGenerator<Buffer[]> {
    return iterate(this, this.#host.context.signal);
  }

  push(message: WireMessage): void {
    this.#waiting.push(message);
    this.#deliver();
  }

  /** Records received bytes. Their credit is returned once the buffer is empty. */
  hold(bytes: number): void {
    this.#heldBytes += bytes;
    this.#releaseIfIdle();
  }

  /** Call this when the client has half-closed. */
  end(): void {
    this.#ended = true;
    this.#deliver();
  }

  get #flowing(): boolean {
    return this.#onMessage !== undefined && !this.#paused && !this.#failed;
  }

  #deliver(): void {
    // A listener may call `resume` or `push` while it runs. The outer loop handles the new messages.
    if (this.#delivering) return;
    this.#delivering = true;
    try {
      let at = 0;
      while (this.#flowing && at < this.#waiting.length) {
        const message = this.#waiting[at];
        at += 1;
        if (message) this.#onMessage?.(this.#host.open(message));
      }
      this.#waiting.splice(0, at);
      if (this.#ended && !this.#endDelivered && this.#flowing && this.#waiting.length === 0) {
        this.#endDelivered = true;
        this.#onEnd?.();
      }
    } catch (error) {
      this.#failed = true;
      this.#waiting = [];
      this.#host.fail(error);
    } finally {
      this.#delivering = false;
    }
    this.#releaseIfIdle();
  }

  #releaseIfIdle(): void {
    if (!this.#flowing || this.#waiting.length > 0 || this.#heldBytes === 0) return;
    const bytes = this.#heldBytes;
    this.#heldBytes = 0;
    this.#host.releaseCredit(bytes);
  }
}
