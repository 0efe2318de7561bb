/**
 * Pages backwards through the net changes of a span: the last write of each key, and the deletions. They come from lists
 * and counts of keys, so their cost grows with the number of keys, and not with the number or the size of the writes.
 */

import { keyOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import type { ChangeFilter } from '#common/changes/change-filter.ts';
import type { HistoryPage, RevisionSpan } from '#contract/history/history.ts';
import type { HistoryBounds } from '#contract/keys/past.ts';
import { historyBounds } from '../../keys/revisions/history-bounds.ts';
import {
  byName,
  KeyListing,
  type ListedKey,
  type ListingLimits,
  type PlacedKey,
} from '../../keys/revisions/key-listing.ts';
import { findNetDeletions } from '../../keys/revisions/net-deletions.ts';
import type { ValueDecoder } from '../../values/value-decoder.ts';
import { EMPTY_REVISION } from '../entry.ts';
import type { HistorySource } from '../events.ts';
import { listedRanges, rangeOfFilter } from '../listed-ranges.ts';
import type { PageInput } from '../page-windows.ts';
import { divideRewrittenKeys, readEarlierVersions } from './earlier-versions.ts';
import { MAX_SEARCHED_CHANGES, type NetRevision, searchRevisions } from './net-search.ts';
import { findRunStart, sampleRun } from './runs.ts';

/** A page takes many round trips, so it has more entries than a replayed one. */
export const NET_PAGE_WRITES = 400;
export const NET_PAGE_DELETIONS = 550;
/** With `namesAll`, this covers the transactions of an etcd with the default --max-txn-ops. */
const MAX_NAMED_CHANGES = 128;
/** After this time, a page ends with its next batch of deletions. */
const DELETIONS_TIMEOUT_MS = 15_000;
/** A page starts again this often if a compaction removes the revisions that it reads. */
const MAX_RESTARTS = 2;

export interface NetSource extends Omit<HistorySource, 'values' | 'growth'> {
  values: Pick<ValueDecoder, 'createFilter'>;
}

type NetInput = PageInput & { upTo: number };

export async function readNetPage(
  source: NetSource,
  input: NetInput,
  signal: AbortSignal,
  limits?: ListingLimits,
): Promise<HistoryPage> {
  const { etcd } = source;
  const ranges = await listedRanges(source, input.filter);
  const listing = new KeyListing(etcd, ranges, signal, limits);
  for (let restarts = 0; ; restarts++) {
    const bounds = await historyBounds(etcd, input.compactedAt, { signal }, ranges[0].key);
    try {
      return await readPage(source, listing, input, bounds, signal);
    } catch (error) {
      if (!hasCode(error, 'Compacted') || restarts === MAX_RESTARTS) throw error;
    }
  }
}

async function readPage(
  source: NetSource,
  listing: KeyListing,
  input: NetInput,
  bounds: HistoryBounds,
  signal: AbortSignal,
): Promise<HistoryPage> {
  const { filter, search = { words: [] }, ...wanted } = input;
  const upTo = Math.min(wanted.upTo, bounds.newest);
  const oldest = Math.min(upTo, Math.max(wanted.after, bounds.compactedAt, EMPTY_REVISION));
  const page = { ...bounds, after: oldest, upTo, entries: [], isConfirmed: true };
  if (oldest === upTo) return page;
  const { clock } = source.times;
  // A page searches a fixed number of values, so a longer one would leave more of them unsearched.
  const maxRun = search.words.length > 0 ? 0 : (wanted.maxRun ?? 0);
  const changeFilter = await source.values.createFilter(search);
  const range = rangeOfFilter(filter);
  const listedAt = Math.min(Math.max(wanted.listedAt ?? upTo, upTo), bounds.newest);
  const listed = await source.lists.list(listing, range, listedAt);
  let revisions = groupWrites(filter.onlyDeletions ? [] : listed, page);
  const runStart = (): number => findRunStart(revisions, upTo, maxRun);
  let after = Math.min(findPageStart(revisions, changeFilter) ?? oldest, runStart());
  let ofBusyKeys = new Set<number>();
  if (!filter.onlyDeletions) {
    const { rare, busy } = await divideRewrittenKeys(listing, listed, oldest, changeFilter);
    ofBusyKeys = new Set(busy.map(({ modRevision }) => modRevision));
    const earlier = await readEarlierVersions(listing, rare, { after, upTo });
    revisions = groupWrites([...listed, ...earlier], { after, upTo });
    after = Math.min(findPageStart(revisions, changeFilter) ?? after, runStart());
  }

  const isLongRun = upTo - after > NET_PAGE_WRITES && runStart() === after;
  const kept = listed.filter(({ createRevision }) => createRevision <= upTo);
  const deletedSince = listedAt === upTo ? [] : await listing.findOthers(range, upTo, kept);
  const undecidedKeys = { located: 0, skipped: 0 };
  const deletions = findNetDeletions(listing, {
    range,
    after,
    upTo,
    remaining: [...kept, ...deletedSince].sort(byName),
    samples: sampleRun({ after: runStart(), upTo }, listed.length),
    select: (keys) => selectDeleted(keys, changeFilter, undecidedKeys),
  });
  const deadlineMs = clock.nowMs() + DELETIONS_TIMEOUT_MS;
  let matches = 0;
  // The start of a small page, once it has enough deletions.
  let fullAt = 0;
  for await (const batch of deletions) {
    let reached = upTo;
    for (const { revision, keys, count } of batch) {
      const written = revisions.get(revision)?.written ?? [];
      revisions.set(revision, { revision, written, deleted: keys, deletedCount: count });
      reached = revision - 1;
      if (!hasMatchingKey(keys, changeFilter)) continue;
      matches += 1;
      if (matches === NET_PAGE_DELETIONS) fullAt = reached;
    }
    // The writes are in transactions that also delete keys, so the run may hide many short-lived ones.
    if (isLongRun && runStart() > after) {
      return readPage(source, listing, { ...input, maxRun: NET_PAGE_WRITES }, bounds, signal);
    }
    const isFull = fullAt > 0 && runStart() > reached;
    if (!isFull && clock.nowMs() < deadlineMs) continue;
    after = reached;
    break;
  }
  after = Math.max(after, Math.min(fullAt, runStart()));
  const covered = newestFirst(revisions).filter(({ revision }) => revision > after);
  const maxNamed = wanted.namesAll ? MAX_NAMED_CHANGES : undefined;
  const found = await searchRevisions(source.etcd, covered, changeFilter, signal, maxNamed);
  for (const entry of found.entries) if (ofBusyKeys.has(entry.revision)) entry.hidesEarlier = true;
  const unsearched = found.unsearched + undecidedKeys.skipped;
  return { ...page, after, entries: found.entries, ...(unsearched > 0 && { unsearched }) };
}

/** Returns the deleted keys that may match, and counts those that only their value can decide. */
function selectDeleted(
  keys: readonly PlacedKey[],
  filter: ChangeFilter,
  undecidedKeys: Record<'located' | 'skipped', number>,
): PlacedKey[] {
  const results = keys.map(({ name }) => filter.testKey(keyOf(name)));
  const undecided = results.filter((result) => result === null).length;
  // A search could not read so many values, and finding their revisions would only delay the keys that match.
  const skipsUndecided = undecidedKeys.located + undecided > MAX_SEARCHED_CHANGES;
  undecidedKeys[skipsUndecided ? 'skipped' : 'located'] += undecided;
  return keys.filter((_, i) => results[i] ?? !skipsUndecided);
}

/** Groups the versions that were written in a span by their revision. */
function groupWrites(keys: readonly ListedKey[], span: RevisionSpan): Map<number, NetRevision> {
  const revisions = new Map<number, NetRevision & { written: ListedKey[] }>();
  for (const key of keys) {
    const { modRevision: revision } = key;
    if (revision <= span.after || revision > span.upTo) continue;
    const known = revisions.get(revision);
    if (known !== undefined) known.written.push(key);
    else revisions.set(revision, { revision, written: [key], deleted: [], deletedCount: 0 });
  }
  return revisions;
}

/** Returns the newest matching revision that does not fit into the page, if there is one. */
function findPageStart(
  revisions: ReadonlyMap<number, NetRevision>,
  filter: ChangeFilter,
): number | undefined {
  let matches = 0;
  return newestFirst(revisions).find(({ written }) => {
    if (hasMatchingKey(written, filter)) matches += 1;
    return matches > NET_PAGE_WRITES;
  })?.revision;
}

/** Only a revision with such a key counts towards the size of a page, so that a search passes over the others. */
function hasMatchingKey(keys: readonly ListedKey[], filter: ChangeFilter): boolean {
  return keys.some(({ name }) => filter.testKey(keyOf(name)));
}

function newestFirst(revisions: ReadonlyMap<number, NetRevision>): NetRevision[] {
  return [...revisions.values()].sort((a, b) => b.revision - a.revision);
}
