/** Reads the keys that the entries of a listing only count, for the commands that have a line for each key. */
import {
  type HistoryEntry,
  type HistoryFilter,
  MAX_ENTRY_CHANGES,
} from '#contract/history/history.ts';
import { mapInParallel } from '#services/shared/parallel.ts';
import type { Target } from '../../target/cluster.ts';
import { countChanges, namesAllKeys } from './lines.ts';

/** An exact entry of an old revision costs a list of keys, so only this many net changes are checked for hidden keys. */
const MAX_CHECKED_NET_ENTRIES = 32;
const CONCURRENT_READS = 4;

/**
 * An entry stays incomplete if it has more than MAX_ENTRY_CHANGES keys. Of the net changes, those that `needsExact` are
 * read exactly, and some of those that `mayHideKeys`.
 */
export function withAllKeys(
  { client, clusterId }: Target,
  filter: HistoryFilter,
  entries: readonly HistoryEntry[],
  mayHideKeys: (entry: HistoryEntry) => boolean,
  needsExact: (entry: HistoryEntry) => boolean = () => false,
): Promise<HistoryEntry[]> {
  const doubtful = entries
    .filter((entry) => entry.isNet && mayHideKeys(entry))
    .sort((a, b) => b.counts.deleted - a.counts.deleted);
  const checked = new Set(doubtful.slice(0, MAX_CHECKED_NET_ENTRIES));
  return mapInParallel(entries, CONCURRENT_READS, async (entry) => {
    const isKnown =
      namesAllKeys(entry) && !checked.has(entry) && !(entry.isNet && needsExact(entry));
    if (isKnown || countChanges(entry) > MAX_ENTRY_CHANGES) return entry;
    const input = { clusterId, filter, revision: entry.revision, maxChanges: MAX_ENTRY_CHANGES };
    return { ...(await client.call('history.entry', input)), atMs: entry.atMs };
  });
}
