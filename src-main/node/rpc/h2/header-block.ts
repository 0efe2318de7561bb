import { ConnectionError, ErrorCode } from './frames.ts';
import { MAX_CONTINUATION_FRAMES, MAX_HEADER_BLOCK_BYTES } from './limits.ts';

/** Collects a header block that is waiting for CONTINUATION frames. */
export class HeaderBlock {
  readonly streamId: number;
  readonly endStream: boolean;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  constructor(streamId: number, endStream: boolean) {
    this.streamId = streamId;
    this.endStream = endStream;
  }

  /**
   * Throws ConnectionError if the block is too large, because skipping part of it would desynchronize the HPACK tables.
   */
  append(bytes: Buffer, start: number, end: number): void {
    this.#parts.push(bytes.subarray(start, end));
    this.#bytes += end - start;
    // The first part comes from the HEADERS frame.
    if (this.#bytes > MAX_HEADER_BLOCK_BYTES || this.#parts.length > MAX_CONTINUATION_FRAMES + 1) {
      throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'an endless header block');
    }
  }

  bytes(): Buffer {
    return Buffer.concat(this.#parts, this.#bytes);
  }
}
