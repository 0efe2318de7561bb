/** Finds the keys that one revision changed. */
import { compareBytes } from '#base/bytes.ts';
import type { HistoryFilter, KeyChange } from '#contract/history/history.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { KeyListing, keyOf } from '../keys/revisions/key-listing.ts';
import { estimateReplay, isLongReplay } from '../keys/revisions/replay-guard.ts';
import { isCompacted, previousUnknown } from './entry.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { type KeyRanges, rangeOfFilter } from './listed-ranges.ts';
import type { ChangedKey } from './previewed-keys.ts';

interface ChangeQuery {
  filter: HistoryFilter;
  ranges: KeyRanges;
  revision: number;
  /** The store's current revision, or a recent one. */
  newest: number;
}

/**
 * Returns the keys in order. A recent revision is replayed, which needs no list of the range. Throws Compacted, and
 * Unsupported if a proxy does not prove that a replay is complete.
 */
export async function findChangedKeys(
  source: HistorySource,
  query: ChangeQuery,
  signal: AbortSignal,
): Promise<ChangedKey[]> {
  const { etcd } = source;
  const { ranges, revision, newest } = query;
  const span = { key: ranges[0].key, from: revision, newest };
  const isCheap =
    !(await isLongReplay(etcd, span)) && (await estimateReplay(etcd, span, { signal })) === null;
  // A nested transaction can change a key twice.
  const keys = new Map<string, ChangedKey>();
  // The copy keeps a key from retaining its response, with all the values.
  const add: AddKey = ({ key, kind }) => keys.set(nameOf(key), { key: Buffer.from(key), kind });
  try {
    await (isCheap ? replayRevision : compareLists)(source, query, add, signal);
  } catch (error) {
    throw isCompacted(error) ? previousUnknown(revision) : error;
  }
  // Some etcd versions omit the deletions of the compact revision without an error.
  if (keys.size === 0) throw previousUnknown(revision);
  return [...keys.values()].sort((a, b) => compareBytes(a.key, b.key));
}

type AddKey = (change: Pick<KeyChange, 'key' | 'kind'>) => void;

async function replayRevision(
  source: HistorySource,
  { filter, ranges, revision }: ChangeQuery,
  add: AddKey,
  signal: AbortSignal,
): Promise<void> {
  const query = { filter, ranges, after: revision - 1, upTo: revision, policy: undefined };
  await replayChanges(source, query, { add }, signal);
}

async function compareLists(
  { etcd }: HistorySource,
  { filter, ranges, revision }: ChangeQuery,
  add: AddKey,
  signal: AbortSignal,
): Promise<void> {
  const listing = new KeyListing(etcd, ranges, signal);
  const range = rangeOfFilter(filter);
  const after = await listing.list(range, revision);
  const kept = after.filter(({ createRevision }) => createRevision < revision);
  for (const { name } of await listing.findOthers(range, revision - 1, kept)) {
    add({ key: keyOf(name), kind: 'deleted' });
  }
  for (const { name, createRevision, modRevision } of filter.onlyDeletions ? [] : after) {
    if (modRevision !== revision) continue;
    add({ key: keyOf(name), kind: createRevision === revision ? 'created' : 'changed' });
  }
}
