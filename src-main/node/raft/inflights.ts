import { assert } from '#base/assert.ts';

/**
 * Tracks the in-flight appends to one follower by the index of their last entry. The ring has a fixed size, so that a
 * slow or dead follower costs a bounded amount of memory and bandwidth.
 */
export class Inflights {
  readonly limit: number;
  /** Last entry indices, ascending from #start. Slots outside [#start, #start + #count) are unused. */
  readonly #ring: number[];
  /** Slot of the oldest append. Always in [0, limit). */
  #start = 0;
  /** The number of in-flight appends. Always in [0, limit]. */
  #count = 0;

  constructor(limit: number) {
    assert(limit > 0, 'inflight window must hold at least one append');
    this.limit = limit;
    this.#ring = [];
  }

  get count(): number {
    return this.#count;
  }

  get full(): boolean {
    return this.#count === this.limit;
  }

  /** Records a sent append by the index of its last entry. Indices never decrease. */
  add(lastIndex: number): void {
    assert(!this.full, 'append sent although the window is full');
    this.#ring[(this.#start + this.#count) % this.limit] = lastIndex;
    this.#count++;
  }

  /** Frees all appends up to the acknowledged index. */
  freeUpTo(index: number): void {
    while (this.#count > 0 && (this.#ring[this.#start] ?? 0) <= index) {
      this.#start = (this.#start + 1) % this.limit;
      this.#count--;
    }
  }

  clear(): void {
    this.#start = 0;
    this.#count = 0;
  }
}
