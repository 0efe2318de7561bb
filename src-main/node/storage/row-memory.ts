/** Marks a deleted key, which hides an older row in a lower layer. */
export const TOMBSTONE = null;
export type OverlayValue = Buffer | typeof TOMBSTONE;

/**
 * A row's address: its block and its word offset. It is a small integer, so that sorted lists of rows hold no objects.
 */
export type RowAddress = number;

const WORD_BYTES = 4;
/**
 * A row is the key length, the value length, a zero byte, the key and the value. The zero byte is the root prefix of an
 * LMDB key (`physical-keys.ts`), so a flush need not copy each key.
 */
const LENGTHS_BYTES = 2 * WORD_BYTES;
const HEADER_BYTES = LENGTHS_BYTES + 1;
/** The value length of a deleted key. */
const TOMBSTONE_LENGTH = -1;

const BLOCK_WORDS = 64 * 1024;
const MAX_BLOCK_BYTES = BLOCK_WORDS * WORD_BYTES;
const FIRST_BLOCK_BYTES = 1024;

/** Below this length a loop is faster than the native call. */
const LOOP_LIMIT_BYTES = 64;

interface Block {
  bytes: Buffer;
  words: Int32Array;
  /** The used size, set when the next block is started. */
  end: number;
}

/**
 * Stores rows consecutively in a few large blocks that are written once and never moved. As separate objects, rows that
 * wait for a flush were copied by every garbage collection, which took a sixth of a busy node's time. Reads return
 * views of a block, which stay valid as long as they are referenced.
 */
export class RowMemory {
  readonly #blocks: Block[] = [];
  #current: Block = { bytes: Buffer.alloc(0), words: new Int32Array(0), end: 0 };
  /** The first free byte of the current block, word-aligned. */
  #end = 0;
  #usedBytes = 0;

  /** The size of all rows ever added, including their headers. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Copies the key and the value. */
  add(key: Uint8Array, value: Uint8Array | typeof TOMBSTONE): RowAddress {
    const valueBytes = value === TOMBSTONE ? 0 : value.length;
    const bytes = HEADER_BYTES + key.length + valueBytes;
    if (this.#end + bytes > this.#current.bytes.length) this.#grow(bytes);
    const { bytes: target, words } = this.#current;
    const start = this.#end;
    const word = start / WORD_BYTES;
    words[word] = key.length;
    words[word + 1] = value === TOMBSTONE ? TOMBSTONE_LENGTH : valueBytes;
    target[start + LENGTHS_BYTES] = 0;
    target.set(key, start + HEADER_BYTES);
    if (value !== TOMBSTONE) target.set(value, start + HEADER_BYTES + key.length);
    this.#end = start + Math.ceil(bytes / WORD_BYTES) * WORD_BYTES;
    this.#usedBytes += this.#end - start;
    return (this.#blocks.length - 1) * BLOCK_WORDS + word;
  }

  key(address: RowAddress): Buffer {
    const { bytes, words } = this.#blockOf(address);
    const word = address % BLOCK_WORDS;
    const start = word * WORD_BYTES + HEADER_BYTES;
    return bytes.subarray(start, start + (words[word] as number));
  }

  value(address: RowAddress): OverlayValue {
    const { bytes, words } = this.#blockOf(address);
    const word = address % BLOCK_WORDS;
    const length = words[word + 1] as number;
    if (length === TOMBSTONE_LENGTH) return TOMBSTONE;
    const start = word * WORD_BYTES + HEADER_BYTES + (words[word] as number);
    return bytes.subarray(start, start + length);
  }

  /** Returns all rows in insertion order, as `FlushThread` reads them. */
  pieces(): Buffer[] {
    return this.#blocks.map(({ bytes, end }, i) =>
      bytes.subarray(0, i === this.#blocks.length - 1 ? this.#end : end),
    );
  }

  /** Returns the combined size of a row's key and value. */
  dataBytes(address: RowAddress): number {
    const { words } = this.#blockOf(address);
    const word = address % BLOCK_WORDS;
    return (words[word] as number) + Math.max(0, words[word + 1] as number);
  }

  /** Compares a row's key with another key, in the order of `compareKeys`. */
  compare(address: RowAddress, key: Uint8Array): number {
    const { bytes, words } = this.#blockOf(address);
    const word = address % BLOCK_WORDS;
    const length = words[word] as number;
    const start = word * WORD_BYTES + HEADER_BYTES;
    const shorter = Math.min(length, key.length);
    if (shorter > LOOP_LIMIT_BYTES) return bytes.compare(key, 0, key.length, start, start + length);
    for (let i = 0; i < shorter; i++) {
      const difference = (bytes[start + i] as number) - (key[i] as number);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  #blockOf(address: RowAddress): Block {
    return this.#blocks[Math.floor(address / BLOCK_WORDS)] as Block;
  }

  /** Adds a block. Blocks start small because most tables are nearly empty. An oversized row gets its own block. */
  #grow(bytes: number): void {
    const twice = Math.max(FIRST_BLOCK_BYTES, 2 * this.#current.bytes.length);
    const wanted = Math.max(Math.min(twice, MAX_BLOCK_BYTES), bytes);
    const room = Math.ceil(wanted / WORD_BYTES) * WORD_BYTES;
    const block = Buffer.allocUnsafeSlow(room);
    const words = new Int32Array(block.buffer, 0, room / WORD_BYTES);
    this.#current.end = this.#end;
    this.#current = { bytes: block, words, end: 0 };
    this.#blocks.push(this.#current);
    this.#end = 0;
  }
}
