/** HTTP/2 framing (RFC 9113, sections 4 and 6). */
import { StacklessError } from '#base/errors.ts';

/** The 24 bytes that a client starts with (RFC 9113, 3.4). */
export const CLIENT_PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const FRAME_HEADER_BYTES = 9;

export const FrameType = {
  DATA: 0,
  HEADERS: 1,
  PRIORITY: 2,
  RST_STREAM: 3,
  SETTINGS: 4,
  PUSH_PROMISE: 5,
  PING: 6,
  GOAWAY: 7,
  WINDOW_UPDATE: 8,
  CONTINUATION: 9,
} as const;

export const Flag = {
  /** For SETTINGS and PING. */
  ACK: 0x1,
  END_STREAM: 0x1,
  END_HEADERS: 0x4,
  PADDED: 0x8,
  PRIORITY: 0x20,
} as const;

export const Setting = {
  HEADER_TABLE_SIZE: 1,
  ENABLE_PUSH: 2,
  MAX_CONCURRENT_STREAMS: 3,
  INITIAL_WINDOW_SIZE: 4,
  MAX_FRAME_SIZE: 5,
  MAX_HEADER_LIST_SIZE: 6,
} as const;

export const ErrorCode = {
  NO_ERROR: 0,
  PROTOCOL_ERROR: 1,
  INTERNAL_ERROR: 2,
  FLOW_CONTROL_ERROR: 3,
  SETTINGS_TIMEOUT: 4,
  STREAM_CLOSED: 5,
  FRAME_SIZE_ERROR: 6,
  REFUSED_STREAM: 7,
  CANCEL: 8,
  COMPRESSION_ERROR: 9,
  ENHANCE_YOUR_CALM: 11,
} as const;
export type ErrorCode = (typeof ErrorCode)[keyof typeof ErrorCode];

/** A protocol violation that is fatal to the connection: send GOAWAY and close. */
export class ConnectionError extends StacklessError {
  override readonly name = 'ConnectionError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** A protocol violation on one stream: send RST_STREAM. */
export class StreamError extends StacklessError {
  override readonly name = 'StreamError';
  readonly code: ErrorCode;
  readonly streamId: number;

  constructor(streamId: number, code: ErrorCode, message: string) {
    super(message);
    this.streamId = streamId;
    this.code = code;
  }
}

/** Receives a frame whose payload is `bytes[start, end)`. The listener may keep a view of it. */
export type FrameListener = (
  type: number,
  flags: number,
  streamId: number,
  bytes: Buffer,
  start: number,
  end: number,
) => void;

/** Splits the byte stream after the client preface into frames, regardless of chunk boundaries. */
export class FrameReader {
  readonly #listener: FrameListener;
  readonly #maxFrameBytes: number;
  /** The bytes of an incomplete frame. */
  #partial: Buffer[] = [];
  #partialBytes = 0;
  /** The number of bytes needed before parsing can make progress. */
  #neededBytes = CLIENT_PREFACE.length;
  #prefaceSeen: boolean;
  #paused = false;

  /** `from` is the sending side. A server sends no preface. */
  constructor(
    listener: FrameListener,
    maxFrameBytes: number,
    from: 'client' | 'server' = 'client',
  ) {
    this.#listener = listener;
    this.#maxFrameBytes = maxFrameBytes;
    this.#prefaceSeen = from === 'server';
    if (from === 'server') this.#neededBytes = FRAME_HEADER_BYTES;
  }

  /** Lets the listener defer the frames after the current one until `resume`. */
  pause(): void {
    this.#paused = true;
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** Throws the same errors as `push`. */
  resume(): void {
    this.#paused = false;
    this.#take(this.#joined());
  }

  /** Throws ConnectionError or any error of the listener, after which the reader is unusable. */
  push(chunk: Buffer): void {
    let rest = chunk;
    // Copy only the frame that spans two chunks, because a chunk holds many frames.
    while (this.#partialBytes > 0 && !this.#paused) {
      const missingBytes = this.#neededBytes - this.#partialBytes;
      if (rest.length < missingBytes) break;
      this.#keep(rest.subarray(0, missingBytes));
      rest = rest.subarray(missingBytes);
      this.#take(this.#joined());
    }
    if (this.#partialBytes > 0 || this.#paused) this.#keep(rest);
    else this.#take(rest);
  }

  #keep(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#partial.push(bytes);
    this.#partialBytes += bytes.length;
  }

  #joined(): Buffer {
    const [first] = this.#partial;
    const isOne = this.#partial.length === 1 && first !== undefined;
    const bytes = isOne ? first : Buffer.concat(this.#partial, this.#partialBytes);
    this.#partial = [];
    this.#partialBytes = 0;
    return bytes;
  }

  #take(bytes: Buffer): void {
    const used = this.#consume(bytes);
    this.#keep(used === 0 ? bytes : bytes.subarray(used));
  }

  /** Delivers the complete frames and returns the number of bytes consumed. */
  #consume(bytes: Buffer): number {
    let at = 0;
    if (!this.#prefaceSeen) {
      const seen = Math.min(bytes.length, CLIENT_PREFACE.length);
      if (CLIENT_PREFACE.compare(bytes, 0, seen, 0, seen) !== 0) {
        throw new ConnectionError(ErrorCode.PROTOCOL_ERROR, 'not an HTTP/2 client preface');
      }
      if (seen < CLIENT_PREFACE.length) return 0;
      this.#prefaceSeen = true;
      at = seen;
    }
    for (;;) {
      if (bytes.length - at < FRAME_HEADER_BYTES) {
        this.#neededBytes = FRAME_HEADER_BYTES;
        return at;
      }
      const payloadBytes = bytes.readUIntBE(at, 3);
      if (payloadBytes > this.#maxFrameBytes) {
        throw new ConnectionError(
          ErrorCode.FRAME_SIZE_ERROR,
          `a frame of ${payloadBytes} bytes; at most ${this.#maxFrameBytes} are allowed`,
        );
      }
      const end = at + FRAME_HEADER_BYTES + payloadBytes;
      if (bytes.length < end) {
        this.#neededBytes = end - at;
        return at;
      }
      const streamId = bytes.readUInt32BE(at + 5) & 0x7fff_ffff;
      const start = at + FRAME_HEADER_BYTES;
      at = end;
      this.#listener(bytes[start - 6] ?? 0, bytes[start - 5] ?? 0, streamId, bytes, start, end);
      if (this.#paused) return at;
    }
  }
}

/** Returns the payload of a DATA or HEADERS frame without its padding, or undefined if the padding is malformed. */
export function unpadded(
  flags: number,
  bytes: Buffer,
  start: number,
  end: number,
): { start: number; end: number } | undefined {
  if ((flags & Flag.PADDED) === 0) return { start, end };
  if (start === end) return undefined;
  const padding = bytes[start] ?? 0;
  return start + 1 + padding > end ? undefined : { start: start + 1, end: end - padding };
}
