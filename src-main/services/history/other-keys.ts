/** Finds what a revert leaves in place: keys outside its filter, the copies of a move, and neighbouring changes. */

import { keyOf, nameOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { OtherKeys } from '#contract/history/history.ts';
import { revisionNow } from '../keys/keys.ts';
import { KeyListing } from '../keys/revisions/key-listing.ts';
import {
  type ChangeQuery,
  groupRevisions,
  planQuery,
  type RevisionGroup,
  readGroup,
  readSpan,
} from './changed-keys.ts';
import { type HistorySource, passes } from './events.ts';
import { listedRanges, rangeOfFilter, readableUnder } from './listed-ranges.ts';
import { findNeighbours, MAX_OTHER_KEYS, sharedFolderOf } from './neighbours.ts';
import type { PageSource } from './page.ts';

const MAX_LISTED_REVISIONS = 10_000;
const ALL_READABLE = readableUnder(new Uint8Array());
const ALL = rangeOfFilter(ALL_READABLE);

export async function findOtherChanges(
  source: PageSource,
  input: CallParsed<'history.otherKeys'>,
  signal: AbortSignal,
): Promise<OtherKeys> {
  const { filter, selection = [] } = input;
  const [others, neighbours, [{ key, end }]] = await Promise.all([
    countOtherKeys(source, input, signal),
    findNeighbours(source, selection, signal),
    listedRanges(source, ALL_READABLE),
  ]);
  // A revert without a filter has all keys, even if they are too many to list.
  const hasAll = filter.prefix.length === 0 && !filter.onlyDeletions;
  const readsAll = key.equals(ALL.key) && end.equals(ALL.end);
  return { ...others, isComplete: others.isComplete || (hasAll && readsAll), neighbours };
}

export async function countOtherKeys(
  source: HistorySource,
  { filter, revision, selection = [{ revision, keys: [] }] }: CallParsed<'history.otherKeys'>,
  signal: AbortSignal,
): Promise<OtherKeys> {
  const others = new Set<string>();
  let isComplete = true;
  let copies: OtherKeys['copies'];
  for (const group of groupRevisions(selection)) {
    const query = await planQuery(source, ALL_READABLE, group, signal);
    if (!(await isCheap(source, query, signal))) return { count: others.size, isComplete: false };
    const changes = await readGroup(source, query, group, signal);
    for (const change of changes) if (!passes(change, filter)) others.add(nameOf(change.key));
    const [{ key, end }] = query.ranges;
    isComplete &&= changes.length > 0 && key.equals(ALL.key) && end.equals(ALL.end);
    const deleted = changes.filter((change) => change.kind === 'deleted' && passes(change, filter));
    if (deleted.length > 1) {
      const names = deleted.map((change) => nameOf(change.key));
      copies ??= await findCopies(source, query, group, names, signal);
    }
  }
  return { count: others.size, isComplete, ...(copies && { copies }) };
}

async function isCheap(
  source: HistorySource,
  { ranges, after, upTo, isReplayed }: ChangeQuery,
  signal: AbortSignal,
): Promise<boolean> {
  if (isReplayed) return true;
  if (upTo - after > MAX_LISTED_REVISIONS) return false;
  const listing = new KeyListing(source.etcd, ranges, signal);
  return source.lists.covers(listing, upTo) || (await listing.count(ALL, upTo)) <= MAX_OTHER_KEYS;
}

/**
 * Finds the copies that a move by script has left: keys with the names of the deleted ones in another folder. A script
 * creates them between its deletions, or in about as many revisions before or after them.
 */
async function findCopies(
  source: HistorySource,
  { ranges }: ChangeQuery,
  { after, upTo, members }: RevisionGroup,
  deleted: readonly string[],
  signal: AbortSignal,
): Promise<OtherKeys['copies']> {
  const newest = await revisionNow(source.etcd, ranges[0].key, { signal });
  const margin = Math.max(upTo - after, deleted.length);
  const read = async (start: number) => {
    const span = { after: Math.max(1, start), upTo: Math.min(newest, upTo + margin) };
    const query = await planQuery(source, ALL_READABLE, span, signal);
    return (await isCheap(source, query, signal)) ? readSpan(source, query, signal) : [];
  };
  const changes = await read(after - margin).catch((error: unknown) => {
    if (!hasCode(error, 'Compacted')) throw error;
    return read(after);
  });
  const selected = new Set(members.map(({ revision }) => revision));
  const from = sharedFolderOf(deleted);
  const names = new Set(deleted.map((name) => name.slice(from.length)));
  const counts = new Map<string, number>();
  for (const { key, kind, revision } of changes) {
    if (kind !== 'created' || selected.has(revision)) continue;
    const name = nameOf(key);
    const to = foldersOfName(name).find(({ length }) => names.has(name.slice(length)));
    if (to !== undefined && to !== from) counts.set(to, (counts.get(to) ?? 0) + 1);
  }
  const [most] = [...counts].sort((a, b) => b[1] - a[1]);
  return most && { folder: keyOf(most[0]), count: most[1] };
}
