/** Finds the folders that consecutive rows of a sorted list share, so that each can be written once as a heading. */
import { cellsOf } from './key-width.ts';

/** The rows below one heading. `to` is exclusive. */
export interface FolderGroup {
  /** Ends with the separator. Every row of the group is longer than this. */
  folder: string;
  from: number;
  to: number;
  /** The number of rows, or null if the folder has, or may have, rows outside the group. */
  count: number | null;
}

interface Options {
  /** The rows that must share a folder before it gets a heading. At least 2. */
  minRows?: number;
  separator?: string;
}

/**
 * Groups keys, as returned by `displayBytes`, by the deepest folder that `minRows` consecutive keys share. The result
 * for a row depends only on its nearest rows, so any part of a long list can be grouped without reading the rest.
 */
export function groupByFolder(
  keys: readonly string[],
  { minRows = 3, separator = '/' }: Options = {},
): FolderGroup[] {
  const shared = keys.map((key, index) => sharedFolder(key, keys[index + 1] ?? '', separator));
  const lengths = keys.map(() => 0);
  for (let first = 0; first + minRows <= keys.length; first++) {
    let length = Number.POSITIVE_INFINITY;
    for (let row = first; row < first + minRows - 1; row++)
      length = Math.min(length, shared[row] ?? 0);
    for (let row = first; row < first + minRows; row++) {
      lengths[row] = Math.max(lengths[row] ?? 0, length);
    }
  }

  const groups: FolderGroup[] = [];
  let from = 0;
  for (const [row, length] of lengths.entries()) {
    const to = row + 1;
    if (lengths[to] === length && (shared[row] ?? 0) >= length) continue;
    // A heading for one row, or for the root, saves no space.
    if (to - from > 1 && length > separator.length) {
      const folder = keys[row]?.slice(0, length) ?? '';
      const hasMore = [keys[from - 1], keys[to]].some((key) => key?.startsWith(folder));
      groups.push({ folder, from, to, count: hasMore ? null : to - from });
    }
    from = to;
  }
  return groups;
}

/** Returns the group of a row, or undefined if the row has no heading. */
export function groupAt(groups: readonly FolderGroup[], index: number): FolderGroup | undefined {
  return groups.find(({ from, to }) => from <= index && index < to);
}

/** Returns the width of each name in cells, without the folder that its heading shows. */
export function measureNames(
  keys: readonly string[],
  groups: readonly FolderGroup[] = [],
): number[] {
  const names = [...keys];
  for (const { folder, from, to } of groups) {
    for (let row = from; row < to; row++) names[row] = keys[row]?.slice(folder.length) ?? '';
  }
  return names.map(cellsOf);
}

/** Returns the length of the deepest folder that contains both keys. A key is not inside the folder of its own name. */
function sharedFolder(a: string, b: string, separator: string): number {
  const limit = Math.min(a.length, b.length) - 1;
  let length = 0;
  while (length < limit && a[length] === b[length]) length++;
  const at = length < separator.length ? -1 : a.lastIndexOf(separator, length - separator.length);
  return at < 0 ? 0 : at + separator.length;
}
