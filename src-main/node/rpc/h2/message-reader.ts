import { gunzipSync, inflateSync } from 'node:zlib';
import { RpcError, RpcStatus } from '../status.ts';

/** A one-byte compression flag and a four-byte length. */
export const MESSAGE_PREFIX_BYTES = 5;
/** Returns a view of the message if `data` is exactly one uncompressed message, as nearly every request is. */
export function wholeMessage(data: Buffer, maxBytes: number): Buffer | undefined {
  if (data.length < MESSAGE_PREFIX_BYTES || data[0] !== 0) return undefined;
  const length = data.readUInt32BE(1);
  if (length !== data.length - MESSAGE_PREFIX_BYTES || length > maxBytes) return undefined;
  return data.subarray(MESSAGE_PREFIX_BYTES);
}

/** Returns the gRPC prefix for a message of this size. */
export function messagePrefix(messageBytes: number): Buffer {
  const prefix = Buffer.allocUnsafe(MESSAGE_PREFIX_BYTES);
  prefix[0] = 0;
  prefix.writeUInt32BE(messageBytes, 1);
  return prefix;
}

/** This many small pieces of a message are merged, because each Buffer has about 100 bytes of overhead. */
const MERGE_PIECES = 64;
/** A larger piece is never copied before its message is complete. */
const MERGE_BELOW_BYTES = 1024;

/** A message as received. A compressed one is decompressed only when it is consumed. */
export type WireMessage = Buffer | CompressedMessage;

export interface CompressedMessage {
  /** The nonzero compression flag. */
  flag: number;
  payload: Buffer;
}

/** Splits the data of a stream into gRPC messages. */
export class MessageReader {
  readonly #maxBytes: number;
  /** grpc-encoding of the request. */
  readonly #encoding: string;
  /** The pieces of an incomplete message: at most its prefix, `maxBytes` and one frame. */
  #partial: Buffer[] = [];
  /** The number of small pieces at the end of `#partial`. Always below MERGE_PIECES. */
  #small = 0;
  #partialBytes = 0;
  #neededBytes = MESSAGE_PREFIX_BYTES;

  constructor(maxBytes: number, encoding: string) {
    this.#maxBytes = maxBytes;
    this.#encoding = encoding;
  }

  /** Whether a message is incomplete. */
  get midMessage(): boolean {
    return this.#partialBytes > 0;
  }

  /** The buffered size of the incomplete message. */
  get heldBytes(): number {
    return this.#partialBytes;
  }

  /** Delivers the completed messages, as views where possible. Throws RpcError, after which the reader is unusable. */
  push(data: Buffer, onMessage: (message: WireMessage) => void): void {
    let bytes = data;
    if (this.#partialBytes > 0) {
      this.#keep(data);
      if (this.#partialBytes < this.#neededBytes) return;
      bytes = Buffer.concat(this.#partial, this.#partialBytes);
      this.#partial = [];
      this.#small = 0;
      this.#partialBytes = 0;
    }
    let at = 0;
    this.#neededBytes = MESSAGE_PREFIX_BYTES;
    while (bytes.length - at >= MESSAGE_PREFIX_BYTES) {
      const length = bytes.readUInt32BE(at + 1);
      if (length > this.#maxBytes) throw tooLarge(length, this.#maxBytes);
      const end = at + MESSAGE_PREFIX_BYTES + length;
      if (bytes.length < end) {
        this.#neededBytes = end - at;
        break;
      }
      const flag = bytes[at] ?? 0;
      const payload = bytes.subarray(at + MESSAGE_PREFIX_BYTES, end);
      at = end;
      onMessage(flag === 0 ? payload : { flag, payload });
    }
    if (at < bytes.length) this.#keep(bytes.subarray(at));
  }

  #keep(piece: Buffer): void {
    this.#partial.push(piece);
    this.#partialBytes += piece.length;
    this.#small = piece.length < MERGE_BELOW_BYTES ? this.#small + 1 : 0;
    if (this.#small < MERGE_PIECES) return;
    this.#partial.push(Buffer.concat(this.#partial.splice(-MERGE_PIECES)));
    this.#small = 0;
  }

  /**
   * Returns the decompressed message. Queued messages stay compressed, because they can expand a thousandfold.
   * Decompression is synchronous to preserve their order, and the size limit bounds its time. Throws RpcError.
   */
  open(message: WireMessage): Buffer {
    if (Buffer.isBuffer(message)) return message;
    const { flag, payload } = message;
    if (flag !== 1) throw new RpcError(RpcStatus.INTERNAL, `grpc: malformed message flag ${flag}`);
    if (this.#encoding === 'identity') {
      throw new RpcError(
        RpcStatus.INTERNAL,
        'grpc: compressed flag set with identity or empty encoding',
      );
    }
    const decompress = this.#encoding === 'gzip' ? gunzipSync : inflateSync;
    if (this.#encoding !== 'gzip' && this.#encoding !== 'deflate') {
      throw new RpcError(
        RpcStatus.UNIMPLEMENTED,
        `grpc: Decompressor is not installed for grpc-encoding "${this.#encoding}"`,
      );
    }
    try {
      // Zlib requires a limit of at least 1.
      return decompress(payload, { maxOutputLength: Math.max(1, this.#maxBytes) });
    } catch (error) {
      if (error instanceof RangeError && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE') {
        throw new RpcError(
          RpcStatus.RESOURCE_EXHAUSTED,
          `grpc: received message after decompression larger than max ${this.#maxBytes}`,
        );
      }
      throw new RpcError(RpcStatus.INTERNAL, 'grpc: failed to decompress the received message', {
        cause: error,
      });
    }
  }
}

/** Uses grpc-go's error text. */
function tooLarge(bytes: number, maxBytes: number): RpcError {
  return new RpcError(
    RpcStatus.RESOURCE_EXHAUSTED,
    `grpc: received message larger than max (${bytes} vs. ${maxBytes})`,
  );
}
