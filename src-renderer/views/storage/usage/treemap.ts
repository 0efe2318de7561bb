import { type HierarchyRectangularNode, hierarchy, treemap, treemapSquarify } from 'd3-hierarchy';
import {
  rankedValue,
  type UsageEntry,
  type UsageOrder,
  type UsageOutline,
} from '#contract/storage/usage.ts';

/** The height of a folder's title, above its own tiles. */
const TITLE_PX = 24;
const GAP_PX = 2;
/** Entries with less area are merged, because they would be too small to click. */
const MIN_AREA_PX = 1_200;
/** A folder shows its own entries if it has this much area. */
const NESTING_AREA_PX = 16_000;
/** A narrower tile has no space for a horizontal label, and therefore none for a folder's title. */
export const MIN_LABEL_PX = 60;
const SLASH = 0x2f;
const NO_NAME = new Uint8Array();

export interface Tile {
  /** null for the merged remainder of a folder. */
  entry: UsageEntry | null;
  /** The part of the key that the tile's surroundings do not show. Empty for a remainder. */
  name: Uint8Array;
  value: number;
  /** The tile is a frame around the tiles of its entries. */
  isGroup: boolean;
  x: number;
  y: number;
  width: number;
  height: number;
}

interface Item extends Pick<Tile, 'entry' | 'name' | 'value'> {
  children?: Item[];
}

/** Lays out two levels of a report. Each tile's area is proportional to its value in the given order. */
export function layoutTiles(
  level: UsageOutline,
  order: UsageOrder,
  width: number,
  height: number,
): Tile[] {
  const total = rankedValue(level.totals, order);
  if (total === 0 || width <= 0) return [];
  const areaOf = (value: number) => (value / total) * width * height;
  const itemsOf = (
    entries: readonly (UsageEntry & { parts?: UsageEntry[] })[],
    whole: number,
    prefixBytes: number,
  ): Item[] => {
    const items = entries.flatMap((entry): Item[] => {
      const value = rankedValue(entry, order);
      if (areaOf(value) < MIN_AREA_PX) return [];
      const parts = areaOf(value) < NESTING_AREA_PX ? [] : (entry.parts ?? []);
      const folder = folderOf(entry, parts);
      const children = itemsOf(parts, value, folder.length);
      return children.some((child) => child.entry !== null)
        ? [{ entry, name: folder.subarray(prefixBytes), value, children }]
        : [{ entry, name: entry.key.subarray(prefixBytes), value }];
    });
    const rest = items.reduce((left, { value }) => left - value, whole);
    return rest > 0 ? [...items, { entry: null, name: NO_NAME, value: rest }] : items;
  };
  const children = itemsOf(level.children, total, level.prefix.length);
  const root = hierarchy<Item>({ entry: null, name: NO_NAME, value: total, children });
  root.sum((item) => (item.children === undefined ? item.value : 0));
  const layout = treemap<Item>()
    .size([width, height])
    .tile(treemapSquarify.ratio(1))
    .round(true)
    .paddingInner(GAP_PX)
    .paddingOuter(({ depth }) => (depth === 0 ? 0 : GAP_PX + 1))
    .paddingTop(({ depth }) => (depth === 0 ? 0 : TITLE_PX));
  const tiles: Tile[] = [];
  layout(root).eachBefore((node) => {
    const isInNarrow = node.depth === 2 && node.parent !== null && isNarrow(node.parent);
    const isVisible = node.depth > 0 && node.x1 > node.x0 && node.y1 > node.y0;
    if (isVisible && !isInNarrow) tiles.push(tileOf(node));
  });
  return tiles;
}

/** Returns the folder that contains an entry's parts. It is deeper than the entry if that has only one subfolder. */
function folderOf(entry: UsageEntry, [first]: readonly UsageEntry[]): Uint8Array {
  if (first === undefined) return entry.key;
  const length = first.key.lastIndexOf(SLASH, -2) + 1;
  return length > entry.key.length ? first.key.subarray(0, length) : entry.key;
}

function isNarrow({ x0, x1 }: HierarchyRectangularNode<Item>): boolean {
  return x1 - x0 < MIN_LABEL_PX;
}

function tileOf(node: HierarchyRectangularNode<Item>): Tile {
  const { data, x0, y0, x1, y1 } = node;
  const { children, ...item } = data;
  return {
    ...item,
    isGroup: children !== undefined && !isNarrow(node),
    x: x0,
    y: y0,
    width: x1 - x0,
    height: y1 - y0,
  };
}
