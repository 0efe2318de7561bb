/** Describes the visible rows of the list or the tree as ranges of keys. */
import type { KeySpan } from '#contract/keys/live.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { compareBytes, equalBytes, prefixRangeEnd } from '#lib/bytes.ts';
import type { KeyResults } from '../../search/key-results.svelte.ts';
import type { TreeRow } from '../key-tree.svelte.ts';
import { END_OF_KEYS, keyAfter } from '../listed.ts';

/** The indexes of the rendered rows. `to` is exclusive. */
export interface Viewport {
  from: number;
  to: number;
}

/** A range with all the rows that are shown for it. A folder has no rows, and the limit 0. */
export interface ShownSpan extends KeySpan {
  rows: readonly KeyRow[];
}

/** The number of new keys that may come between the rows before the last rows can no longer be followed. */
const SPARE_ROWS = 100;

/** Returns one span for the listed rows, and one for each match of a search. */
export function flatSpans(results: KeyResults, { from, to }: Viewport): ShownSpan[] {
  const { pages, listedCount, prefixCount, query } = results;
  const listed: KeyRow[] = [];
  const matches: ShownSpan[] = [];
  for (let index = from; index < Math.min(to, results.count); index++) {
    const row = results.row(index);
    if (row === undefined) return [];
    if (index < listedCount) listed.push(row);
    else matches.push(...spanOf(row.key, keyAfter(row.key), [row]));
  }
  const isListingShown = pages.loaded && !query.isRegex && listedCount === prefixCount;
  if (!isListingShown) return matches;
  const { prefix, rangeEnd = prefixRangeEnd(prefix) } = pages.listed;
  const last = listed.at(-1);
  const isAtEnd = to >= listedCount && !pages.isCounting;
  const start = from === 0 ? prefix : listed[0]?.key;
  const end = isAtEnd ? rangeEnd : last && keyAfter(last.key);
  return [...spanOf(start, end, listed), ...matches];
}

/** Returns one span for each folder, and one for each stretch between collapsed folders. */
export function treeSpans(
  rows: readonly TreeRow[],
  prefix: Uint8Array,
  { from, to }: Viewport,
): ShownSpan[] {
  const visible = rows.slice(from, to);
  const spans: ShownSpan[] = [];
  let start = from === 0 && visible.length > 0 ? prefix : undefined;
  let keys: KeyRow[] = [];
  /** Ends the current stretch, by default after its last key. */
  const close = (end?: Uint8Array): void => {
    const last = keys.at(-1);
    spans.push(...spanOf(start, end ?? (last && keyAfter(last.key)), keys));
    start = undefined;
    keys = [];
  };
  for (const row of visible) {
    if (row.kind === 'more') close();
    else if (row.kind === 'key') {
      start ??= row.row.key;
      keys.push(row.row);
    } else {
      const { folder } = row;
      const until = prefixRangeEnd(folder.prefix);
      spans.push({ from: folder.prefix, until, limit: 0, rows: [] });
      start ??= folder.prefix;
      if (folder.isOpen) continue;
      close(folder.prefix);
      if (!equalBytes(until, END_OF_KEYS)) start = until;
    }
  }
  close(to >= rows.length ? prefixRangeEnd(prefix) : undefined);
  return spans;
}

/** Returns nothing for a range that is unknown or empty. */
function spanOf(
  from: Uint8Array | undefined,
  until: Uint8Array | undefined,
  rows: readonly KeyRow[],
): ShownSpan[] {
  if (from === undefined || until === undefined) return [];
  if (!equalBytes(until, END_OF_KEYS) && compareBytes(from, until) >= 0) return [];
  return [{ from, until, limit: rows.length + SPARE_ROWS, rows }];
}
