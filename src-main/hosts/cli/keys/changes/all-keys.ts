/** Finds the individual keys of a listing's entries: it reads those that are only counted, and applies the search to each. */

import { keyCount } from '#common/changes/run-rules.ts';
import {
  type HistoryEntry,
  MAX_ENTRY_CHANGES,
  MAX_MATCHED_CHANGES,
} from '#contract/history/history.ts';
import { addChange, emptyEntry } from '#services/history/entry.ts';
import { mapInParallel } from '#services/shared/parallel.ts';
import type { Target } from '../../target/cluster.ts';
import { type ListedEntry, namesAllKeys } from './lines.ts';
import type { ChangeListing } from './listing.ts';
import { searchOf } from './query.ts';

/** An exact entry of an old revision costs a list of keys, so only this many net changes are checked for hidden keys. */
const MAX_CHECKED_NET_ENTRIES = 32;
const CONCURRENT_READS = 4;

/**
 * An entry stays incomplete if it has more than MAX_ENTRY_CHANGES keys. Of the net changes, those that `needsExact` are
 * read exactly, and some of those that `mayHideKeys`. An entry without a matching key is left out.
 */
export async function withAllKeys(
  target: Target,
  listing: ChangeListing,
  entries: readonly ListedEntry[],
  mayHideKeys: (entry: HistoryEntry) => boolean,
  needsExact: (entry: HistoryEntry) => boolean = () => false,
): Promise<ListedEntry[]> {
  const { client, clusterId } = target;
  const { filter, words } = listing.query;
  const doubtful = entries
    .filter((entry) => entry.isNet && mayHideKeys(entry))
    .sort((a, b) => b.counts.deleted - a.counts.deleted);
  const checked = new Set(doubtful.slice(0, MAX_CHECKED_NET_ENTRIES));
  const complete = await mapInParallel(entries, CONCURRENT_READS, async (entry) => {
    const isKnown =
      namesAllKeys(entry) && !checked.has(entry) && !(entry.isNet && needsExact(entry));
    if (isKnown || keyCount(entry) > MAX_ENTRY_CHANGES) return entry;
    const input = { clusterId, filter, revision: entry.revision, maxChanges: MAX_ENTRY_CHANGES };
    const { atMs, netSince } = entry;
    return { ...(await client.call('history.entry', input)), atMs, netSince };
  });
  if (words.length === 0) return complete;
  const matching = await mapInParallel(complete, CONCURRENT_READS, (entry) =>
    withMatchingKeys(target, listing, entry),
  );
  return matching.filter((entry) => keyCount(entry) > 0);
}

/** A page lists a transaction with all its keys if one of them matches. */
async function withMatchingKeys(
  { client, clusterId }: Target,
  listing: ChangeListing,
  entry: ListedEntry,
): Promise<ListedEntry> {
  if (keyCount(entry) === 1 || !namesAllKeys(entry)) return entry;
  const search = searchOf(listing.query);
  const results: (boolean | null)[] = [];
  for (let first = 0; first < entry.changes.length; first += MAX_MATCHED_CHANGES) {
    const some = entry.changes.slice(first, first + MAX_MATCHED_CHANGES);
    const changes = some.map(({ key, revision }) => ({ key, revision }));
    results.push(...(await client.call('history.matches', { clusterId, search, changes })));
  }
  if (results.includes(null)) listing.addUnsearched(1);
  const { folder: _folder, prefix: _prefix, ...rest } = entry;
  const { counts, changes } = emptyEntry();
  const matching = { ...rest, counts, changes };
  for (const [i, change] of entry.changes.entries()) {
    if (results[i]) addChange(matching, change, MAX_ENTRY_CHANGES);
  }
  return matching;
}
