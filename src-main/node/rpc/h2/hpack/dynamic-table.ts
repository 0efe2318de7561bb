import { fieldBytes, type HeaderField, STATIC_TABLE } from './static-table.ts';

/** The array is compacted when this many evicted entries precede the live ones. */
const COMPACT_AFTER = 128;

/**
 * The HPACK dynamic table (RFC 7541, 2.3.2). The newest entry has the lowest index, and the oldest are evicted first.
 */
export class DynamicTable {
  /** Oldest first; those before `#first` are evicted. */
  #entries: HeaderField[] = [];
  #first = 0;
  #bytes = 0;
  #maxBytes: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get length(): number {
    return this.#entries.length - this.#first;
  }

  /** Sum of the entries' sizes; at most `maxBytes`. */
  get bytes(): number {
    return this.#bytes;
  }

  get maxBytes(): number {
    return this.#maxBytes;
  }

  resize(maxBytes: number): void {
    this.#maxBytes = maxBytes;
    this.#evictTo(maxBytes);
  }

  /** An entry larger than the table just empties it (RFC 7541, 4.4). */
  insert(field: HeaderField): void {
    const bytes = fieldBytes(field);
    this.#evictTo(this.#maxBytes - bytes);
    if (bytes > this.#maxBytes) return;
    this.#entries.push(field);
    this.#bytes += bytes;
  }

  /** Returns the entry at a 1-based HPACK index across both tables, or undefined if there is none. */
  at(index: number): HeaderField | undefined {
    if (index <= STATIC_TABLE.length) return STATIC_TABLE[index - 1];
    const age = index - STATIC_TABLE.length - 1;
    return age < this.length ? this.#entries[this.#entries.length - 1 - age] : undefined;
  }

  /** Returns the HPACK index of the dynamic entry with this name and value, or 0 if there is none. */
  indexOf(field: HeaderField): number {
    for (let i = this.#entries.length - 1; i >= this.#first; i--) {
      const entry = this.#entries[i];
      if (entry?.name === field.name && entry.value === field.value) {
        return STATIC_TABLE.length + (this.#entries.length - i);
      }
    }
    return 0;
  }

  #evictTo(bytes: number): void {
    while (this.#bytes > bytes && this.length > 0) {
      const oldest = this.#entries[this.#first];
      if (oldest) this.#bytes -= fieldBytes(oldest);
      this.#first += 1;
    }
    if (this.#first < COMPACT_AFTER && this.length > 0) return;
    this.#entries.splice(0, this.#first);
    this.#first = 0;
  }
}
