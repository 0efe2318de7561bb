/** Finds exactly the keys that revisions changed, whatever a page of the history has listed for them. */
import { compareBytes, keyOf, nameOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { crosses } from '#base/threshold.ts';
import type { CallParsed } from '#contract/calls.ts';
import type {
  HistoryEntry,
  HistoryFilter,
  KeyChange,
  RevisionSpan,
  SelectedRevision,
} from '#contract/history/history.ts';
import { revisionNow } from '../keys/keys.ts';
import { KeyListing } from '../keys/revisions/key-listing.ts';
import { planCheapReplay } from '../keys/revisions/replay-guard.ts';
import { addChange, emptyEntry, previousUnknown } from './entry.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { type KeyRanges, listedRanges, rangeOfFilter } from './listed-ranges.ts';
import { listRevisions } from './net/listed-revisions.ts';

/** Revisions that are further apart are read separately, which is cheaper than reading the writes between them. */
export const MAX_GROUP_GAP = 1_000;

export interface ChangeQuery extends RevisionSpan {
  filter: HistoryFilter;
  ranges: KeyRanges;
  /** The replay of the span is cheap. That needs no list of the range. */
  isReplayed: boolean;
}

/** Selected revisions that are read together, oldest first. */
export interface RevisionGroup extends RevisionSpan {
  members: SelectedRevision[];
}

/** Returns the changes in the order of their keys. Throws Compacted. */
export async function findChangedKeys(
  source: HistorySource,
  filter: HistoryFilter,
  revision: number,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const query = await planQuery(source, filter, { after: revision - 1, upTo: revision }, signal);
  const changes = await readSpan(source, query, signal);
  // Some etcd versions omit the deletions of the compact revision without an error.
  if (changes.length === 0) throw previousUnknown(revision);
  return changes;
}

/** Like `findChangedKeys`, for many revisions and in no order. A revision without listed keys may have none in the filter. */
export async function findSelectedKeys(
  source: HistorySource,
  filter: HistoryFilter,
  selection: readonly SelectedRevision[],
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const found: KeyChange[][] = [];
  for (const group of groupRevisions(selection)) {
    const query = await planQuery(source, filter, group, signal);
    found.push(await readGroup(source, query, group, signal));
  }
  return found.flat();
}

/** Returns the keys that differ between the ends of a span, from two lists of keys. Throws Compacted. */
export async function findNetChanges(
  source: HistorySource,
  filter: HistoryFilter,
  span: RevisionSpan,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const ranges = await listedRanges(source, filter);
  return readSpan(source, { ...span, filter, ranges, isReplayed: false }, signal);
}

export async function readEntry(
  source: HistorySource,
  { filter, revision, after, maxChanges }: CallParsed<'history.entry'>,
  signal: AbortSignal,
): Promise<HistoryEntry> {
  const changes = await (after === undefined
    ? findChangedKeys(source, filter, revision, signal)
    : findNetChanges(source, filter, { after, upTo: revision }, signal));
  const entry = emptyEntry();
  for (const change of changes) addChange(entry, change, maxChanges);
  return { ...entry, revision };
}

/** Returns the groups newest first, because a list of keys is cheap to derive from that of a later revision. */
export function groupRevisions(selection: readonly SelectedRevision[]): RevisionGroup[] {
  const groups: RevisionGroup[] = [];
  for (const one of selection.toSorted((a, b) => a.revision - b.revision)) {
    const last = groups.at(-1);
    const isFar = (group: RevisionGroup) => one.revision - group.upTo > MAX_GROUP_GAP;
    if (last === undefined || crosses('history: distant revisions', isFar(last))) {
      groups.push({ after: one.revision - 1, upTo: one.revision, members: [one] });
    } else {
      last.members.push(one);
      last.upTo = one.revision;
    }
  }
  return groups.reverse();
}

export async function planQuery(
  source: HistorySource,
  filter: HistoryFilter,
  { after, upTo }: RevisionSpan,
  signal: AbortSignal,
): Promise<ChangeQuery> {
  const { etcd, growth } = source;
  const ranges = await listedRanges(source, filter);
  const newest = await revisionNow(etcd, ranges[0].key, { signal });
  if (newest < upTo) throw previousUnknown(upTo);
  const findCheapStart = () => growth.findCheapStart(etcd, signal);
  const { onlyDeletions } = filter;
  const wanted = { after, upTo, ranges, newest, onlyDeletions, findCheapStart };
  const cheap = await planCheapReplay(etcd, wanted, { signal });
  const isReplayed = cheap.after === after && cheap.meter === undefined;
  return { after, upTo, filter, ranges, isReplayed };
}

/** Returns every change of a replayed span, and otherwise its net changes, in the order of their keys. */
export async function readSpan(
  source: HistorySource,
  query: ChangeQuery,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const list = () => compareLists(source, query, signal);
  const changes = await replayOrList(source, query, list, signal);
  return changes.sort((a, b) => compareBytes(a.key, b.key));
}

/** Returns the changes of a group's revisions. Throws Compacted. */
export async function readGroup(
  source: HistorySource,
  query: ChangeQuery,
  { members }: RevisionGroup,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  const listing = new KeyListing(source.etcd, query.ranges, signal);
  const list = () =>
    members.length === 1
      ? compareLists(source, query, signal)
      : listRevisions(source.lists, listing, query, members);
  const revisions = new Set(members.map(({ revision }) => revision));
  const changes = await replayOrList(source, query, list, signal);
  // Some etcd versions omit the deletions of the compact revision without an error, but they reject this read.
  const { key } = query.ranges[0];
  await source.etcd
    .range({ key, revision: query.after, countOnly: true }, { signal })
    .catch((error: unknown) => rethrow(error, query));
  return changes.filter(({ revision }) => revisions.has(revision));
}

async function replayOrList(
  source: HistorySource,
  query: ChangeQuery,
  list: () => Promise<KeyChange[]>,
  signal: AbortSignal,
): Promise<KeyChange[]> {
  try {
    const replayed = query.isReplayed ? await replaySpan(source, query, signal) : null;
    return replayed ?? (await list());
  } catch (error) {
    return rethrow(error, query);
  }
}

function rethrow(error: unknown, { after }: RevisionSpan): never {
  throw hasCode(error, 'Compacted') ? previousUnknown(after + 1) : error;
}

/** Returns null if a proxy does not prove that the replay is complete. */
async function replaySpan(
  source: HistorySource,
  { filter, ranges, after, upTo }: ChangeQuery,
  signal: AbortSignal,
): Promise<KeyChange[] | null> {
  // A nested transaction can change a key twice.
  const changes = new Map<string, KeyChange>();
  // The copy keeps a key from retaining its response, with all the values.
  const add = (change: KeyChange) =>
    changes.set(`${change.revision} ${nameOf(change.key)}`, {
      ...change,
      key: Buffer.from(change.key),
    });
  try {
    await replayChanges(
      source,
      { filter, ranges, after, upTo, policy: undefined },
      { add },
      signal,
    );
  } catch (error) {
    if (hasCode(error, 'Unsupported')) return null;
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
