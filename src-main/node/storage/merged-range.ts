import { assert } from '#base/assert.ts';
import { compareBytes } from '#base/bytes.ts';
import type { OverlayCursor } from './overlay-cursor.ts';
import { TOMBSTONE } from './row-memory.ts';
import type { StoredRow, TableCursor } from './table-cursor.ts';

/** Counts the changes to the store, to detect an iterator that is used after a write. */
export interface Epoch {
  value: number;
}

interface Source {
  head: { key: Buffer; value: Buffer | typeof TOMBSTONE } | undefined;
  next(): Source['head'];
}

/**
 * Merges several overlays and LMDB into one ordered view. The sources are given newest first, and the first one that
 * has a key wins.
 */
export class MergedRange implements IterableIterator<StoredRow> {
  readonly #stored: TableCursor;
  /** Empty if all rows are on disk, as on an idle node. */
  readonly #sources: Source[];
  readonly #direction: 1 | -1;
  readonly #epoch: Epoch;
  readonly #startedAt: number;
  readonly #onSkip: () => void;

  constructor(
    overlays: OverlayCursor[],
    stored: TableCursor,
    reverse: boolean,
    epoch: Epoch,
    onSkip: () => void,
  ) {
    this.#onSkip = onSkip;
    this.#stored = stored;
    this.#direction = reverse ? -1 : 1;
    this.#epoch = epoch;
    this.#startedAt = epoch.value;
    const cursors = overlays.length === 0 ? [] : [...overlays, stored];
    this.#sources = cursors.map((cursor) => ({ head: cursor.next(), next: () => cursor.next() }));
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<StoredRow, undefined> {
    assert(this.#epoch.value === this.#startedAt, 'the store was written to during a range');
    if (this.#sources.length === 0) {
      const row = this.#stored.next();
      return row === undefined ? { done: true, value: undefined } : { done: false, value: row };
    }
    for (;;) {
      const head = this.#takeSmallest();
      if (head === undefined) return { done: true, value: undefined };
      const { value } = head;
      if (value !== TOMBSTONE) return { done: false, value: { key: head.key, value } };
      try {
        this.#onSkip();
      } catch (error) {
        // A loop does not close an iterator that throws.
        this.#stored.close();
        throw error;
      }
    }
  }

  return(): IteratorResult<StoredRow, undefined> {
    this.#stored.close();
    return { done: true, value: undefined };
  }

  #takeSmallest(): Source['head'] {
    let best: Source | undefined;
    for (const source of this.#sources) {
      if (source.head === undefined) continue;
      if (best?.head === undefined) {
        best = source;
        continue;
      }
      const order = compareBytes(source.head.key, best.head.key) * this.#direction;
      if (order < 0) best = source;
      // Skip the older row with the same key.
      else if (order === 0) source.head = source.next();
    }
    const head = best?.head;
    if (best !== undefined) best.head = best.next();
    return head;
  }
}
