import { lengthOf, type ResponseBytes } from '../response-bytes.ts';
import { ReceiveWindow, SendWindow } from './flow.ts';
import type { ConstantHeaders } from './hpack/encoder.ts';
import type { HeaderField } from './hpack/static-table.ts';
import { STREAM_RECEIVE_WINDOW_BYTES } from './limits.ts';
import { messagePrefix } from './message-reader.ts';
import type { Unsent } from './unsent.ts';

/** Receives the events of one request's stream, in order. */
export interface StreamListener {
  /** Receives a view of the input. The listener must release its flow control credit. */
  onData(bytes: Buffer): void;
  /** The client has half-closed. */
  onEnd(): void;
  /** The client reset the stream or the connection was lost. Nothing more is called or sent. */
  onAbort(): void;
  /** Queued bytes have been sent, and `queuedBytes` has decreased. */
  onSent(): void;
}

/** Replaces a chunk that has been sent. */
const SENT = Buffer.alloc(0);

export type ResponseHeaders = ConstantHeaders | readonly HeaderField[];

/** The connection, as a stream uses it. */
export interface StreamHost {
  readonly commonName?: string | undefined;
  readonly unsent: Unsent;
  /** Schedules the stream for sending, after it has queued `queuedBytes` more bytes. */
  schedule(stream: H2Stream, queuedBytes?: number): void;
  writeNow(stream: H2Stream, message: Buffer): boolean;
  releaseCredit(stream: H2Stream, bytes: number): void;
  hold(bytes: number): void;
}

/**
 * One request and its response. Output is queued, and the connection sends it at the end of the event-loop tick, as far
 * as the windows allow.
 */
export class H2Stream {
  readonly id: number;
  readonly peer: string;
  readonly sendWindow: SendWindow;
  readonly receiveWindow = new ReceiveWindow(STREAM_RECEIVE_WINDOW_BYTES);
  readonly #host: StreamHost;
  listener: StreamListener | undefined;
  /** The client has sent END_STREAM. */
  remoteClosed = false;
  /** Both sides are done, or the stream was reset. */
  closed = false;
  /** The stream is in the connection's send queue. */
  scheduled = false;

  /** Header blocks to send; undefined when sent or not yet given. */
  headers: ResponseHeaders | undefined;
  /** The single message of a complete response. It is framed when it is sent. */
  message: Buffer | undefined;
  trailers: ResponseHeaders | undefined;
  /** The response is complete, and nothing can be added. */
  #ended = false;
  /** The response has more than trailers. */
  #responded = false;
  #chunks: Buffer[] | undefined;
  /** The index of the first chunk that is not completely sent, and the bytes sent of it. */
  #head = 0;
  #headOffset = 0;
  #queuedBytes = 0;
  /** The size of the message passed to `respond`, until the stream closes. */
  #responseBytes = 0;

  constructor(id: number, peer: string, initialSendWindowBytes: number, host: StreamHost) {
    this.id = id;
    this.peer = peer;
    this.sendWindow = new SendWindow(initialSendWindowBytes);
    this.#host = host;
  }

  /** Bytes that wait for the client's window or for the socket. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** The common name of the client's certificate. */
  get commonName(): string | undefined {
    return this.#host.commonName;
  }

  /** Whether the client has too many unsent responses, on this stream or others. */
  get isCongested(): boolean {
    return this.#host.unsent.isOverLimit;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether the request was rejected before it was complete, which forces a reset. */
  get isRefused(): boolean {
    return this.#ended && !this.#responded && !this.remoteClosed;
  }

  sendHeaders(headers: ResponseHeaders): void {
    this.#responded = true;
    this.headers = headers;
    this.#host.schedule(this);
  }

  write(bytes: Buffer): void {
    if (this.#ended || this.closed || bytes.length === 0) return;
    this.#queue(bytes);
    this.#host.schedule(this, bytes.length);
  }

  /**
   * Frames and copies a small gRPC message immediately if nothing is queued before it. Returns false, with no effect,
   * if the message must be queued.
   */
  writeNow(message: Buffer): boolean {
    if (this.#queuedBytes > 0 || this.scheduled || this.#ended || this.closed) return false;
    return this.#host.writeNow(this, message);
  }

  /** Sends a complete response with a single gRPC message. */
  respond(headers: ResponseHeaders, message: ResponseBytes, trailers: ResponseHeaders): void {
    if (this.#ended || this.closed) return;
    this.#ended = true;
    this.#responded = true;
    this.headers = headers;
    this.#responseBytes = lengthOf(message);
    if (Array.isArray(message)) {
      this.#queue(messagePrefix(this.#responseBytes));
      for (const part of message) if (part.length > 0) this.#queue(part);
    } else {
      this.message = message;
    }
    this.#host.unsent.add(this.#responseBytes);
    this.trailers = trailers;
    this.#host.schedule(this);
  }

  /** Queues `message` as bytes, to be sent in pieces. Only the connection calls this. */
  queueMessage(message: Buffer): void {
    this.message = undefined;
    this.#queue(messagePrefix(message.length));
    if (message.length > 0) this.#queue(message);
  }

  #queue(bytes: Buffer): void {
    this.#chunks ??= [];
    this.#chunks.push(bytes);
    this.#queuedBytes += bytes.length;
  }

  /** Ends the response after the queued output. */
  end(trailers: ResponseHeaders): void {
    if (this.#ended || this.closed) return;
    this.#ended = true;
    this.trailers = trailers;
    this.#host.schedule(this);
  }

  /** Adjusts the buffered size of the incomplete request by a positive or negative amount. */
  hold(bytes: number): void {
    this.#host.hold(bytes);
  }

  /** Allows the client to send this many more bytes. */
  releaseCredit(bytes: number): void {
    if (!this.closed && !this.remoteClosed) this.#host.releaseCredit(this, bytes);
  }

  /** Dequeues `bytes` bytes, which must be available, and passes them on in pieces. Only the connection calls this. */
  take(bytes: number, piece: (chunk: Buffer, start: number, end: number) => void): void {
    this.#queuedBytes -= bytes;
    const chunks = this.#chunks ?? [];
    for (let left = bytes; left > 0;) {
      const chunk = chunks[this.#head];
      if (!chunk) return;
      const start = this.#headOffset;
      const end = Math.min(chunk.length, start + left);
      piece(chunk, start, end);
      left -= end - start;
      this.#headOffset = end;
      if (end < chunk.length) break;
      // Release the chunk, because a stream that never drains completely would otherwise retain it.
      chunks[this.#head] = SENT;
      this.#headOffset = 0;
      this.#head += 1;
    }
    // Compact the array once half of it has been sent.
    if (this.#head === 0 || this.#head * 2 < chunks.length) return;
    chunks.splice(0, this.#head);
    this.#head = 0;
  }

  /** Drops the queued output. Only the connection calls this. */
  discard(): void {
    this.closed = true;
    this.#host.unsent.add(-this.#responseBytes);
    this.#responseBytes = 0;
    this.headers = undefined;
    this.message = undefined;
    this.trailers = undefined;
    this.#chunks = undefined;
    this.#head = 0;
    this.#headOffset = 0;
    this.#queuedBytes = 0;
  }
}
