import { compareBytes, nameOf } from '#base/bytes.ts';
import type { MvccRange } from '../../mvcc/types.ts';

const MAX_COUNTS = 1_000;

/** The number of keys from `key` to the end of a range, at one revision. */
export interface Counted {
  key: Uint8Array;
  count: number;
}

/**
 * Caches key counts for paginated lists. etcd returns the number of remaining keys with each page, and counting them
 * all would take longer than reading the page. The next page has the same end and revision, so only the keys in between
 * are counted.
 */
export class RecentCounts {
  /** Keyed by range end and revision, oldest first. */
  readonly #counts = new Map<string, Counted>();

  note(revision: number, { key, end }: MvccRange, count: number): void {
    const name = nameOfEnd(revision, end);
    this.#counts.delete(name);
    this.#counts.set(name, { key: Buffer.from(key), count });
    if (this.#counts.size <= MAX_COUNTS) return;
    for (const oldest of this.#counts.keys()) {
      this.#counts.delete(oldest);
      break;
    }
  }

  /** Returns a cached count for the same end and revision that starts at or before this range. */
  before(revision: number, { key, end }: MvccRange): Counted | undefined {
    const known = this.#counts.get(nameOfEnd(revision, end));
    return known !== undefined && compareBytes(known.key, key) <= 0 ? known : undefined;
  }
}

function nameOfEnd(revision: number, end: Uint8Array | undefined): string {
  return `${revision} ${nameOf(end ?? new Uint8Array())}`;
}
