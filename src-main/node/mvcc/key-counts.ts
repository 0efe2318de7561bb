import { compareBytes } from '#base/bytes.ts';
import type { StateStore } from '../storage/types.ts';
import { isEmptyRange, isOpenEnd, isWholeSpace, userKeyBounds } from './key-range.ts';
import { isStoreClosed, type Schedule } from './schedule.ts';
import type { MvccRange } from './types.ts';
import type { WorkMeter } from './work-meter.ts';

/** Keys per block when the index is built, and the size at which a block is split. */
const BLOCK_KEYS = 256;
const BLOCK_LIMIT = 2 * BLOCK_KEYS;
/** Below this many keys no index is built, because a scan takes at most a few milliseconds. */
const INDEX_FROM_KEYS = 10_000;
/**
 * Keys read per event-loop tick while the index is built, which takes well under a millisecond. Startup and requests
 * span several ticks, and wait for one slice in each.
 */
const BUILD_KEYS_PER_SLICE = 200;

interface Block {
  /** The lower bound of the block; empty for the first block. */
  start: Buffer;
  count: number;
}

/**
 * Counts the keys in a range exactly, without scanning all of them, by keeping a count per block of a few hundred
 * adjacent keys. The index is in memory only, and is built in slices after startup or once the state is large enough.
 * Until then, counts scan. A million keys make about 4,000 blocks.
 */
export class KeyCounts {
  readonly #store: StateStore;
  readonly #meter: WorkMeter;
  readonly #schedule: Schedule;
  readonly #later: Schedule;
  #blocks: Block[] = [];
  #state: 'none' | 'building' | 'ready' = 'none';
  /** The result of the latest search. A large deletion needs the same block hundreds of times in a row. */
  #lastIndex = 0;
  #keyCount = 0;
  /** While building: the last key that the blocks include. */
  #builtTo: Buffer | undefined;
  /** Incremented by `reset`, which invalidates slices that are still scheduled. */
  #generation = 0;

  /** After a `reset`, the build is scheduled through `later`, so that it does not slow down startup. */
  constructor(store: StateStore, meter: WorkMeter, schedule: Schedule, later = schedule) {
    this.#store = store;
    this.#meter = meter;
    this.#schedule = schedule;
    this.#later = later;
  }

  /** The total number of current keys. */
  get total(): number {
    return this.#keyCount;
  }

  /** Discards the index after the store was opened or replaced. */
  reset(keyCount: number): void {
    this.#generation++;
    this.#blocks = [];
    this.#state = 'none';
    this.#builtTo = undefined;
    this.#keyCount = keyCount;
    this.#buildIfLarge(this.#later);
  }

  /** Records a new key, which must already be in the store. */
  added(key: Buffer): void {
    this.#keyCount++;
    this.#buildIfLarge(this.#schedule);
    const block = this.#covered(key);
    if (block === undefined) return;
    block.count++;
    if (block.count > BLOCK_LIMIT) this.#split(block);
  }

  removed(key: Buffer): void {
    this.#keyCount--;
    const block = this.#covered(key);
    if (block === undefined) return;
    block.count--;
    // An empty block is merged into its predecessor, so that there are never more blocks than keys.
    const index = block.count === 0 ? this.#indexOf(key) : 0;
    if (index > 0) this.#blocks.splice(index, 1);
  }

  /** Returns the number of current keys in the range. */
  count(range: MvccRange): number {
    if (isEmptyRange(range)) return 0;
    if (isWholeSpace(range)) return this.#keyCount;
    const { key, end } = range;
    if (this.#state !== 'ready' || end === undefined) return this.#walk(range);
    const first = this.#indexOf(key);
    const last = isOpenEnd(end) ? this.#blocks.length - 1 : this.#indexOf(end);
    if (first === last) return this.#walk(range);
    let total = this.#walk({ key, end: this.#start(first + 1) });
    for (let i = first + 1; i < last; i++) total += (this.#blocks[i] as Block).count;
    if (isOpenEnd(end)) return total + (this.#blocks[last] as Block).count;
    return total + this.#walk({ key: this.#start(last), end });
  }

  #start(index: number): Buffer {
    return (this.#blocks[index] as Block).start;
  }

  #walk(range: MvccRange): number {
    if (isEmptyRange(range)) return 0;
    let count = 0;
    for (const _ of this.#store.keys('current', userKeyBounds(range))) {
      this.#meter.spend(0);
      count++;
    }
    return count;
  }

  /** Returns the key's block, or undefined if that part of the index is not built yet. */
  #covered(key: Buffer): Block | undefined {
    if (this.#state === 'none') return undefined;
    if (this.#state === 'building') {
      if (this.#builtTo === undefined || compareBytes(key, this.#builtTo) > 0) return undefined;
    }
    return this.#blocks[this.#indexOf(key)];
  }

  /** Returns the index of the last block that starts at or before the key. */
  #indexOf(key: Uint8Array): number {
    if (this.#isInBlock(key, this.#lastIndex)) return this.#lastIndex;
    let low = 0;
    let high = this.#blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (compareBytes(this.#start(middle), key) <= 0) low = middle;
      else high = middle - 1;
    }
    this.#lastIndex = low;
    return low;
  }

  #isInBlock(key: Uint8Array, index: number): boolean {
    const { length } = this.#blocks;
    if (index >= length || compareBytes(this.#start(index), key) > 0) return false;
    return index === length - 1 || compareBytes(key, this.#start(index + 1)) < 0;
  }

  #split(block: Block): void {
    const index = this.#indexOf(block.start);
    const half = block.count >> 1;
    let seen = 0;
    let start: Buffer | undefined;
    for (const key of this.#store.keys('current', { gte: block.start })) {
      if (seen++ < half) continue;
      start = Buffer.from(key);
      break;
    }
    if (start === undefined) return;
    this.#blocks.splice(index + 1, 0, { start, count: block.count - half });
    block.count = half;
  }

  #buildIfLarge(begin: Schedule): void {
    if (this.#state !== 'none' || this.#keyCount < INDEX_FROM_KEYS) return;
    this.#state = 'building';
    this.#blocks = [{ start: Buffer.alloc(0), count: 0 }];
    this.#builtTo = undefined;
    const generation = this.#generation;
    begin(() => this.#buildStep(generation));
  }

  #buildStep(generation: number): void {
    try {
      if (this.#buildSlice(generation)) this.#schedule(() => this.#buildStep(generation));
    } catch (error) {
      // The node is stopping.
      if (!isStoreClosed(error)) throw error;
    }
  }

  /** Returns true if more keys remain. */
  #buildSlice(generation: number): boolean {
    if (generation !== this.#generation) return false;
    const bounds = this.#builtTo === undefined ? {} : { gt: this.#builtTo };
    let last: Buffer | undefined;
    let block = this.#blocks[this.#blocks.length - 1] as Block;
    let left = BUILD_KEYS_PER_SLICE;
    for (const key of this.#store.keys('current', bounds)) {
      if (left-- === 0) break;
      if (block.count >= BLOCK_KEYS) {
        block = { start: Buffer.from(key), count: 0 };
        this.#blocks.push(block);
      }
      block.count++;
      last = key;
    }
    if (left >= 0) {
      this.#state = 'ready';
      this.#builtTo = undefined;
      return false;
    }
    this.#builtTo = last === undefined ? this.#builtTo : Buffer.from(last);
    return true;
  }
}
