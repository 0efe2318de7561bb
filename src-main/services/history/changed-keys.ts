/** Finds exactly the keys that a revision changed, whatever a page of the history has listed for it. */
import { compareBytes } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type {
  HistoryEntry,
  HistoryFilter,
  KeyChange,
  RevisionSpan,
} from '#contract/history/history.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { revisionNow } from '../keys/keys.ts';
import { KeyListing, keyOf } from '../keys/revisions/key-listing.ts';
import { planCheapReplay } from '../keys/revisions/replay-guard.ts';
import { addChange, emptyEntry, isCompacted, previousUnknown } from './entry.ts';
import { type HistorySource, passes, replayChanges } from './events.ts';
import { type KeyRanges, listedRanges, rangeOfFilter } from './listed-ranges.ts';

/** The keys outside a filter are listed only up to this number, because the user has not asked for them. */
const MAX_OTHER_KEYS = 25_000;
const ALL_READABLE: HistoryFilter = {
  prefix: new Uint8Array(),
  isKey: false,
  onlyDeletions: false,
  acceptsReadable: true,
};

interface ChangeQuery extends RevisionSpan {
  filter: HistoryFilter;
  ranges: KeyRanges;
  /** The span is one revision, whose replay is cheap. That needs no list of the range. */
  isReplayed: boolean;
}

/** Returns the changes in the order of their keys. Throws Compacted. */
export async function findChangedKeys(
  source: HistorySource,
  filter: HistoryFilter,
  revision: number,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const query = await planQuery(source, filter, { after: revision - 1, upTo: revision }, signal);
  const changes = await readChanges(source, query, signal);
  // Some etcd versions omit the deletions of the compact revision without an error.
  if (changes.length === 0) throw previousUnknown(revision);
  return changes;
}

export async function readEntry(
  source: HistorySource,
  { filter, revision, after }: CallParsed<'history.entry'>,
  signal: AbortSignal,
): Promise<HistoryEntry> {
  const changes =
    after === undefined
      ? await findChangedKeys(source, filter, revision, signal)
      : await readChanges(
          source,
          await planQuery(source, filter, { after, upTo: revision }, signal),
          signal,
        );
  const entry = emptyEntry();
  for (const change of changes) addChange(entry, change);
  return { ...entry, revision };
}

export async function countOtherKeys(
  source: HistorySource,
  { filter, revision }: CallParsed<'history.otherKeys'>,
  signal: AbortSignal,
): Promise<CallOutput<'history.otherKeys'>> {
  const query = await planQuery(
    source,
    ALL_READABLE,
    { after: revision - 1, upTo: revision },
    signal,
  );
  const all = rangeOfFilter(ALL_READABLE);
  const listing = new KeyListing(source.etcd, query.ranges, signal);
  const isCheap =
    query.isReplayed ||
    source.lists.covers(listing, revision) ||
    (await listing.count(all, revision)) <= MAX_OTHER_KEYS;
  if (!isCheap) return { count: 0, isComplete: false };
  const changes = await readChanges(source, query, signal);
  const [{ key, end }] = query.ranges;
  return {
    count: changes.filter((change) => !passes(change, filter)).length,
    isComplete: changes.length > 0 && key.equals(all.key) && end.equals(all.end),
  };
}

async function planQuery(
  source: HistorySource,
  filter: HistoryFilter,
  span: RevisionSpan,
  signal: AbortSignal,
): Promise<ChangeQuery> {
  const { etcd, growth } = source;
  const ranges = await listedRanges(source, filter);
  const query = { ...span, filter, ranges, isReplayed: false };
  if (span.upTo - span.after !== 1) return query;
  const newest = await revisionNow(etcd, ranges[0].key, { signal });
  if (newest < span.upTo) throw previousUnknown(span.upTo);
  const findCheapStart = () => growth.findCheapStart(etcd, signal);
  const wanted = { ...span, ranges, newest, onlyDeletions: filter.onlyDeletions, findCheapStart };
  const { after } = await planCheapReplay(etcd, wanted, { signal });
  return { ...query, isReplayed: after === span.after };
}

async function readChanges(
  source: HistorySource,
  query: ChangeQuery,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  try {
    const replayed = query.isReplayed ? await replayRevision(source, query, signal) : null;
    const changes = replayed ?? (await compareLists(source, query, signal));
    return changes.sort((a, b) => compareBytes(a.key, b.key));
  } catch (error) {
    throw isCompacted(error) ? previousUnknown(query.after + 1) : error;
  }
}

/** Returns null if a proxy does not prove that the replay is complete. */
async function replayRevision(
  source: HistorySource,
  { filter, ranges, after, upTo }: ChangeQuery,
  signal: AbortSignal,
): Promise<KeyChange[] | null> {
  // A nested transaction can change a key twice.
  const changes = new Map<string, KeyChange>();
  // The copy keeps a key from retaining its response, with all the values.
  const add = (change: KeyChange) =>
    changes.set(nameOf(change.key), { ...change, key: Buffer.from(change.key) });
  try {
    await replayChanges(
      source,
      { filter, ranges, after, upTo, policy: undefined },
      { add },
      signal,
    );
  } catch (error) {
    if (error instanceof CodedError && error.code === 'Unsupported') return null;
    throw error;
  }
  return [...changes.values()];
}

async function compareLists(
  { etcd, lists }: HistorySource,
  { filter, ranges, after, upTo }: ChangeQuery,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const listing = new KeyListing(etcd, ranges, signal);
  const range = rangeOfFilter(filter);
  const listed = await lists.list(listing, range, upTo);
  const kept = listed.filter(({ createRevision }) => createRevision <= after);
  const changes = new Map<string, KeyChange>();
  for (const { name } of await listing.findOthers(range, after, kept)) {
    changes.set(name, { key: keyOf(name), kind: 'deleted', revision: upTo });
  }
  for (const { name, createRevision, modRevision: revision } of filter.onlyDeletions
    ? []
    : listed) {
    if (revision <= after) continue;
    changes.set(name, {
      key: keyOf(name),
      kind: createRevision > after ? 'created' : 'changed',
      revision,
    });
  }
  return [...changes.values()];
}
