import { nameOf } from '#base/bytes.ts';
import { OverlayCursor } from './overlay-cursor.ts';
import { type OverlayValue, type RowAddress, RowMemory, type TOMBSTONE } from './row-memory.ts';
import { leafIndex, lowerBound } from './row-order.ts';
import type { RangeBounds } from './types.ts';

/** The maximum entries of a leaf before it is split. Small enough that an insert moves little memory. */
const LEAF_LIMIT = 128;
/**
 * Up to this many entries, each write is inserted in order immediately, so that overwrites of a few keys do not pile
 * up.
 */
const SMALL_ENTRIES = 256;
/** Bounds the sorting that one read may have to do. An ordinary flush starts before a table has this many. */
export const MAX_UNSORTED = 20_000;
/** The memory that an entry needs beyond its bytes: its slot in a leaf. */
const ENTRY_OVERHEAD_BYTES = 8;

/**
 * The writes to one table that are not in LMDB yet. Sorted entries form a two-level B+ tree, since a few thousand
 * leaves fit in one array. Ascending inserts, such as revisions or the deletions of a range, need no search.
 *
 * Finding a key's position among thousands costs a dozen cache misses, and neither writers nor LMDB need the order.
 * Out-of-order writes are therefore kept unsorted until a range is read.
 */
export class Overlay {
  readonly #rows = new RowMemory();
  /** Ordered by each leaf's first key. No leaf is empty. */
  readonly #leaves: RowAddress[][] = [];
  /** Writes newer than the leaves, oldest first. A key may occur several times. */
  #unsorted: RowAddress[] = [];
  /** The newest write of each key among the first `#namedCount` unsorted ones. Built lazily on lookups. */
  readonly #named = new Map<string, RowAddress>();
  #namedCount = 0;
  /** The position after the latest entry that was not appended. It is only a guess for the next one. */
  #nextLeafAt = 0;
  #nextAt = 0;
  #size = 0;
  #dataBytes = 0;
  #longestKeyBytes = 0;

  /** The number of entries, including tombstones. Overwritten keys count repeatedly while they are unsorted. */
  get size(): number {
    return this.#size;
  }

  /** Bytes of keys and values. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  /** Estimated memory, in bytes. */
  get memoryBytes(): number {
    return this.#rows.usedBytes + this.#size * ENTRY_OVERHEAD_BYTES;
  }

  /** The length of the longest key ever written. */
  get longestKeyBytes(): number {
    return this.#longestKeyBytes;
  }

