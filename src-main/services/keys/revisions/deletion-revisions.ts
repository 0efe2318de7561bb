/** Finds the revisions at which keys were deleted, by bisection. Keys that were deleted together share every read. */
import { crosses } from '#base/threshold.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import type { KeyListing, PlacedKey } from './key-listing.ts';

/** This many keys are bisected together. That takes one round of concurrent reads for each halving of the span. */
const FEW_KEYS = 512;

export interface Deletion {
  revision: number;
  /** In order. */
  keys: PlacedKey[];
}

/** Yields the deletions in batches, newest first. The keys are sorted, exist at `span.after`, and are gone at `span.upTo`. */
export async function* findDeletions(
  listing: KeyListing,
  keys: PlacedKey[],
  span: RevisionSpan,
): AsyncGenerator<Deletion[], undefined> {
  if (!crosses('history: many deleted keys', keys.length > FEW_KEYS)) {
    if (keys.length > 0) yield await bisect(listing, keys, span);
    return;
  }
  // Many keys are usually one deletion, so they are read only around the revision of one of them.
  const pivot = keys.slice(keys.length >> 1, (keys.length >> 1) + 1);
  const [{ revision }] = (await bisect(listing, pivot, span)) as [Deletion];
  const [newer, rest] = await partition(listing, keys, revision);
  yield* findDeletions(listing, newer, { after: revision, upTo: span.upTo });
  const [same, older] = await partition(listing, rest, revision - 1);
  yield [{ revision, keys: same }];
  yield* findDeletions(listing, older, { after: span.after, upTo: revision - 1 });
}

async function bisect(
  listing: KeyListing,
  keys: PlacedKey[],
  { after, upTo }: RevisionSpan,
): Promise<Deletion[]> {
  if (keys.length === 0) return [];
  if (upTo - after === 1) return [{ revision: upTo, keys }];
  const middle = Math.floor((after + upTo) / 2);
  const [newer, older] = await partition(listing, keys, middle);
  const halves = await Promise.all([
    bisect(listing, newer, { after: middle, upTo }),
    bisect(listing, older, { after, upTo: middle }),
  ]);
  return halves.flat();
}

/** Returns the keys that still exist at a revision, and the others. */
async function partition(
  listing: KeyListing,
  keys: readonly PlacedKey[],
  revision: number,
): Promise<[PlacedKey[], PlacedKey[]]> {
  const versions = await listing.reread(keys, revision);
  return [keys.filter((_, i) => versions[i]), keys.filter((_, i) => !versions[i])];
}
