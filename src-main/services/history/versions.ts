/** Reads the versions of many keys before and after their changes. */

import { hasCode } from '#base/errors.ts';
import { crosses } from '#base/threshold.ts';
import type { KeyChange } from '#contract/history/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { KeyLookup } from '../keys/key-lookup.ts';
import { inParallel } from '../shared/parallel.ts';
import { previousUnknown, requirePrevious } from './entry.ts';

/** Limits the values in memory. */
export const LOOKUP_KEYS = 128;
const CONCURRENT_REVISIONS = 64;
/** Fewer revisions are read in one round trip, so a shared read would save no time. */
const MIN_SHARED_REVISIONS = 16;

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

/**
 * Returns the versions of each change. The keys of one revision share their requests. `later` has the key of each change
 * at a later revision, if the caller reads that anyway. Throws Compacted.
 */
export async function readVersions(
  lookup: KeyLookup,
  changes: readonly ChangedKey[],
  signal?: AbortSignal,
  later?: Promise<readonly (KeyValue | null)[]>,
): Promise<Versions[]> {
  const hasMany = new Set(changes.map(({ revision }) => revision)).size >= MIN_SHARED_REVISIONS;
  const found =
    later !== undefined && crosses('history: changes in many revisions', hasMany)
      ? await readSingleWrites(lookup, changes, await later, signal)
      : new Map<ChangedKey, Versions>();
  const unread = changes.filter((change) => !found.has(change));
  const groups = [...Map.groupBy(unread, ({ revision }) => revision)];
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

/**
 * A script that overwrites each key in its own revision would cost two requests per key. This reads all keys before the
 * oldest change instead, and returns the changes whose version numbers prove that no other write lies between.
 */
async function readSingleWrites(
  lookup: KeyLookup,
  changes: readonly ChangedKey[],
  later: readonly (KeyValue | null)[],
  signal?: AbortSignal,
): Promise<Map<ChangedKey, Versions>> {
  const found = new Map<ChangedKey, Versions>();
  const writes = changes.flatMap((change, i) => {
    const after = later[i];
    const isLastWrite = after?.modRevision === change.revision && after.version > 1;
    return isLastWrite && change.firstRevision === undefined ? { change, after } : [];
  });
  if (writes.length === 0) return found;
  const oldest = Math.min(...writes.map(({ change }) => change.revision));
  const keys = writes.map(({ change }) => change);
  const earlier = await readAt(lookup, keys, oldest - 1, oldest, signal);
  for (const [i, { change, after }] of writes.entries()) {
    const before = earlier[i];
    if (before?.createRevision !== after.createRevision) continue;
    if (before.version + 1 === after.version) {
      found.set(change, { before, after, revision: change.revision });
    }
  }
  return found;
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
    throw hasCode(error, 'Compacted') ? previousUnknown(changed) : error;
  });
}
