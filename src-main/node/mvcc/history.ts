import { currentVersion } from '../storage/schema/current.ts';
import { isDelete, revisionKey, revisionUserKey, versionOf } from '../storage/schema/revisions.ts';
import type { StateView } from '../storage/types.ts';
import { rangeContains } from './key-range.ts';
import type { Steps } from './pacer.ts';
import type { MvccRange } from './types.ts';

/** Reading changes also reads their values. Beyond this size, counting the keys is cheaper. */
const COUNT_BYTES_LIMIT = 16 * 1024 * 1024;

/**
 * Returns creations minus deletions in a range since `revision`, which must not be compacted. Returns undefined if that
 * means reading more than `maxRows` changes or too many bytes.
 */
export function* countChange(
  store: Pick<StateView, 'range'>,
  range: MvccRange,
  revision: number,
  maxRows: number,
): Steps<number | undefined> {
  let change = 0;
  let rows = 0;
  let bytes = 0;
  for (const { value } of store.range('revisions', { gte: revisionKey(revision + 1, 0) })) {
    yield value.length;
    bytes += value.length;
    if (++rows > maxRows || bytes > COUNT_BYTES_LIMIT) return undefined;
    const deleted = isDelete(value);
    if (!deleted && currentVersion(versionOf(value)) !== 1) continue;
    if (rangeContains(range, revisionUserKey(value))) change += deleted ? -1 : 1;
  }
  return change;
}
