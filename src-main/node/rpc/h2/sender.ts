import type { Socket } from 'node:net';
import { DEFAULT_WINDOW_BYTES, SendWindow } from './flow.ts';
import { FrameType } from './frames.ts';
import { HpackEncoder } from './hpack/encoder.ts';
import { HEADER_TABLE_BYTES, MAX_FRAME_BYTES, MAX_SOCKET_QUEUE_BYTES } from './limits.ts';
import { MESSAGE_PREFIX_BYTES } from './message-reader.ts';
import { COPY_BELOW_BYTES, FrameOutput } from './output.ts';
import type { H2Stream, ResponseHeaders } from './stream.ts';

export interface SenderEvents {
  /** Requests a call of `flush` at the end of this event-loop tick. */
  needsFlush(): void;
  onDataSent(bytes: number): void;
  /** The stream's complete response has been sent. */
  onResponseSent(stream: H2Stream): void;
}

/** The sending half of a connection. It makes one socket write per event-loop tick and serves streams round-robin. */
export class Sender {
  readonly output = new FrameOutput();
  readonly window = new SendWindow(DEFAULT_WINDOW_BYTES);
  readonly #encoder = new HpackEncoder(HEADER_TABLE_BYTES);
  readonly #socket: Socket;
  readonly #events: SenderEvents;
  /** Streams with something to send, except those that wait for their own window. */
  #ready: H2Stream[] = [];
  /** The streams whose DATA was sent in this flush. */
  #sent: H2Stream[] = [];

  constructor(socket: Socket, events: SenderEvents) {
    this.#socket = socket;
    this.#events = events;
  }

  setPeerHeaderTableBytes(bytes: number): void {
    this.#encoder.setPeerTableBytes(bytes);
  }

  schedule(stream: H2Stream): void {
    if (stream.scheduled || stream.closed) return;
    stream.scheduled = true;
    this.#ready.push(stream);
    this.#events.needsFlush();
  }

  /** Sends what the windows and the socket's queue allow. */
  flush(): void {
    const more = this.#pump();
    this.output.flushTo(this.#socket);
    // If the socket is full, its 'drain' event schedules the next flush.
    if (more && this.#hasCapacity()) this.#events.needsFlush();
    const sent = this.#sent;
    if (sent.length === 0) return;
    this.#sent = [];
    for (const stream of sent) if (!stream.closed) stream.listener?.onSent();
  }

  /** Flushes in the middle of an event-loop tick. The streams are notified by the flush at the end of the tick. */
  flushEarly(): void {
    this.#pump();
    this.output.flushTo(this.#socket);
  }

  /**
   * Frames one gRPC message directly, and writes a full chunk to the socket. Returns false if other streams are
   * waiting, or if the message is too large for a window or for copying.
   */
  writeNow(stream: H2Stream, message: Buffer): boolean {
    const bytes = MESSAGE_PREFIX_BYTES + message.length;
    const { sendWindow } = stream;
    if (this.#ready.length > 0 || message.length >= COPY_BELOW_BYTES) return false;
    if (bytes > sendWindow.availableBytes || bytes > this.window.availableBytes) return false;
    if (!this.output.holds(bytes)) this.output.flushTo(this.#socket);
    if (!this.#hasCapacity()) return false;
    sendWindow.availableBytes -= bytes;
    this.window.availableBytes -= bytes;
    this.output.message(stream.id, message);
    this.#events.onDataSent(bytes);
    return true;
  }

  #hasCapacity(): boolean {
    return this.#socket.writableLength + this.output.bytes < MAX_SOCKET_QUEUE_BYTES;
  }

  /** Sends one frame per stream per round. Returns true if it stopped because the socket's queue is full. */
  #pump(): boolean {
    for (let progress = true; progress && this.#ready.length > 0;) {
      progress = false;
      const round = this.#ready;
      this.#ready = [];
      for (const [i, stream] of round.entries()) {
        if (!this.#hasCapacity()) {
          this.#ready = round.slice(i).concat(this.#ready);
          return true;
        }
        if (stream.closed) stream.scheduled = false;
        else if (this.#emit(stream)) progress = true;
      }
    }
    return false;
  }

  /** Returns true if anything was sent. Requeues the stream in `#ready` if it has more. */
  #emit(stream: H2Stream): boolean {
    let progress = false;
    if (stream.headers) {
      this.#headers(stream, stream.headers, false);
      stream.headers = undefined;
      progress = true;
    }
    if (stream.message) {
      if (this.#message(stream, stream.message)) stream.message = undefined;
      else stream.queueMessage(stream.message);
    }
    if (stream.queuedBytes > 0) {
      if (this.#data(stream)) progress = true;
      if (stream.queuedBytes > 0) {
        // A stream whose own window is exhausted is rescheduled by WINDOW_UPDATE.
        if (stream.sendWindow.availableBytes > 0) this.#ready.push(stream);
        else stream.scheduled = false;
        return progress;
      }
    }
    stream.scheduled = false;
    if (!stream.trailers) return progress;
    this.#headers(stream, stream.trailers, true);
    this.#events.onResponseSent(stream);
    return true;
  }

  #headers(stream: H2Stream, headers: ResponseHeaders, endStream: boolean): void {
    const block =
      'fields' in headers ? this.#encoder.encodeConstant(headers) : this.#encoder.encode(headers);
    this.output.headers(stream.id, block, endStream, MAX_FRAME_BYTES);
  }

  /** Sends a small message as one DATA frame. Returns false if it does not fit into a window or a frame. */
  #message(stream: H2Stream, message: Buffer): boolean {
    const bytes = MESSAGE_PREFIX_BYTES + message.length;
    const { sendWindow } = stream;
    if (bytes > MAX_FRAME_BYTES || bytes > sendWindow.availableBytes) return false;
    if (bytes > this.window.availableBytes) return false;
    sendWindow.availableBytes -= bytes;
    this.window.availableBytes -= bytes;
    this.output.message(stream.id, message);
    this.#events.onDataSent(bytes);
    return true;
  }

  /** Sends one DATA frame. Returns false if a window is exhausted. */
  #data(stream: H2Stream): boolean {
    const { sendWindow } = stream;
    // Larger frames, where the peer allows them, would only let one stream hold up the others.
    const bytes = Math.min(
      stream.queuedBytes,
      MAX_FRAME_BYTES,
      sendWindow.availableBytes,
      this.window.availableBytes,
    );
    if (bytes <= 0) return false;
    sendWindow.availableBytes -= bytes;
    this.window.availableBytes -= bytes;
    this.output.frameHeader(bytes, FrameType.DATA, 0, stream.id);
    stream.take(bytes, (chunk, start, end) => this.output.bytesOf(chunk, start, end));
    this.#sent.push(stream);
    this.#events.onDataSent(bytes);
    return true;
  }
}
