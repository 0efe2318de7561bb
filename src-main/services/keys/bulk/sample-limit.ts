/** A preview's last item has its entire sample, and must fit into one message. */
export const MAX_LISTED_BYTES = 32 * 1024 * 1024;
const OVERHEAD_BYTES = 32;

/** Decides whether the sample of a preview takes another key: the first few, or with `listsAll` as many as fit. */
export class SampleLimit {
  readonly #size: number;
  #freeBytes: number;

  constructor(size: number, listsAll = false) {
    this.#size = size;
    this.#freeBytes = listsAll ? MAX_LISTED_BYTES : 0;
  }

  /** `count` is the number of keys that the sample has, and `bytes` the size of the next one with its details. */
  admits(count: number, bytes: number): boolean {
    this.#freeBytes -= bytes + OVERHEAD_BYTES;
    return count < this.#size || this.#freeBytes >= 0;
  }
}
