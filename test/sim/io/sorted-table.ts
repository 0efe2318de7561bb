import { compareBytes } from '#base/bytes.ts';
import type { RangeBounds } from '#node/storage/types.ts';

/** The sorted rows of one table, as two arrays. For small tables this is the simplest and fastest structure. */
export class SortedTable {
  keys: Buffer[];
  values: Buffer[];

  constructor(keys: Buffer[] = [], values: Buffer[] = []) {
    this.keys = keys;
    this.values = values;
  }

  copy(): SortedTable {
    return new SortedTable(this.keys.slice(), this.values.slice());
  }

  get(key: Uint8Array): Buffer | undefined {
    const at = this.#lowerBound(key);
    return this.#isAt(at, key) ? this.values[at] : undefined;
  }

  /** Returns the number of bytes by which the table grew. */
  set(key: Buffer, value: Buffer): number {
    const at = this.#lowerBound(key);
    if (this.#isAt(at, key)) {
      const before = (this.values[at] as Buffer).length;
      this.values[at] = value;
      return value.length - before;
    }
    if (at === this.keys.length) {
      this.keys.push(key);
      this.values.push(value);
    } else {
      this.keys.splice(at, 0, key);
      this.values.splice(at, 0, value);
    }
    return key.length + value.length;
  }

  delete(key: Uint8Array): number {
    const at = this.#lowerBound(key);
    if (!this.#isAt(at, key)) return 0;
    const bytes = key.length + (this.values[at] as Buffer).length;
    this.keys.splice(at, 1);
    this.values.splice(at, 1);
    return -bytes;
  }

  /** Returns the half-open range of positions within the bounds. */
  span({ gt, gte, lt, lte }: RangeBounds): { first: number; end: number } {
    const from = gt ?? gte;
    const to = lte ?? lt;
    let first = from === undefined ? 0 : this.#lowerBound(from);
    if (gt !== undefined && this.#isAt(first, gt)) first++;
    let end = to === undefined ? this.keys.length : this.#lowerBound(to);
    if (lte !== undefined && this.#isAt(end, lte)) end++;
    return { first, end };
  }

  #lowerBound(key: Uint8Array): number {
    const { keys } = this;
    let high = keys.length;
    // Revisions only append.
    const last = keys[high - 1];
    if (last !== undefined && compareBytes(last, key) < 0) return high;
    let low = 0;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compareBytes(keys[middle] as Buffer, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isAt(at: number, key: Uint8Array): boolean {
    const found = this.keys[at];
    return found !== undefined && compareBytes(found, key) === 0;
  }
}
