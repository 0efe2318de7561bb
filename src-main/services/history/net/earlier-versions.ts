/** Finds the earlier versions of rarely written keys, because the last write of a key may only repeat a harmful one. */

import { keyOf } from '#base/bytes.ts';
import type { ChangeFilter } from '#common/changes/change-filter.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import {
  byName,
  type KeyListing,
  type ListedKey,
  type PlacedKey,
  placeKeys,
} from '../../keys/revisions/key-listing.ts';
import { mapInParallel } from '../../shared/parallel.ts';

/** A key that was written more often in the listed history is listed only once. */
export const MAX_RARE_WRITES = 32;
/** Each version costs a request, so all pages together have at most this many. */
export const MAX_VERSIONS = 2_000;
const CONCURRENT_READS = 64;

interface RewrittenKeys {
  /** The keys whose earlier versions are worth reading. */
  rare: ListedKey[];
  /** The other keys that may have been written more than once. */
  busy: ListedKey[];
}

/** Divides the listed keys that were written repeatedly after revision `oldest`. Every page chooses the same ones. */
export async function divideRewrittenKeys(
  listing: KeyListing,
  listed: readonly ListedKey[],
  oldest: number,
  filter: ChangeFilter,
): Promise<RewrittenKeys> {
  const rewritten = placeKeys(
    listed,
    ({ version, createRevision, modRevision }) =>
      modRevision > oldest && version - Number(createRevision <= oldest) > 1,
  );
  const shown = sortByInterest(rewritten, filter);
  const candidates = shown.slice(0, MAX_VERSIONS);
  // A key's version also counts the writes before the listed history.
  const older = candidates.filter(({ createRevision }) => createRevision <= oldest).sort(byName);
  const firstVersions = await listing.reread(older, oldest);
  const uncounted = new Map(firstVersions.map((key) => [key?.name, key?.version]));
  const keys: RewrittenKeys = { rare: [], busy: shown.slice(MAX_VERSIONS) };
  let versions = 0;
  for (const key of candidates) {
    const writes = key.version - (uncounted.get(key.name) ?? 0);
    if (writes < 2) continue;
    if (writes <= MAX_RARE_WRITES) versions += writes - 1;
    keys[writes <= MAX_RARE_WRITES && versions <= MAX_VERSIONS ? 'rare' : 'busy'].push(key);
  }
  return keys;
}

/** Returns the versions of the keys that were written in a span, except for the given ones. */
export async function readEarlierVersions(
  listing: KeyListing,
  keys: readonly ListedKey[],
  { after, upTo }: RevisionSpan,
): Promise<ListedKey[]> {
  const lists = await mapInParallel(keys, CONCURRENT_READS, async (key) => {
    const versions: ListedKey[] = [];
    let revision = Math.min(key.modRevision - 1, upTo);
    while (revision > after && revision >= key.createRevision) {
      const version = await listing.versionAt(key, revision);
      if (version === undefined || version.modRevision <= after) break;
      versions.push(version);
      revision = version.modRevision - 1;
    }
    return versions;
  });
  return lists.flat();
}

/** Drops the hidden keys. Keys that match the search come first, and then those of quiet folders, so that a fleet of heartbeats is last. */
function sortByInterest(keys: readonly PlacedKey[], filter: ChangeFilter): PlacedKey[] {
  const sizes = new Map<string, number>();
  const shown = keys.flatMap((key) => {
    const passes = filter.testKey(keyOf(key.name));
    if (passes === false) return [];
    const folders = foldersOfName(key.name);
    for (const folder of folders) sizes.set(folder, (sizes.get(folder) ?? 0) + 1);
    return { key, folders, isMatch: passes === true };
  });
  return shown
    .map(({ folders, ...one }) => ({
      ...one,
      neighbours: folders.reduce((sum, folder) => sum + (sizes.get(folder) ?? 0), 0),
    }))
    .sort(
      (a, b) =>
        Number(b.isMatch) - Number(a.isMatch) ||
        a.neighbours - b.neighbours ||
        a.key.version - b.key.version,
    )
    .map(({ key }) => key);
}
