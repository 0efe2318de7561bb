import type { Socket } from 'node:net';
import { type ErrorCode, Flag, FRAME_HEADER_BYTES, FrameType } from './frames.ts';
import { MAX_FRAME_BYTES } from './limits.ts';
import { MESSAGE_PREFIX_BYTES } from './message-reader.ts';

/** Frames are collected in chunks of this size, so that one event-loop tick makes one write. */
const CHUNK_BYTES = 16 * 1024;
/** Payloads of at least this size are passed to the socket without being copied. */
export const COPY_BELOW_BYTES: number = 8 * 1024;

/** Buffers the frames of one connection until the end of the event-loop tick. */
export class FrameOutput {
  #chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  /** The part of the chunk that is not yet in `#parts`. */
  #start = 0;
  #end = 0;
  #parts: Buffer[] = [];
  #partsBytes = 0;
  /** The offset of the last DATA frame in the chunk if more messages of its stream can be added to it, otherwise -1. */
  #openFrame = -1;
  #openStream = 0;

  get bytes(): number {
    return this.#partsBytes + this.#end - this.#start;
  }

  frameHeader(payloadBytes: number, type: number, flags: number, streamId: number): void {
    this.#openFrame = -1;
    const at = this.#reserve(FRAME_HEADER_BYTES);
    const chunk = this.#chunk;
    chunk[at] = payloadBytes >>> 16;
    chunk[at + 1] = payloadBytes >>> 8;
    chunk[at + 2] = payloadBytes;
    chunk[at + 3] = type;
    chunk[at + 4] = flags;
    chunk.writeUInt32BE(streamId, at + 5);
  }

  uint32(value: number): void {
    const at = this.#reserve(4);
    this.#chunk.writeUInt32BE(value, at);
  }

  uint16(value: number): void {
    const at = this.#reserve(2);
    this.#chunk.writeUInt16BE(value, at);
  }

  /** Returns true if a message of this size, including its prefix, fits into the chunk as a separate frame. */
  holds(bytes: number): boolean {
    return this.#end + FRAME_HEADER_BYTES + bytes <= this.#chunk.length;
  }

  /**
   * Writes a gRPC message as DATA, extending the previous frame if it has the same stream. The message must fit in a
   * frame.
   */
  message(streamId: number, message: Buffer): void {
    const bytes = MESSAGE_PREFIX_BYTES + message.length;
    if (!this.#extendFrame(streamId, bytes)) {
      this.frameHeader(bytes, FrameType.DATA, 0, streamId);
      this.#openFrame = this.#end - FRAME_HEADER_BYTES;
      this.#openStream = streamId;
    }
    const at = this.#reserve(MESSAGE_PREFIX_BYTES);
    // The prefix: the "uncompressed" flag and the length.
    this.#chunk[at] = 0;
    this.#chunk.writeUInt32BE(message.length, at + 1);
    this.bytesOf(message, 0, message.length);
  }

  #extendFrame(streamId: number, bytes: number): boolean {
    const at = this.#openFrame;
    if (at < 0 || this.#openStream !== streamId || !this.holds(bytes)) return false;
    const payloadBytes = this.#end - at - FRAME_HEADER_BYTES + bytes;
    if (payloadBytes > MAX_FRAME_BYTES) return false;
    this.#chunk[at] = payloadBytes >>> 16;
    this.#chunk[at + 1] = payloadBytes >>> 8;
    this.#chunk[at + 2] = payloadBytes;
    return true;
  }

  /** Appends payload, which the caller must not modify afterwards. */
  bytesOf(source: Buffer, start: number, end: number): void {
    const length = end - start;
    if (length < COPY_BELOW_BYTES) {
      const at = this.#reserve(length);
      source.copy(this.#chunk, at, start, end);
      return;
    }
    this.#sealPart();
    this.#parts.push(source.subarray(start, end));
    this.#partsBytes += length;
  }

  /** Writes HEADERS, plus CONTINUATION frames if the block exceeds the frame size. */
  headers(streamId: number, block: Buffer, endStream: boolean, maxFrameBytes: number): void {
    const first = Math.min(block.length, maxFrameBytes);
    const endHeaders = first === block.length ? Flag.END_HEADERS : 0;
    const flags = endHeaders | (endStream ? Flag.END_STREAM : 0);
    this.frameHeader(first, FrameType.HEADERS, flags, streamId);
    this.bytesOf(block, 0, first);
    for (let at = first; at < block.length;) {
      const end = Math.min(block.length, at + maxFrameBytes);
      const last = end === block.length ? Flag.END_HEADERS : 0;
      this.frameHeader(end - at, FrameType.CONTINUATION, last, streamId);
      this.bytesOf(block, at, end);
      at = end;
    }
  }

  windowUpdate(streamId: number, increment: number): void {
    this.frameHeader(4, FrameType.WINDOW_UPDATE, 0, streamId);
    this.uint32(increment);
  }

  resetStream(streamId: number, code: ErrorCode): void {
    this.frameHeader(4, FrameType.RST_STREAM, 0, streamId);
    this.uint32(code);
  }

  goAway(lastStreamId: number, code: ErrorCode, message: string): void {
    const text = Buffer.from(message);
    this.frameHeader(8 + text.length, FrameType.GOAWAY, 0, 0);
    this.uint32(lastStreamId);
    this.uint32(code);
    this.bytesOf(text, 0, text.length);
  }

  settings(entries: readonly (readonly [id: number, value: number])[]): void {
    this.frameHeader(entries.length * 6, FrameType.SETTINGS, 0, 0);
    for (const [id, value] of entries) {
      this.uint16(id);
      this.uint32(value);
    }
  }

  /** Hands everything to the socket in one write. */
  flushTo(socket: Socket): void {
    if (this.bytes === 0) return;
    this.#sealPart();
    const parts = this.#parts;
    this.#parts = [];
    this.#partsBytes = 0;
    const [only] = parts;
    if (parts.length === 1 && only) {
      socket.write(only);
    } else {
      socket.cork();
      for (const part of parts) socket.write(part);
      socket.uncork();
    }
    // The chunk can be reused once the kernel has taken all of it.
    if (socket.writableLength === 0) {
      this.#start = 0;
      this.#end = 0;
    }
  }

  #reserve(bytes: number): number {
    if (this.#end + bytes > this.#chunk.length) {
      this.#sealPart();
      this.#chunk = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, bytes));
      this.#start = 0;
      this.#end = 0;
    }
    const at = this.#end;
    this.#end += bytes;
    return at;
  }

  #sealPart(): void {
    this.#openFrame = -1;
    if (this.#end === this.#start) return;
    this.#parts.push(this.#chunk.subarray(this.#start, this.#end));
    this.#partsBytes += this.#end - this.#start;
    this.#start = this.#end;
  }
}
