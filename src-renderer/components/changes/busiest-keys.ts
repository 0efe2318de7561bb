/** Finds the keys and folders that change most often. Each is as narrow as possible, so that it hides little else. */
import { findBusyPlaces, foldersOf, type Place } from '#common/changes/busy-places.ts';
import type { KeyChange } from '#contract/history/history.ts';
import { describeHidden, type Hidden } from '#lib/hidden.ts';

const MAX_OFFERS = 10;
const SAMPLED_REVISIONS = 2_000;
/** A busy key or folder has at least this many revisions, and this share of all. */
const MIN_CHANGES = 3;
const MIN_SHARE = 0.005;

export interface BusyKeys {
  hidden: Hidden;
  /** The share of the sampled revisions, from 0 to 1. */
  share: number;
}

/** Returns the busiest first. Creations count only if nothing else is busy, because an import is not noise. */
export function findBusiest(newestFirst: Iterable<KeyChange>): BusyKeys[] {
  const changes = sampleRevisions(newestFirst);
  const repeated = selectPlaces(changes.filter(({ kind }) => kind !== 'created'));
  return (repeated.length > 0 ? repeated : selectPlaces(changes)).map((place) => ({
    hidden: describeHidden(place.bytes, place.kind),
    share: place.changes / changes.length,
  }));
}

/** Takes one change of each revision, because what happened once is not noise, however many keys it changed. */
function sampleRevisions(changes: Iterable<KeyChange>): KeyChange[] {
  const sampled = new Map<number, KeyChange>();
  for (const change of changes) {
    if (!sampled.has(change.revision)) sampled.set(change.revision, change);
    if (sampled.size === SAMPLED_REVISIONS) break;
  }
  return [...sampled.values()];
}

function selectPlaces(changes: readonly KeyChange[]): Place[] {
  const least = Math.max(MIN_CHANGES, changes.length * MIN_SHARE);
  return findBusyPlaces(
    changes.map(({ key }) => ({ key, changes: 1, weight: 1 })),
    {
      maxPlaces: MAX_OFFERS,
      prefixesOf: foldersOf,
      isListed: (_place, _parts, rest) => rest.changes >= least,
    },
  );
}
