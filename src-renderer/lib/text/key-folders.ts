/** Finds the folders that consecutive rows of a sorted list share, so that each can be written once as a heading. */
import { cellsOf } from './key-width.ts';

/** The rows below one heading. `to` is exclusive. */
export interface FolderGroup {
  /** Ends with the separator. Every row of the group starts with this. */
  folder: string;
  from: number;
  to: number;
  /** The number of rows, or null if the folder has, or may have, rows outside the group. */
  count: number | null;
}

/** This many folders with one row each get headings, counted from the heading of a folder with more rows. */
const MAX_SINGLE_FOLDERS = 3;

/**
 * Groups keys, as returned by `displayBytes`, by the deepest folder that they share with an adjacent key. The result
 * for a row depends only on its nearest rows, so any part of a long list can be grouped without reading the rest.
 */
export function groupByFolder(keys: readonly string[], separator = '/'): FolderGroup[] {
  const shared = keys.map((key, index) => sharedFolder(key, keys[index + 1] ?? '', separator));
  const deepest = shared.map((length, row) => Math.max(length, shared[row - 1] ?? 0));
  const single = singleFolders(keys, shared, deepest, separator);
  const lengths = deepest.map((length, row) => single.get(row) ?? length);

  const groups: FolderGroup[] = [];
  let from = 0;
  for (const [row, length] of lengths.entries()) {
    const to = row + 1;
    if (lengths[to] === length && (shared[row] ?? 0) >= length) continue;
    // A heading for the root saves no space. Any other is repeated after a subfolder, even for one row.
    if (length > separator.length) {
      const folder = keys[row]?.slice(0, length) ?? '';
      const hasMore = [keys[from - 1], keys[to]].some((key) => key?.startsWith(folder));
      groups.push({ folder, from, to, count: hasMore ? null : to - from });
    }
    from = to;
  }
  return groups;
}

/**
 * Finds the rows that are alone in a folder beside a heading of the same depth, such as the last instance of a service
 * among other services. Returns the length of each row's folder.
 */
function singleFolders(
  keys: readonly string[],
  shared: readonly number[],
  deepest: readonly number[],
  separator: string,
): Map<number, number> {
  const lengths = new Map<number, number>();
  for (const step of [1, -1]) {
    const sharedWithPrevious = (row: number) => shared[step > 0 ? row - 1 : row] ?? 0;
    for (const [edge, length] of deepest.entries()) {
      const isEdge =
        sharedWithPrevious(edge) === length && sharedWithPrevious(edge + step) < length;
      if (!isEdge) continue;
      const depth = (keys[edge] ?? '').slice(0, length).split(separator).length - 1;
      for (let row = edge + step; Math.abs(row - edge) <= MAX_SINGLE_FOLDERS; row += step) {
        const key = keys[row] ?? '';
        const own = key.split(separator, depth).join(separator).length + separator.length;
        const isRelated = sharedWithPrevious(row) > separator.length;
        if (!isRelated || own > key.length || own <= (deepest[row] ?? 0)) break;
        lengths.set(row, Math.max(own, lengths.get(row) ?? 0));
      }
    }
  }
  return lengths;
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
    // The key that is named like the folder is shown whole.
    for (let row = from; row < to; row++) names[row] = keys[row]?.slice(folder.length) || folder;
  }
  return names.map(cellsOf);
}

/** Returns the length of the deepest folder that contains both keys. A key that ends with the separator is in its own folder. */
function sharedFolder(a: string, b: string, separator: string): number {
  const limit = Math.min(a.length, b.length);
  let length = 0;
  while (length < limit && a[length] === b[length]) length++;
  const at = length < separator.length ? -1 : a.lastIndexOf(separator, length - separator.length);
  return at < 0 ? 0 : at + separator.length;
}
