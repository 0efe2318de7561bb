import type { OverlayValue, RowAddress, RowMemory } from './row-memory.ts';
import { leafIndex, lowerBound } from './row-order.ts';
import type { RangeBounds } from './types.ts';

export interface OverlayEntry {
  key: Buffer;
  value: OverlayValue;
}

/** Iterates over an overlay, which must not change in the meantime. */
export class OverlayCursor {
  readonly #rows: RowMemory;
  readonly #leaves: readonly (readonly RowAddress[])[];
  readonly #reverse: boolean;
  readonly #stop: Uint8Array | undefined;
  readonly #stopInclusive: boolean;
  #leafAt = 0;
  #at = 0;

  constructor(rows: RowMemory, leaves: readonly (readonly RowAddress[])[], bounds: RangeBounds) {
    this.#rows = rows;
    this.#leaves = leaves;
    this.#reverse = bounds.reverse === true;
    if (this.#reverse) {
      this.#seekLast(bounds.lte ?? bounds.lt, bounds.lte !== undefined);
      this.#stop = bounds.gt ?? bounds.gte;
      this.#stopInclusive = bounds.gt === undefined;
    } else {
      this.#seekFirst(bounds.gt ?? bounds.gte, bounds.gt === undefined);
      this.#stop = bounds.lte ?? bounds.lt;
      this.#stopInclusive = bounds.lte !== undefined;
    }
  }

  next(): OverlayEntry | undefined {
    const leaf = this.#leaves[this.#leafAt];
    const address = leaf?.[this.#at];
    if (leaf === undefined || address === undefined || this.#isPast(address)) {
      this.#leafAt = -1;
      return undefined;
    }
    if (this.#reverse) this.#stepBack();
    else if (++this.#at === leaf.length) {
      this.#leafAt++;
      this.#at = 0;
    }
    return { key: this.#rows.key(address), value: this.#rows.value(address) };
  }

  #isPast(address: RowAddress): boolean {
    if (this.#stop === undefined) return false;
    const order = this.#rows.compare(address, this.#stop);
    if (order === 0) return !this.#stopInclusive;
    return this.#reverse ? order < 0 : order > 0;
  }

  #isAt(address: RowAddress | undefined, bound: Uint8Array): boolean {
    return address !== undefined && this.#rows.compare(address, bound) === 0;
  }

  #seekFirst(bound: Uint8Array | undefined, inclusive: boolean): void {
    if (bound === undefined) return;
    this.#leafAt = leafIndex(this.#rows, this.#leaves, bound);
    const leaf = this.#leaves[this.#leafAt];
    if (leaf === undefined) return;
    this.#at = lowerBound(this.#rows, leaf, bound);
    if (!inclusive && this.#isAt(leaf[this.#at], bound)) this.#at++;
    if (this.#at >= leaf.length) {
      this.#leafAt++;
      this.#at = 0;
    }
  }

  #seekLast(bound: Uint8Array | undefined, inclusive: boolean): void {
    this.#leafAt = this.#leaves.length - 1;
    const last = this.#leaves[this.#leafAt];
    if (last === undefined) return;
    this.#at = last.length - 1;
    if (bound === undefined) return;
    this.#leafAt = leafIndex(this.#rows, this.#leaves, bound);
    const leaf = this.#leaves[this.#leafAt] as readonly RowAddress[];
    this.#at = lowerBound(this.#rows, leaf, bound);
    if (!(inclusive && this.#isAt(leaf[this.#at], bound))) this.#stepBack();
  }

  #stepBack(): void {
    if (--this.#at >= 0) return;
    this.#leafAt--;
    const leaf = this.#leaves[this.#leafAt];
    if (leaf !== undefined) this.#at = leaf.length - 1;
  }
}
