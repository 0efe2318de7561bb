/** Reads the unselected changes around a selection, whatever the caller's filter and search leave out. */

import { keyOf, nameOf } from '#base/bytes.ts';
import { fallbackOn } from '#base/errors.ts';
import { gapsOf, MAX_PAUSE, MIN_RUN_ENTRIES, PACE_FACTOR } from '#common/changes/run-rules.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import {
  type HistoryEntry,
  MAX_NET_RUN,
  MAX_PAGE_ENTRIES,
  type Neighbour,
  type RevisionSpan,
  type SelectedRevision,
} from '#contract/history/history.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import { KeyListing } from '../keys/revisions/key-listing.ts';
import {
  findContinuation,
  keysIn,
  kindOf,
  type SelectionEnd,
  splitAtGaps,
  withoutHeartbeats,
} from './continuation.ts';
import { readValues } from './entry.ts';
import { isSameValue } from './key-revert.ts';
import { listedRanges, rangeOfFilter, readableUnder } from './listed-ranges.ts';
import type { PageSource } from './page.ts';
import { readHistory } from './read-history.ts';

/** The keys outside a filter are listed only up to this number, because the user has not asked for them. */
export const MAX_OTHER_KEYS = 25_000;
/** This many changes among the selected ones justify the warning, and counting the rest would read the selection again. */
export const MAX_CHANGES_AMONG = 1_000;

interface ReadLimits {
  maxKeys?: number;
  /** Stops the reading after a page. */
  isEnough?: (entries: readonly HistoryEntry[]) => boolean;
}

type Reader = (
  folder: string,
  span: RevisionSpan,
  limits?: ReadLimits,
) => Promise<HistoryEntry[] | undefined>;

/** Revisions that name no key, such as those of an operation, have no neighbours. Throws Compacted. */
export async function findNeighbours(
  source: PageSource,
  selection: readonly SelectedRevision[],
  signal: AbortSignal,
): Promise<Neighbour[]> {
  const named = selection.filter(({ keys }) => keys.length > 0);
  named.sort((a, b) => b.revision - a.revision);
  const [last, first] = [named[0], named.at(-1)];
  if (last === undefined || first === undefined) return [];
  const selected = new Set(selection.map(({ revision }) => revision));
  const names = new Set(named.flatMap(({ keys }) => keys.map(nameOf)));
  const shared = sharedFolderOf([...names]);
  // The pace of a run is its longest gap that recurs. Fewer changes have none, because they may be far apart by chance.
  const [, pace = 1] = named.length < MIN_RUN_ENTRIES ? [] : gapsOf(named).sort((a, b) => b - a);
  const reach = Math.min(MAX_PAUSE, PACE_FACTOR * pace);
  const read: Reader = (folder, span, limits) =>
    readEntries(source, folder, span, selected, signal, limits);
  const findAt = async (side: SelectionEnd['side'], { revision, keys }: SelectedRevision) => {
    const change = { key: keys[0] as Uint8Array, revision };
    const { before, after } = await readValues(source.etcd, change, signal);
    const kind = (after === null && 'deleted') || (before === null ? 'created' : 'changed');
    const folder = shared || sharedFolderOf(keys.map(nameOf));
    const end: SelectionEnd = { side, revision, kind, folder, hasSeveralKeys: keys.length > 1 };
    return {
      kind,
      found: findContinuation(await readAround(read, end, reach), end, { names, reach }),
    };
  };
  const [before, after] = await Promise.all([findAt('before', first), findAt('after', last)]);
  const isAlike = (entry: HistoryEntry) => kindOf(entry) === before.kind;
  const spans = (shared === '' ? [] : splitAtGaps(named, reach)).flatMap((part) => {
    const span = { after: (part.at(-1)?.revision ?? 0) - 1, upTo: part[0].revision };
    return span.upTo - span.after === part.length ? [] : span;
  });
  const readShared = (span: RevisionSpan, limits: ReadLimits) => read(shared, span, limits);
  const among = await readAmong(source, readShared, spans, isAlike, signal);
  const alike = among.filter(isAlike);
  const isRun = alike.length === 0 && among.length >= MIN_RUN_ENTRIES;
  const sides = { before: before.found, among: isRun ? among : alike, after: after.found };
  const neighbours: Neighbour[] = [];
  for (const side of ['before', 'among', 'after'] as const) {
    const change = sides[side][0]?.changes[0];
    if (change === undefined || (await areReverted(source, sides[side], signal))) continue;
    neighbours.push({ side, change, count: keysIn(sides[side]) });
  }
  return neighbours;
}

