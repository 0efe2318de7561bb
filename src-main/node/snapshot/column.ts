const BLOCK_BITS = 16;
const BLOCK_MASK = (1 << BLOCK_BITS) - 1;

/** A growing array of numbers. It grows by blocks, because doubling would briefly need three times the memory. */
export class Column {
  readonly #blocks: (Uint32Array | Float64Array)[] = [];
  readonly #type: Uint32ArrayConstructor | Float64ArrayConstructor;

  constructor(type: Uint32ArrayConstructor | Float64ArrayConstructor) {
    this.#type = type;
  }

  get(index: number): number {
    return (this.#blocks[index >>> BLOCK_BITS] as Float64Array)[index & BLOCK_MASK] as number;
  }

  /** `index` is at most one more than the highest so far. */
  set(index: number, value: number): void {
    const block = index >>> BLOCK_BITS;
    if (block === this.#blocks.length) this.#blocks.push(new this.#type(BLOCK_MASK + 1));
    (this.#blocks[block] as Float64Array)[index & BLOCK_MASK] = value;
  }

  /** Returns a column whose item i is this one's item `order[i]`. */
  reordered(order: Uint32Array): Column {
    const column = new Column(this.#type);
    for (let i = 0; i < order.length; i++) column.set(i, this.get(order[i] as number));
    return column;
  }
}

/** Returns 0, 1, 2 and so on. */
export function indexes(count: number): Uint32Array {
  const all = new Uint32Array(count);
  for (let i = 0; i < count; i++) all[i] = i;
  return all;
}
