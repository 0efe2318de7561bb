import { randomInt } from 'node:crypto';
import { Column, indexes } from './column.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;
/** The number of key bytes that one sorting pass compares. With their count they fit a double exactly. */
const DIGIT_BYTES = 6;
const INSERTION_SORT_ITEMS = 12;

/** Stores each distinct key once, without an object per key. Ids count from 0 in the order of first appearance. */
export class KeyTable {
  count = 0;
  readonly #chunks: Buffer[] = [];
  #used = 0;
  readonly #chunk = new Column(Uint32Array);
  readonly #start = new Column(Uint32Array);
  readonly #length = new Column(Uint32Array);
  /** An open-addressing hash table of pairs: a hash, and the id plus 1. */
  #slots = new Int32Array(2 * 1024);
  /** Random, so that a file cannot be built to collide. */
  readonly #seed = randomInt(2 ** 31);

  /** Returns the id of the key from `start` to `end`, and adds the key if it is new. */
  intern(source: Buffer, start: number, end: number): number {
    const length = end - start;
    const target = this.#reserve(length);
    const offset = this.#used - start;
    let hash = this.#seed;
    // Copies while hashing, because most keys are new. The copy is kept only in that case.
    for (let at = start; at < end; at++) {
      const byte = source[at] as number;
      target[offset + at] = byte;
      hash = Math.imul(hash ^ byte, 0x01000193);
    }
    hash ^= hash >>> 15;
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = (hash << 1) & mask;
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const id = (slots[slot + 1] as number) - 1;
      if (slots[slot] === hash && this.#equals(id, source, start, length)) return id;
    }
    const id = this.count++;
    this.#chunk.set(id, this.#chunks.length - 1);
    this.#start.set(id, this.#used);
    this.#length.set(id, length);
    this.#used += length;
    slots[slot] = hash;
    slots[slot + 1] = id + 1;
    if (this.count * 3 > slots.length) this.#growSlots();
    return id;
  }

  /** Returns a view, not a copy. */
  key(id: number): Buffer {
    const start = this.#start.get(id);
    return this.#chunkOf(id).subarray(start, start + this.#length.get(id));
  }

  lengthOf(id: number): number {
    return this.#length.get(id);
  }

  /** Copies a key to an offset of `target`, and returns its length. For short keys, a loop is faster than a view. */
  copy(id: number, target: Buffer, at: number): number {
    const bytes = this.#chunkOf(id);
    const start = this.#start.get(id);
    const length = this.#length.get(id);
    for (let i = 0; i < length; i++) target[at + i] = bytes[start + i] as number;
    return length;
  }

  /**
   * Returns the ids in the byte order of their keys. No key can be added afterwards. It sorts by a few bytes at a time,
   * because keys share long prefixes that a comparison sort would read twenty times.
   */
  sort(): Uint32Array {
    this.#slots = new Int32Array(0);
    const ids = indexes(this.count);
    const digits = new Float64Array(this.count);
    const pending: [low: number, high: number, depth: number][] = [[0, this.count, 0]];
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      const [low, high, depth] = next;
      for (let i = low; i < high; i++) digits[i] = this.#digit(ids[i] as number, depth);
      sortByDigit(digits, ids, low, high);
      for (let from = low, to = low; from < high; from = to) {
        while (to < high && digits[to] === digits[from]) to++;
        if (to - from > 1) pending.push([from, to, depth + DIGIT_BYTES]);
      }
    }
    return ids;
  }

  /** The count of bytes comes last, so that a key sorts before the same key followed by zeros. */
  #digit(id: number, depth: number): number {
    const bytes = this.#chunkOf(id);
    const at = this.#start.get(id) + depth;
    const count = Math.min(DIGIT_BYTES, this.#length.get(id) - depth);
    let digit = 0;
    for (let i = 0; i < DIGIT_BYTES; i++) {
      digit = digit * 256 + (i < count ? (bytes[at + i] as number) : 0);
    }
    return digit * 8 + count;
  }

  #chunkOf(id: number): Buffer {
    return this.#chunks[this.#chunk.get(id)] as Buffer;
  }

  #equals(id: number, source: Buffer, start: number, length: number): boolean {
    if (this.#length.get(id) !== length) return false;
    const bytes = this.#chunkOf(id);
    const at = this.#start.get(id);
    for (let i = 0; i < length; i++) if (bytes[at + i] !== source[start + i]) return false;
    return true;
  }

  #reserve(length: number): Buffer {
    const last = this.#chunks[this.#chunks.length - 1];
    if (last !== undefined && this.#used + length <= last.length) return last;
    const chunk = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, length));
    this.#chunks.push(chunk);
    this.#used = 0;
    return chunk;
  }

  #growSlots(): void {
    const old = this.#slots;
    const slots = new Int32Array(old.length * 2);
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = ((old[from] as number) << 1) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from] as number;
      slots[slot + 1] = old[from + 1] as number;
    }
    this.#slots = slots;
  }
}

/** Sorts [from, high) of both arrays by `digits`: a three-way quicksort with random pivots. */
function sortByDigit(digits: Float64Array, ids: Uint32Array, from: number, high: number): void {
  let low = from;
  while (high - low > INSERTION_SORT_ITEMS) {
    const pivot = digits[low + Math.floor(Math.random() * (high - low))] as number;
    let less = low;
    let greater = high;
    for (let i = low; i < greater;) {
      const digit = digits[i] as number;
      if (digit < pivot) swap(digits, ids, i++, less++);
      else if (digit > pivot) swap(digits, ids, i, --greater);
      else i++;
    }
    sortByDigit(digits, ids, low, less);
    low = greater;
  }
  for (let i = low + 1; i < high; i++) {
    for (let j = i; j > low && (digits[j - 1] as number) > (digits[j] as number); j--) {
      swap(digits, ids, j, j - 1);
    }
  }
}

function swap(digits: Float64Array, ids: Uint32Array, i: number, j: number): void {
  const digit = digits[i] as number;
  digits[i] = digits[j] as number;
  digits[j] = digit;
  const id = ids[i] as number;
  ids[i] = ids[j] as number;
  ids[j] = id;
}
