/**
 * A run is a sequence of consecutive revisions that each list one key, as a script writes them. A gap may be the creation
 * or the deletion of a short-lived key, which only the dense samples of small pages would find.
 */
import type { RevisionSpan } from '#contract/history/history.ts';
import type { NetRevision } from './net-search.ts';

/** A sample counts all keys, so this limit keeps the cost of a run proportional to its length. */
const COUNTED_KEYS_PER_REVISION = 50;
/** Small pages have about this many revisions for each sample. */
const MIN_SAMPLE_STEP = 40;

/** Returns the revision before the run that ends at `upTo`. */
export function findRunStart(
  revisions: ReadonlyMap<number, NetRevision>,
  upTo: number,
  maxRun: number,
): number {
  for (let revision = upTo; revision > upTo - maxRun; revision--) {
    const known = revisions.get(revision);
    if (known === undefined || known.written.length + known.deletedCount > 1) return revision;
  }
  return upTo - maxRun;
}

/** Returns evenly spaced revisions, because a write may be a transaction that also created or deleted a short-lived key. */
export function sampleRun({ after, upTo }: RevisionSpan, keyCount: number): number[] {
  const step = Math.max(MIN_SAMPLE_STEP, Math.ceil(keyCount / COUNTED_KEYS_PER_REVISION));
  const length = Math.floor((upTo - after) / step);
  return Array.from({ length }, (_, i) => upTo - (i + 1) * step);
}
