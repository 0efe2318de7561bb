import type { KeyOrder, SearchHit } from '#contract/keys/search.ts';

/** Keeps the first `limit` hits in an order, in bounded memory. Equal hits stay in the order of their arrival. */
export class KeyRanking {
  readonly #order: KeyOrder;
  readonly #limit: number;
  #hits: SearchHit[] = [];
  /** The rank of the last hit that was kept. A later hit must beat it. */
  #cutoff = Number.POSITIVE_INFINITY;

  constructor(order: KeyOrder, limit: number) {
    this.#order = order;
    this.#limit = limit;
  }

  /** Returns whether a key may still be among the first. */
  admits(modRevision: number, valueBytes: number): boolean {
    return this.#rank({ modRevision, valueBytes }) < this.#cutoff;
  }

  add(hits: readonly SearchHit[]): void {
    // A key is a view of its response, which a kept hit must not hold in memory.
    for (const hit of hits) {
      this.#hits.push({ ...hit, row: { ...hit.row, key: new Uint8Array(hit.row.key) } });
    }
    if (this.#hits.length >= 2 * this.#limit) this.#trim();
  }

  sorted(): SearchHit[] {
    this.#trim();
    return [...this.#hits];
  }

  #trim(): void {
    this.#hits.sort((a, b) => this.#rank(a.row) - this.#rank(b.row));
    this.#hits = this.#hits.slice(0, this.#limit);
    const last = this.#hits[this.#limit - 1];
    if (last !== undefined) this.#cutoff = this.#rank(last.row);
  }

  #rank(row: { modRevision: number; valueBytes: number | null }): number {
    const value = this.#order.by === 'size' ? (row.valueBytes ?? 0) : row.modRevision;
    return this.#order.isDescending ? -value : value;
  }
}