  get(key: Uint8Array): OverlayValue | undefined {
    if (this.#size === 0) return undefined;
    const unsorted = this.#unsorted;
    if (unsorted.length > 0) {
      for (; this.#namedCount < unsorted.length; this.#namedCount++) {
        const address = unsorted[this.#namedCount] as RowAddress;
        this.#named.set(nameOf(this.#rows.key(address)), address);
      }
      const address = this.#named.get(nameOf(key));
      if (address !== undefined) return this.#rows.value(address);
    }
    // Most lookups of revisions are for rows that are older than all of these.
    const first = this.#leaves[0]?.[0];
    if (first === undefined || this.#rows.compare(first, key) > 0) return undefined;
    const leaf = this.#leaves[leafIndex(this.#rows, this.#leaves, key)] as RowAddress[];
    const found = leaf[lowerBound(this.#rows, leaf, key)];
    if (found === undefined || this.#rows.compare(found, key) !== 0) return undefined;
    return this.#rows.value(found);
  }

  /** Copies the key and the value. */
  set(key: Uint8Array, value: Uint8Array | typeof TOMBSTONE): void {
    if (key.length > this.#longestKeyBytes) this.#longestKeyBytes = key.length;
    const address = this.#rows.add(key, value);
    if (this.#unsorted.length === 0) {
      if (this.#insertAscending(key, address)) return;
      if (this.#size < SMALL_ENTRIES) {
        this.#searchAndInsert(key, address);
        return;
      }
    }
    this.#unsorted.push(address);
    this.#added(address);
    if (this.#unsorted.length >= MAX_UNSORTED) this.#sort();
  }

  /** Returns a cursor over the entries in order, including tombstones. */
  scan(bounds: RangeBounds): OverlayCursor {
    this.#sort();
    return new OverlayCursor(this.#rows, this.#leaves, bounds);
  }

  /** Visits every entry. The only guaranteed order is that the newest write of a key comes last. */
  forEach(visit: (key: Buffer, value: OverlayValue) => void): void {
    const visitAll = (addresses: readonly RowAddress[]) => {
      for (const address of addresses) visit(this.#rows.key(address), this.#rows.value(address));
    };
    for (const leaf of this.#leaves) visitAll(leaf);
    visitAll(this.#unsorted);
  }

  /** The memory of all entries, oldest first; see `RowMemory.pieces`. */
  pieces(): Buffer[] {
    return this.#rows.pieces();
  }

  #sort(): void {
    const unsorted = this.#unsorted;
    if (unsorted.length === 0) return;
    this.#unsorted = [];
    this.#named.clear();
    this.#namedCount = 0;
    for (const address of unsorted) {
      this.#size--;
      this.#dataBytes -= this.#rows.dataBytes(address);
      const key = this.#rows.key(address);
      if (!this.#insertAscending(key, address)) this.#searchAndInsert(key, address);
    }
  }

  #isAfterAll(key: Uint8Array): boolean {
    const last = this.#leaves.at(-1)?.at(-1);
    return last === undefined || this.#rows.compare(last, key) < 0;
  }

  /** Inserts a key that follows all entries, or directly follows the previous insert. Returns false for any other. */
  #insertAscending(key: Uint8Array, address: RowAddress): boolean {
    if (this.#isAfterAll(key)) {
      // Ascending inserts fill each leaf completely.
      const last = this.#leaves.at(-1);
      if (last === undefined || last.length >= LEAF_LIMIT) this.#leaves.push([address]);
      else last.push(address);
      this.#added(address);
      return true;
    }
    const leaf = this.#leaves[this.#nextLeafAt] as RowAddress[];
    const before = leaf[this.#nextAt - 1];
    const after = leaf[this.#nextAt] ?? this.#leaves[this.#nextLeafAt + 1]?.[0];
    if (before === undefined || this.#rows.compare(before, key) >= 0) return false;
    if (after === undefined || this.#rows.compare(after, key) <= 0) return false;
    this.#insertAt(this.#nextLeafAt, this.#nextAt, address);
    return true;
  }

  #searchAndInsert(key: Uint8Array, address: RowAddress): void {
    const leafAt = leafIndex(this.#rows, this.#leaves, key);
    const leaf = this.#leaves[leafAt] as RowAddress[];
    const at = lowerBound(this.#rows, leaf, key);
    const found = leaf[at];
    if (found !== undefined && this.#rows.compare(found, key) === 0) {
      this.#dataBytes += this.#rows.dataBytes(address) - this.#rows.dataBytes(found);
      leaf[at] = address;
      return;
    }
    this.#insertAt(leafAt, at, address);
  }

  #insertAt(leafAt: number, at: number, address: RowAddress): void {
    const leaf = this.#leaves[leafAt] as RowAddress[];
    leaf.splice(at, 0, address);
    this.#added(address);
    if (leaf.length > LEAF_LIMIT) this.#leaves.splice(leafAt + 1, 0, leaf.splice(leaf.length >> 1));
    const hasMoved = at >= leaf.length;
    this.#nextLeafAt = hasMoved ? leafAt + 1 : leafAt;
    this.#nextAt = (hasMoved ? at - leaf.length : at) + 1;
  }

  #added(address: RowAddress): void {
    this.#size++;
    this.#dataBytes += this.#rows.dataBytes(address);
  }
}
