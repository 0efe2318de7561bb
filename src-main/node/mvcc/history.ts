import { currentVersion } from '../storage/schema/current.ts';
import { isDelete, revisionKey, revisionUserKey, versionOf } from '../storage/schema/revisions.ts';
import type { StateStore, StateView } from '../storage/types.ts';
import { rangeContains } from './key-range.ts';
import type { Pacer } from './pacer.ts';
import type { MvccRange } from './types.ts';
import { searchVersions } from './versions.ts';

/** Reading changes also reads their values. Beyond this size, counting the keys is cheaper. */
const COUNT_BYTES_LIMIT = 16 * 1024 * 1024;

/**
 * Counts the keys in a range at `revision`. It scans in slices, because a million keys take seconds, and blocking that
 * long would cost a leader its leadership.
 */
export async function countInSlices(
  view: StateView,
  range: MvccRange,
  revision: number,
  pacer: Pacer,
): Promise<number> {
  let count = 0;
  for (const found of searchVersions(view, range, revision)) {
    if (found !== undefined) count++;
    if (pacer.spend(found?.key.length ?? 0)) await pacer.nextSlice();
  }
  return count;
}

/**
 * Returns creations minus deletions in a range since `revision`, which must not be compacted. Returns undefined if that
 * means reading more than `maxRows` changes or too many bytes.
 */
export function countChange(
  store: StateStore,
  range: MvccRange,
  revision: number,
  maxRows: number,
): number | undefined {
  let change = 0;
  let rows = 0;
  let bytes = 0;
  for (const { value } of store.range('revisions', { gte: revisionKey(revision + 1, 0) })) {
    bytes += value.length;
    if (++rows > maxRows || bytes > COUNT_BYTES_LIMIT) return undefined;
    const deleted = isDelete(value);
    if (!deleted && currentVersion(versionOf(value)) !== 1) continue;
    if (rangeContains(range, revisionUserKey(value))) change += deleted ? -1 : 1;
  }
  return change;
}
