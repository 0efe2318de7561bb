/* Binary search in an overlay's leaves, which are sorted internally and among each other. */
import type { RowAddress, RowMemory } from './row-memory.ts';

/** Returns the last leaf whose first key is <= `key`, or the first leaf if there is none. */
export function leafIndex(
  rows: RowMemory,
  leaves: readonly (readonly RowAddress[])[],
  key: Uint8Array,
): number {
  let low = 0;
  let high = leaves.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    const first = leaves[middle]?.[0] as RowAddress;
    if (rows.compare(first, key) <= 0) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Returns the first position whose key is >= `key`. */
export function lowerBound(rows: RowMemory, leaf: readonly RowAddress[], key: Uint8Array): number {
  let low = 0;
  let high = leaf.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rows.compare(leaf[middle] as RowAddress, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