/** Reads the unselected changes in spans, until MAX_CHANGES_AMONG of them are alike and have not been reverted. */
async function readAmong(
  source: PageSource,
  read: (span: RevisionSpan, limits: ReadLimits) => ReturnType<Reader>,
  spans: readonly RevisionSpan[],
  isAlike: (entry: HistoryEntry) => boolean,
  signal: AbortSignal,
): Promise<HistoryEntry[]> {
  let among: HistoryEntry[] = [];
  const isEnough = (found: readonly HistoryEntry[]) =>
    [...among, ...withoutHeartbeats(found)].filter(isAlike).length >= MAX_CHANGES_AMONG;
  for (let { after, upTo } of spans) {
    while (upTo > after) {
      const found = (await read({ after, upTo }, { isEnough })) ?? [];
      among.push(...withoutHeartbeats(found));
      if (!isEnough([])) break;
      if (!(await areReverted(source, among.filter(isAlike), signal))) return among;
      among = [];
      upTo = (found.at(-1)?.revision ?? 0) - 1;
    }
  }
  return among;
}

/** Recognises a part that was reverted earlier: all its keys were written since, and the first and last have their previous values. */
async function areReverted(
  { etcd }: PageSource,
  entries: readonly HistoryEntry[],
  signal: AbortSignal,
): Promise<boolean> {
  const changes = entries.flatMap((one) => one.changes).sort((a, b) => a.revision - b.revision);
  const keys = changes.map(({ key }) => key);
  const present = await new KeyLookup(etcd, { keysOnly: true }).find(keys, 0, { signal });
  const hasUntouched = changes.some(({ kind, revision }, i) =>
    kind === 'deleted' ? present[i] === null : present[i]?.modRevision === revision,
  );
  if (hasUntouched) return false;
  const ends = keys.filter((_, i) => i === 0 || i === keys.length - 1);
  const lookup = new KeyLookup(etcd, { keysOnly: false });
  const previous = await lookup.find(ends, (changes[0]?.revision ?? 1) - 1, { signal });
  const now = await lookup.find(ends, 0, { signal });
  return now.every((version, i) => isSameValue(version, previous[i] ?? null));
}

/** Reads the folder as far as a script may have paused, and other keys only as far as a run at its pace would reach. */
async function readAround(read: Reader, end: SelectionEnd, reach: number): Promise<HistoryEntry[]> {
  const { side, revision, folder } = end;
  const start = side === 'before' ? revision - MAX_PAUSE : revision;
  const margin = Math.min(MAX_PAUSE, MIN_RUN_ENTRIES * reach);
  const near = { after: revision - margin, upTo: revision + margin };
  const parent = foldersOfName(folder).at(-2);
  const limits = { maxKeys: MAX_OTHER_KEYS };
  const [own = [], all] = await Promise.all([
    folder === '' ? [] : read(folder, { after: start, upTo: start + MAX_PAUSE }),
    read('', near, limits),
  ]);
  const others = all ?? (parent === undefined ? [] : await read(parent, near, limits)) ?? [];
  return [...new Map([...others, ...own].map((one) => [one.revision, one])).values()];
}

export function sharedFolderOf(names: readonly string[]): string {
  const isShared = (folder: string) => names.every((name) => name.startsWith(folder));
  return foldersOfName(names[0] ?? '').findLast(isShared) ?? '';
}

/** Returns the unselected entries newest first. Returns undefined if a replay is expensive and the folder has more than `maxKeys`. */
async function readEntries(
  source: PageSource,
  folder: string,
  span: RevisionSpan,
  selected: ReadonlySet<number>,
  signal: AbortSignal,
  { maxKeys, isEnough }: ReadLimits = {},
): Promise<HistoryEntry[] | undefined> {
  const filter = readableUnder(keyOf(folder));
  const entries: HistoryEntry[] = [];
  const after = Math.max(1, span.after);
  const rules = { limit: MAX_PAGE_ENTRIES, maxRun: MAX_NET_RUN, ifExpensive: 'net' } as const;
  const mayList = async () => {
    const listing = new KeyListing(source.etcd, await listedRanges(source, filter), signal);
    return !maxKeys || (await listing.count(rangeOfFilter(filter), 0)) <= maxKeys;
  };
  for (let upTo = span.upTo, compactedAt = 0; upTo > Math.max(after, compactedAt);) {
    const input = { clusterId: '', filter, after, upTo, compactedAt, ...rules };
    const page = await readHistory(source, input, signal, mayList).catch(
      fallbackOn('Expensive', null),
    );
    if (page === null) return undefined;
    entries.push(...page.entries.filter(({ revision }) => !selected.has(revision)));
    if (isEnough?.(entries)) break;
    ({ after: upTo, compactedAt } = page);
  }
  return entries;
}
