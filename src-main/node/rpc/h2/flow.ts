/** Flow control windows (RFC 9113, 5.2 and 6.9). Sizes count DATA payload bytes, including padding. */

export const MAX_WINDOW_BYTES = 2 ** 31 - 1;
/** The initial size of both windows, until SETTINGS or WINDOW_UPDATE changes it. */
export const DEFAULT_WINDOW_BYTES = 65_535;

/** Tracks how much this side may still send. */
export class SendWindow {
  /** Negative if the peer has lowered SETTINGS_INITIAL_WINDOW_SIZE below the bytes in flight. */
  availableBytes: number;

  constructor(initialBytes: number) {
    this.availableBytes = initialBytes;
  }

  /** Returns false if the window exceeds the protocol's limit, which is an error of the peer. */
  increase(bytes: number): boolean {
    this.availableBytes += bytes;
    return this.availableBytes <= MAX_WINDOW_BYTES;
  }
}

/** Larger batches would leave part of the window unused, and hide an upload's progress from a client on a thin link. */
const MAX_CREDIT_BATCH_BYTES = 64 * 1024;

/** Tracks how much the peer may still send. Credit is returned in batches. */
export class ReceiveWindow {
  readonly #sizeBytes: number;
  #availableBytes: number;
  /** Bytes consumed but not yet returned as credit. */
  #creditBytes = 0;

  constructor(sizeBytes: number) {
    this.#sizeBytes = sizeBytes;
    this.#availableBytes = sizeBytes;
  }

  /** Returns false if the peer has exceeded the window. */
  receive(bytes: number): boolean {
    this.#availableBytes -= bytes;
    return this.#availableBytes >= 0;
  }

  /** Returns the increment for a WINDOW_UPDATE, or 0 if it is too small to send yet. */
  release(bytes: number): number {
    this.#creditBytes += bytes;
    if (this.#creditBytes < Math.min(this.#sizeBytes / 2, MAX_CREDIT_BATCH_BYTES)) return 0;
    const increment = this.#creditBytes;
    this.#creditBytes = 0;
    this.#availableBytes += increment;
    return increment;
  }
}
