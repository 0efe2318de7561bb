import { firstIndex } from '#base/first-index.ts';
import type { PairEncoder } from './types.ts';

/**
 * A write discards one block, and the next list reads that much again. The allocator maps blocks of this size separately
 * (supervisor/node-runtime.ts), so their memory returns to the system.
 */
const BLOCK_BYTES = 128 * 1024;
const CACHE_BYTES = 16 * 1024 * 1024;
/** The estimated memory of a block's objects, and of a key's offset. */
const BLOCK_OVERHEAD_BYTES = 2_048;
const KEY_OVERHEAD_BYTES = 8;
/**
 * A full cache is emptied once it has turned away this many times its size. Evicting the oldest block instead would
 * let one long scan, or a repeated list that is larger than the cache, replace every block before its next use.
 */
const MISSES_PER_RESET = 8;

/** Keys are latin1 strings here, which compare like their bytes. This one sorts after all of them. */
export const NO_END = '\u0100';

/** The encoded pairs of all current keys from `start` up to `end`, which is exclusive. */
interface Block {
  start: string;
  end: string;
  /** The offset in `bytes` of each key's pair, followed by the length of `bytes`. */
  offsets: number[];
  bytes: Buffer;
  memoryBytes: number;
}

/** Passes the current keys from `start` up to `end` to `next` and then to the encoder, until `next` returns false. */
export type ReadPairs = (start: string, end: string, next: (key: Buffer) => boolean) => void;

export interface CachedList {
  /** Views of immutable blocks, which can be sent without a copy. */
  parts: Buffer[];
  pairs: number;
  /** False if the limit was reached before the end of the range. */
  isComplete: boolean;
  /** Where the list stopped because of `shouldPause`. */
  pausedAt?: string;
}

/**
 * Keeps recently listed keys in their wire format, in blocks of adjacent keys. Reading a key from LMDB takes two calls
 * into the binding, which makes up most of a list's cost. Every change to a key must be reported to `changed`.
 */
export class ListCache {
  readonly #blockBytes: number;
  readonly #cacheBytes: number;
  /** Disjoint, in key order. */
  #blocks: Block[] = [];
  #memoryBytes = 0;
  #rejectedBytes = 0;

  constructor(blockBytes = BLOCK_BYTES, cacheBytes = CACHE_BYTES) {
    this.#blockBytes = blockBytes;
    this.#cacheBytes = cacheBytes;
  }

  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  changed(key: Buffer): void {
    if (this.#blocks.length === 0) return;
    const name = key.toString('latin1');
    const index = this.#firstEndingAfter(name);
    const block = this.#blocks[index];
    if (block === undefined || block.start > name) return;
    this.#blocks.splice(index, 1);
    this.#memoryBytes -= block.memoryBytes;
  }

  clear(): void {
    this.#blocks = [];
    this.#memoryBytes = 0;
    this.#rejectedBytes = 0;
  }

  /** Returns the first `limit` pairs from `start` up to `end`. The gaps between the cached blocks are read. */
  list(
    start: string,
    end: string,
    limit: number,
    encoder: PairEncoder,
    read: ReadPairs,
    shouldPause: () => boolean = () => false,
  ): CachedList {
    const parts: Buffer[] = [];
    let pairs = 0;
    let at = start;
    while (at < end && pairs < limit) {
      const index = this.#firstEndingAfter(at);
      let block = this.#blocks[index];
      if (block === undefined || block.start > at) {
        if (shouldPause()) return { parts, pairs, isComplete: false, pausedAt: at };
        const gapEnd = block === undefined || block.start > end ? end : block.start;
        block = this.#read(at, gapEnd, limit - pairs, encoder, read);
        this.#admit(index, block);
      }
      const { offsets, bytes } = block;
      const from = positionOf(at, block, encoder);
      const to = Math.min(positionOf(end, block, encoder), from + limit - pairs);
      if (to > from) parts.push(bytes.subarray(offsets[from], offsets[to]));
      pairs += to - from;
      at = to < offsets.length - 1 ? encoder.keyAt(bytes, offsets[to] as number) : block.end;
    }
    return { parts, pairs, isComplete: at >= end };
  }

  /** Returns where the first gap at or after `start` begins. */
  cachedUpTo(start: string): string {
    let at = start;
    for (const block of this.#blocks.slice(this.#firstEndingAfter(start))) {
      if (block.start > at) break;
      at = block.end;
    }
    return at;
  }

  #firstEndingAfter(key: string): number {
    const blocks = this.#blocks;
    return firstIndex(0, blocks.length, (i) => (blocks[i] as Block).end > key);
  }

  #read(
    start: string,
    gapEnd: string,
    limit: number,
    encoder: PairEncoder,
    read: ReadPairs,
  ): Block {
    const offsets: number[] = [];
    let end = gapEnd;
    let memoryBytes = BLOCK_OVERHEAD_BYTES;
    encoder.discard();
    read(start, gapEnd, (key) => {
      if (offsets.length >= limit || encoder.length >= this.#blockBytes) {
        end = key.toString('latin1');
        return false;
      }
      offsets.push(encoder.length);
      memoryBytes += KEY_OVERHEAD_BYTES;
      return true;
    });
    const bytes = encoder.copy();
    offsets.push(bytes.length);
    // The bounds come from a request, and may be as long as one.
    memoryBytes += bytes.length + start.length + end.length;
    return { start, end, offsets, bytes, memoryBytes };
  }

  #admit(index: number, block: Block): void {
    if (this.#memoryBytes + block.memoryBytes <= this.#cacheBytes) {
      this.#blocks.splice(index, 0, block);
      this.#memoryBytes += block.memoryBytes;
      return;
    }
    this.#rejectedBytes += block.memoryBytes;
    if (this.#rejectedBytes > MISSES_PER_RESET * this.#cacheBytes) this.clear();
  }
}

/** Returns the number of keys before `key`. */
function positionOf(
  key: string,
  { start, end, offsets, bytes }: Block,
  encoder: PairEncoder,
): number {
  const pairs = offsets.length - 1;
  if (key <= start) return 0;
  if (key >= end) return pairs;
  return firstIndex(0, pairs, (i) => encoder.keyAt(bytes, offsets[i] as number) >= key);
}
