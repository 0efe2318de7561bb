import { rangeContains } from '../../mvcc/key-range.ts';
import type { Counts } from '../../mvcc/kv-state.ts';
import type { MvccRange } from '../../mvcc/types.ts';
import type { LoadedRows } from './loaded-rows.ts';

/** Key counts from the database, adjusted for the keys that the batch has added and removed. */
export class LoadedCounts implements Counts {
  /** The total is not tracked; each range is counted on demand. */
  readonly total = 0;
  readonly #rows: LoadedRows;
  readonly #changes: { key: Buffer; change: 1 | -1 }[] = [];

  constructor(rows: LoadedRows) {
    this.#rows = rows;
  }

  reset(): void {
    this.#changes.length = 0;
  }

  added(key: Buffer): void {
    this.#changes.push({ key, change: 1 });
  }

  removed(key: Buffer): void {
    this.#changes.push({ key, change: -1 });
  }

  count(range: MvccRange): number {
    let count = this.#rows.countOf(range);
    for (const { key, change } of this.#changes) if (rangeContains(range, key)) count += change;
    return count;
  }
}
