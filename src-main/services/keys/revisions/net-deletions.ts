/**
 * Finds the deletions of a span from the keys that remain after it. A key that was also created in the span is found only
 * if it existed at one of a few sampled revisions.
 */
import { type KeyRange, keyOf, nameOf, prefixEnd } from '#base/bytes.ts';
import { firstIndex } from '#base/first-index.ts';
import { sharedFolder } from '#common/keys/folders.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import { mapInParallel } from '../../shared/parallel.ts';
import { type Deletion, findDeletions } from './deletion-revisions.ts';
import {
  byName,
  type KeyListing,
  type ListedKey,
  type PlacedKey,
  placeKeys,
} from './key-listing.ts';

/** The distance between the two newest samples, in revisions. It doubles from there. */
const FIRST_STEP = 4_000;
/** Towards the start of the span, the samples halve their distance from it until it is this small. */
const LAST_STEP = 64;
/** Keys are often created together, so one sample is the revision by which this share of the remaining keys existed. */
const CREATED_SHARE = 0.99;
const CONCURRENT_COUNTS = 16;

export interface NetDeletion extends Deletion {
  /** The revision deleted at least this many keys. It exceeds `keys` if their folder gained keys after the sample. */
  count: number;
}

interface DeletionQuery extends RevisionSpan {
  range: KeyRange;
  /** The keys of the range at `upTo`. */
  remaining: readonly ListedKey[];
  /** Revisions to sample besides the usual ones. */
  samples?: readonly number[];
  /** Returns those of a sample's deleted keys whose revisions are wanted. */
  select(keys: PlacedKey[]): PlacedKey[];
}

/** Yields the deletions in batches, newest first. */
export async function* findNetDeletions(
  listing: KeyListing,
  { range, remaining, select, samples, ...span }: DeletionQuery,
): AsyncGenerator<NetDeletion[], undefined> {
  let known = remaining;
  let { upTo } = span;
  for (const after of sampleRevisions(span, remaining, samples)) {
    const kept = known.filter(({ createRevision }) => createRevision <= after);
    const deleted = new Set(await listing.findOthers(range, after, kept));
    known = deleted.size === 0 ? kept : [...kept, ...deleted].sort(byName);
    const placed = deleted.size === 0 ? [] : placeKeys(known, (key) => deleted.has(key));
    for await (const batch of findDeletions(listing, select(placed), { after, upTo })) {
      yield await mapInParallel(batch, CONCURRENT_COUNTS, async (deletion) => ({
        ...deletion,
        count: await countDeleted(listing, deletion, known, range),
      }));
    }
    upTo = after;
  }
}

/** Returns descending revisions that end with `after`, and are densest at both ends of the span. */
function sampleRevisions(
  { after, upTo }: RevisionSpan,
  keys: readonly ListedKey[],
  further: readonly number[] = [],
): number[] {
  const created = Float64Array.from(keys, ({ createRevision }) => createRevision).sort();
  const samples = [after, created[Math.floor(CREATED_SHARE * created.length)] ?? after, ...further];
  // A short span is read to find the start of a run of deletions, whose keys may have been created just before.
  if (upTo - after <= FIRST_STEP) {
    for (let step = 1; step < upTo - after; step *= 4) samples.push(upTo - step);
  }
  for (let at = upTo, step = FIRST_STEP; at - after > LAST_STEP; step *= 2) {
    at = Math.max(at - step, Math.ceil((after + at) / 2));
    samples.push(at);
  }
  return [...new Set(samples)].filter((at) => after <= at && at < upTo).sort((a, b) => b - a);
}

/** If a deletion has all known keys of their folder, the folder is counted before and after it. */
async function countDeleted(
  listing: KeyListing,
  { revision, keys }: Deletion,
  known: readonly ListedKey[],
  range: KeyRange,
): Promise<number> {
  const [first, last] = [keys[0], keys.at(-1)] as [PlacedKey, PlacedKey];
  const folder = Buffer.from(sharedFolder(keyOf(first.name), keyOf(last.name)));
  const name = nameOf(folder);
  const start = firstIndex(0, known.length, (i) => (known[i] as ListedKey).name >= name);
  const hasOthers = known[start + keys.length]?.name.startsWith(name) ?? false;
  // A folder that starts before the range, or contains it, has keys that were not asked for.
  const isInRange = folder.compare(range.key) >= 0 && folder.length > 0;
  if (keys.length === 1 || hasOthers || !isInRange) return keys.length;
  const whole = { key: folder, end: prefixEnd(folder) };
  const [before, after] = await Promise.all([
    listing.count(whole, revision - 1),
    listing.count(whole, revision),
  ]);
  return Math.max(keys.length, before - after);
}
