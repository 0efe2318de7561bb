/** Reads the folders and the widths of the rows around the viewport, because a list can have millions of rows. */
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes } from '#lib/bytes.ts';
import { type FolderGroup, groupByFolder, measureNames } from '#lib/text/key-folders.ts';
import { cellsOf, fitMost, namePx, ORDINARY_CELLS } from '#lib/text/key-width.ts';
import type { KeyResults } from '../search/key-results.svelte.ts';
import type { TreeRow } from './key-tree.svelte.ts';
import { DEFAULT_SEPARATOR } from './list-mode.svelte.ts';

/**
 * The block of the first visible row is read with the blocks before and after it. A heading counts its folder's keys
 * only if all of them are below it and within these blocks.
 */
export const BLOCK_ROWS = 500;
export const TREE_INDENT_PX = 16;
/** The indentation below a heading, and the arrow of a folder in the tree. */
const INDENT_PX = 12;
const ARROW_PX = 20;
/** Space for one badge, such as the mark of a lease or of an unsaved change. */
const BADGE_PX = 20;
/** Space for the count in a heading. */
const COUNT_PX = 64;
/** The rows that count as visible before the list has reported its viewport. */
const MIN_VISIBLE_ROWS = 20;

export interface NearbyRows {
  groups: readonly FolderGroup[];
  /** The width that each name needs, by the index of its row. */
  namesPx: ReadonlyMap<number, number>;
  /** The width of the deepest row's indentation and badge. */
  marginPx: number;
  /** The width that the headings need. */
  folderPx: number;
}

type Rows = Pick<KeyResults, 'row' | 'count' | 'listedCount' | 'order' | 'isComplete'>;

const texts = new WeakMap<KeyRow, string>();

/** Returns `displayBytes` of a row's key, which is needed again for each page that arrives. */
export function textOf(row: KeyRow): string {
  return texts.getOrInsertComputed(row, () => displayBytes(row.key));
}

export function nearbyFlatRows(rows: Rows, block: number, separator: string): NearbyRows {
  const end = Math.min(rows.count, (block + 2) * BLOCK_ROWS);
  const groups: FolderGroup[] = [];
  const namesPx = new Map<number, number>();
  for (let start = Math.max(0, (block - 1) * BLOCK_ROWS); start < end;) {
    // The keys with the typed prefix and the other matches are sorted separately.
    const [first, last] =
      start < rows.listedCount ? [0, rows.listedCount] : [rows.listedCount, rows.count];
    const keys = loadedKeys(rows, start, Math.min(end, last));
    const found = rows.order === null ? groupByFolder(keys, separatorFor(keys, separator)) : [];
    for (const [i, cells] of measureNames(keys, found).entries())
      namesPx.set(start + i, INDENT_PX + namePx(cells) + BADGE_PX);
    for (const { folder, from, to, count } of found) {
      const hasStart = from > 0 || start === first;
      const hasEnd = to < keys.length || (start + to === last && rows.isComplete);
      groups.push({
        folder,
        from: start + from,
        to: start + to,
        count: hasStart && hasEnd ? count : null,
      });
    }
    start += Math.max(1, keys.length);
  }
  return {
    groups,
    namesPx,
    marginPx: INDENT_PX + BADGE_PX,
    folderPx: namePx(fitMost(measureNames(groups.map(({ folder }) => folder)))) + COUNT_PX,
  };
}

/**
 * Returns the width of the key column, or 0 without rows. Long and unusual names count only while they are visible. The
 * others also count from afar, so that the column rarely moves while the list scrolls.
 */
export function fitKeyColumn(
  { namesPx, marginPx }: NearbyRows,
  { from, to }: { from: number; to: number },
): number {
  const ordinaryPx = marginPx + namePx(ORDINARY_CELLS);
  const end = Math.max(to, from + MIN_VISIBLE_ROWS);
  const visible = Array.from({ length: end - from }, (_, i) => namesPx.get(from + i) ?? []).flat();
  const ordinary = [...namesPx.values()].filter((px) => px <= ordinaryPx);
  return Math.max(fitMost(visible, ordinaryPx), fitMost(ordinary, 0));
}

/** Returns the keys up to the first row that has not loaded. */
function loadedKeys(rows: Rows, from: number, to: number): string[] {
  const keys: string[] = [];
  for (let index = from; index < to; index++) {
    const row = rows.row(index);
    if (row === undefined) break;
    keys.push(textOf(row));
  }
  return keys;
}

/** Keys in the style of Redis get headings without a setting. */
function separatorFor(keys: readonly string[], chosen: string): string {
  return chosen === DEFAULT_SEPARATOR && !keys.some((key) => key.includes(chosen)) ? ':' : chosen;
}

export function nearbyTreeRows(rows: readonly TreeRow[], block: number): NearbyRows {
  const start = Math.max(0, (block - 1) * BLOCK_ROWS);
  const nearby = rows.slice(start, (block + 2) * BLOCK_ROWS);
  const measureMargin = ({ parent }: TreeRow): number =>
    parent.depth * TREE_INDENT_PX + ARROW_PX + BADGE_PX;
  const namesPx = new Map(
    nearby.map((row, i) => [start + i, measureMargin(row) + namePx(cellsOf(treeName(row)))]),
  );
  return { groups: [], namesPx, marginPx: Math.max(0, ...nearby.map(measureMargin)), folderPx: 0 };
}

/** Returns the name of a row of the tree, relative to its folder. */
export function treeName(row: TreeRow): string {
  if (row.kind === 'more') return '';
  const bytes = row.kind === 'key' ? row.row.key : row.folder.prefix;
  const from = row.parent.depth === 0 ? 0 : row.parent.prefix.length;
  return displayBytes(bytes.subarray(from)) || displayBytes(bytes);
}
