/** Reads the versions of many keys before and after their changes. */
import type { KeyChange } from '#contract/history/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { KeyLookup } from '../keys/key-lookup.ts';
import { inParallel } from '../shared/parallel.ts';
import { isCompacted, previousUnknown, requirePrevious } from './entry.ts';

/** Limits the values in memory. */
export const LOOKUP_KEYS = 128;
const CONCURRENT_REVISIONS = 64;

export interface ChangedKey extends Pick<KeyChange, 'key' | 'revision'> {
  kind?: KeyChange['kind'];
  /** Set for the combined effect of all revisions from this one to `revision`. */
  firstRevision?: number;
}

/** A key before and after a change. */
export interface Versions extends Record<'before' | 'after', KeyValue | null> {
  /** The first revision of the change. */
  revision: number;
}

/** Returns the versions of each change. The keys of one revision share their requests. Throws Compacted. */
export async function readVersions(
  lookup: KeyLookup,
  changes: readonly ChangedKey[],
  signal?: AbortSignal,
): Promise<Versions[]> {
  const found = new Map<ChangedKey, Versions>();
  const groups = [...Map.groupBy(changes, ({ revision }) => revision)];
  await inParallel(groups, CONCURRENT_REVISIONS, async ([last, some]) => {
    const first = some[0]?.firstRevision ?? last;
    const areDeleted = some.every(({ kind }) => kind === 'deleted');
    const [befores, afters] = await Promise.all([
      readAt(lookup, some, first - 1, first, signal),
      areDeleted ? [] : readAt(lookup, some, last, first, signal),
    ]);
    for (const [i, change] of some.entries()) {
      const [before, after] = [befores[i] ?? null, afters[i] ?? null];
      requirePrevious(before, after, first);
      // The caller's keys may come from the history of a cluster that has been replaced since.
      if (after !== null && after.modRevision < first) throw previousUnknown(first);
      found.set(change, { before, after, revision: first });
    }
  });
  return changes.flatMap((change) => found.get(change) ?? []);
}

/** The error of a compaction names the `changed` revision. */
export function readAt(
  lookup: KeyLookup,
  changes: readonly ChangedKey[],
  at: number,
  changed: number,
  signal?: AbortSignal,
): Promise<(KeyValue | null)[]> {
  const keys = changes.map(({ key }) => key);
  return lookup.find(keys, at, signal ? { signal } : {}).catch((error: unknown) => {
    throw isCompacted(error) ? previousUnknown(changed) : error;
  });
}
