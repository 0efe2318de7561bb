/** Keeps the last long list of a cluster's keys, from which the lists of earlier revisions follow with few reads. */
import type { KeyRange } from '#base/bytes.ts';
import type { Disposable } from '#base/disposable.ts';
import { crosses } from '#base/threshold.ts';
import { contains, type Span } from '#common/users/spans.ts';
import {
  byName,
  groupNeighbours,
  type KeyListing,
  type ListedKey,
  placeKeys,
} from '../../keys/revisions/key-listing.ts';

/** A shorter list is quick to read again, and must not replace a long one. */
export const MIN_KEPT_KEYS = 2_000;
/** Frees a list that is no longer used. */
const KEEP_MS = 5 * 60_000;
/** One more request takes about as long as listing this many keys. */
const KEYS_PER_REQUEST = 50;

interface KeptList {
  spans: readonly Span[];
  revision: number;
  keys: readonly ListedKey[];
}

export class ListCache implements Disposable {
  #kept: KeptList | null = null;
  #timer: NodeJS.Timeout | undefined;

  /** Returns whether `list` can probably do without listing all keys. */
  covers({ spans }: KeyListing, revision: number): boolean {
    const kept = this.#kept;
    if (kept === null || kept.revision < revision) return false;
    return (
      spans.every((span) => contains(kept.spans, span)) &&
      kept.spans.every((span) => contains(spans, span))
    );
  }

  /** Returns exactly what `listing.list` would. The range must contain all ranges of the listing. */
  async list(
    listing: KeyListing,
    range: KeyRange,
    revision: number,
  ): Promise<readonly ListedKey[]> {
    const kept = this.covers(listing, revision) ? this.#kept : null;
    if (kept !== null && (await isSameHistory(listing, range, kept))) {
      this.#timer?.refresh();
      return kept.revision === revision ? kept.keys : listEarlier(listing, range, kept, revision);
    }
    const keys = await listing.list(range, revision);
    if (crosses('history: long list of keys', keys.length >= MIN_KEPT_KEYS)) {
      this.dispose();
      this.#kept = { spans: listing.spans, revision, keys };
      this.#timer = setTimeout(() => this.dispose(), KEEP_MS).unref();
    }
    return keys;
  }

  dispose(): void {
    clearTimeout(this.#timer);
    this.#kept = null;
  }
}

/** A restored cluster can keep its ID, but it has another last write or another number of keys at that revision. */
async function isSameHistory(
  listing: KeyListing,
  range: KeyRange,
  { revision, keys }: KeptList,
): Promise<boolean> {
  const last = keys.reduce((a, b) => (a.modRevision > b.modRevision ? a : b));
  try {
    const [found, count] = await Promise.all([
      listing.versionAt(last, revision),
      listing.count(range, revision),
    ]);
    return (
      count === keys.length &&
      found?.modRevision === last.modRevision &&
      found.version === last.version
    );
  } catch {
    // The revision may no longer exist. Any other failure recurs when the keys are listed.
    return false;
  }
}

/** Reads only the keys that were written or deleted between the two revisions. */
async function listEarlier(
  listing: KeyListing,
  range: KeyRange,
  later: KeptList,
  revision: number,
): Promise<ListedKey[]> {
  const keys = later.keys.filter(({ createRevision }) => createRevision <= revision);
  const rewritten = placeKeys(keys, ({ modRevision }) => modRevision > revision);
  if (groupNeighbours(rewritten).length * KEYS_PER_REQUEST > keys.length)
    return listing.list(range, revision);
  const [versions, deleted] = await Promise.all([
    listing.reread(rewritten, revision),
    listing.findOthers(range, revision, keys),
  ]);
  const unchanged = keys.filter(({ modRevision }) => modRevision <= revision);
  return [...unchanged, ...versions.flatMap((key) => key ?? []), ...deleted].sort(byName);
}
