import { nameOf } from '#base/bytes.ts';
import { IntervalTree } from './interval-tree.ts';
import { isEmptyRange, isOpenEnd } from './key-range.ts';
import type { MvccRange } from './types.ts';

/** Finds the watchers of a key, using a hash map for single keys and an interval tree for ranges. */
export class WatcherIndex<T extends { readonly range: MvccRange }> {
  /** By the key's bytes as latin1. */
  readonly #keys = new Map<string, Set<T>>();
  readonly #ranges = new IntervalTree<T>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(watcher: T): void {
    this.#size++;
    const { key, end } = watcher.range;
    if (end === undefined) {
      const name = nameOf(key);
      this.#keys.getOrInsertComputed(name, () => new Set()).add(watcher);
    } else if (!isEmptyRange(watcher.range)) {
      this.#ranges.add(key, isOpenEnd(end) ? undefined : end, watcher);
    }
  }

  /** The watcher must be in the index. */
  delete(watcher: T): void {
    this.#size--;
    const { key, end } = watcher.range;
    if (end === undefined) {
      const name = nameOf(key);
      const same = this.#keys.get(name);
      same?.delete(watcher);
      if (same?.size === 0) this.#keys.delete(name);
    } else if (!isEmptyRange(watcher.range)) {
      this.#ranges.delete(key, isOpenEnd(end) ? undefined : end, watcher);
    }
  }

  /** `visit` must not modify the index. */
  at(key: Uint8Array, visit: (watcher: T) => void): void {
    if (this.#keys.size > 0) {
      const same = this.#keys.get(nameOf(key));
      if (same !== undefined) for (const watcher of same) visit(watcher);
    }
    if (this.#ranges.size > 0) this.#ranges.at(key, visit);
  }
}
