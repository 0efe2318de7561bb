/** Reads the unselected changes around a selection, whatever the caller's filter and search leave out. */
import { CodedError } from '#base/errors.ts';
import { gapsOf, MAX_PAUSE, MIN_RUN_ENTRIES, PACE_FACTOR } from '#common/changes/run-rules.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import {
  type HistoryEntry,
  MAX_PAGE_ENTRIES,
  type Neighbour,
  type RevisionSpan,
  type SelectedRevision,
} from '#contract/history/history.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { KeyListing, keyOf } from '../keys/revisions/key-listing.ts';
import { groupRevisions } from './changed-keys.ts';
import {
  findContinuation,
  keysIn,
  kindOf,
  type SelectionEnd,
  withoutHeartbeats,
} from './continuation.ts';
import { readValues } from './entry.ts';
import { listedRanges, rangeOfFilter } from './listed-ranges.ts';
import { readNetPage } from './net/net-page.ts';
import { type PageSource, readPage } from './page.ts';

/** The keys outside a filter are listed only up to this number, because the user has not asked for them. */
export const MAX_OTHER_KEYS = 25_000;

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
  const read = async (folder: string, span: RevisionSpan, maxKeys?: number) => {
    const entries = await readEntries(source, folder, span, signal, maxKeys);
    return entries?.filter(({ revision }) => !selected.has(revision));
  };

  const readEnd = async (side: SelectionEnd['side'], { revision, keys }: SelectedRevision) => {
    const { before, after } = await readValues(
      source.etcd,
      { key: keys[0] as Uint8Array, revision },
      signal,
    );
    const kind = (after === null && 'deleted') || (before === null ? 'created' : 'changed');
    const folder = shared || sharedFolderOf(keys.map(nameOf));
    const end: SelectionEnd = { side, revision, kind, folder, hasSeveralKeys: keys.length > 1 };
    const outside = {
      after: revision - (side === 'before' ? MAX_PAUSE : 0),
      upTo: revision + (side === 'after' ? MAX_PAUSE : 0),
    };
    const margin = Math.min(MAX_PAUSE, MIN_RUN_ENTRIES * PACE_FACTOR * pace);
    const near = { after: revision - margin, upTo: revision + margin };
    const parent = foldersOfName(folder).at(-2);
    const [own = [], others = []] = await Promise.all([
      folder === '' ? [] : read(folder, outside),
      read('', near, MAX_OTHER_KEYS).then(
        (all) => all ?? (parent ? read(parent, near, MAX_OTHER_KEYS) : []),
      ),
    ]);
    const all = [...new Map([...others, ...own].map((one) => [one.revision, one])).values()];
    return { end, found: findContinuation(all, end, { names, reach }) };
  };
  const [before, after] = await Promise.all([readEnd('before', first), readEnd('after', last)]);

  const among: HistoryEntry[] = [];
  const keepsPace = ({ revision }: HistoryEntry): boolean => {
    for (let distance = 1; distance <= reach; distance++) {
      if (selected.has(revision - distance) || selected.has(revision + distance)) return true;
    }
    return false;
  };
  for (const { members, ...span } of shared === '' ? [] : groupRevisions(named)) {
    if (span.upTo - span.after === members.length) continue;
    const entries = withoutHeartbeats((await read(shared, span)) ?? []);
    among.push(...entries.filter(keepsPace));
  }
  const alike = among.filter((one) => kindOf(one) === before.end.kind);
  const isRun = alike.length === 0 && among.length >= MIN_RUN_ENTRIES;
  const sides = { before: before.found, among: isRun ? among : alike, after: after.found };
  return (['before', 'among', 'after'] as const).flatMap((side) => {
    const change = sides[side][0]?.changes[0];
    return change === undefined ? [] : { side, change, count: keysIn(sides[side]) };
  });
}

export function sharedFolderOf(names: readonly string[]): string {
  const isShared = (folder: string) => names.every((name) => name.startsWith(folder));
  return foldersOfName(names[0] ?? '').findLast(isShared) ?? '';
}

/** Returns the entries newest first. Returns null if a replay is expensive and the folder has more than `maxKeys`. */
async function readEntries(
  source: PageSource,
  folder: string,
  span: RevisionSpan,
  signal: AbortSignal,
  maxKeys?: number,
): Promise<HistoryEntry[] | null> {
  const filter = {
    prefix: keyOf(folder),
    isKey: false,
    onlyDeletions: false,
    acceptsReadable: true,
  };
  const rules = { omitsSummaries: true, refusesLong: true, limit: MAX_PAGE_ENTRIES };
  const entries: HistoryEntry[] = [];
  const after = Math.max(1, span.after);
  for (let upTo = span.upTo, compactedAt = 0; upTo > Math.max(after, compactedAt); ) {
    const input = { clusterId: '', filter, after, upTo, compactedAt };
    const policy = { refuses: true, stopsIfCut: true };
    const page = await readPage(source, { ...input, ...rules }, signal, policy).catch(
      async (error: unknown) => {
        if (!(error instanceof CodedError && error.code === 'Expensive')) throw error;
        const listing = new KeyListing(source.etcd, await listedRanges(source, filter), signal);
        if (maxKeys && (await listing.count(rangeOfFilter(filter), 0)) > maxKeys) return null;
        return readNetPage(source, { ...input, listsEarlier: true }, signal);
      },
    );
    if (page === null) return null;
    entries.push(...page.entries);
    ({ after: upTo, compactedAt } = page);
  }
  return entries;
}
