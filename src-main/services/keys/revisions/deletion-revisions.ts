/** Finds the revisions at which keys were deleted, by bisection. Keys that were deleted together share every read. */
import { successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import { mapInParallel } from '../../shared/parallel.ts';
import { type KeyListing, keyOf, type ListedKey } from './key-listing.ts';

/** This many keys are bisected together. That takes one round of concurrent reads for each halving of the span. */
const FEW_KEYS = 128;
/** Keys that are at most this many positions apart are read as one range. */
const MAX_GAP = 16;
const CONCURRENT_READS = 64;

export interface DeletedKey extends ListedKey {
  /** The key's index among all keys of the range at the start of the span. */
  position: number;
}

export interface Deletion {
  revision: number;
  /** In order. */
  keys: DeletedKey[];
}

/** Yields the deletions newest first. The keys are sorted, exist at `span.after`, and are gone at `span.upTo`. */
export async function* findDeletions(
  listing: KeyListing,
  keys: DeletedKey[],
  span: RevisionSpan,
): AsyncGenerator<Deletion, undefined> {
  if (!crosses('history: many deleted keys', keys.length > FEW_KEYS)) {
    yield* await bisect(listing, keys, span);
    return;
  }
  // Many keys are usually one deletion, so they are read only around the revision of one of them.
  const pivot = keys.slice(keys.length >> 1, (keys.length >> 1) + 1);
  const [{ revision }] = (await bisect(listing, pivot, span)) as [Deletion];
  const [newer, rest] = await partition(listing, keys, revision);
  yield* findDeletions(listing, newer, { after: revision, upTo: span.upTo });
  const [same, older] = await partition(listing, rest, revision - 1);
  yield { revision, keys: same };
  yield* findDeletions(listing, older, { after: span.after, upTo: revision - 1 });
}

async function bisect(
  listing: KeyListing,
  keys: DeletedKey[],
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
  keys: readonly DeletedKey[],
  revision: number,
): Promise<[DeletedKey[], DeletedKey[]]> {
  const found = await mapInParallel(toRuns(keys), CONCURRENT_READS, async (run) => {
    const [first, last] = [run[0], run.at(-1)] as [DeletedKey, DeletedKey];
    if (run.length === 1) return (await listing.has(first, revision)) ? run : [];
    const range = { key: keyOf(first.name), end: successor(keyOf(last.name)) };
    const listed = await listing.list(range, revision);
    const created = new Map(listed.map(({ name, createRevision }) => [name, createRevision]));
    return run.filter(({ name, createRevision }) => created.get(name) === createRevision);
  });
  const existing = new Set(found.flat());
  return [[...existing], keys.filter((key) => !existing.has(key))];
}

/** Groups neighbouring keys. */
function toRuns(keys: readonly DeletedKey[]): DeletedKey[][] {
  const runs: DeletedKey[][] = [];
  let previous = Number.NEGATIVE_INFINITY;
  for (const key of keys) {
    if (key.position - previous > MAX_GAP) runs.push([]);
    runs.at(-1)?.push(key);
    previous = key.position;
  }
  return runs;
}
