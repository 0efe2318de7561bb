import { decodeCompaction, META_COMPACTION } from '../storage/schema/meta.ts';
import {
  isDelete,
  revisionKey,
  revisionMain,
  revisionSub,
  revisionUserKey,
} from '../storage/schema/revisions.ts';
import type { Row, StateView } from '../storage/types.ts';
import type { Pacer } from './pacer.ts';
import { isNewestAt } from './versions.ts';

/**
 * Yields the rows of `revisions` that survive the scheduled compaction, by the same rule as Compactor. The result is
 * the same on every member, regardless of compaction progress.
 */
export async function* compactedRows(
  view: StateView,
  pacer: Pacer,
): AsyncGenerator<Row, undefined> {
  const meta = view.get('meta', META_COMPACTION);
  const { scheduled, finished } =
    meta === undefined ? { scheduled: 0, finished: 0 } : decodeCompaction(meta);
  const isRemoved = ({ key, value }: Row): boolean => {
    const main = revisionMain(key);
    if (main > scheduled) return false;
    if (isDelete(value)) return main < scheduled;
    const version = { key: revisionUserKey(value), main, sub: revisionSub(key) };
    return !isNewestAt(view, version, scheduled);
  };
  if (finished < scheduled) {
    for (const row of view.range('revisions', { lt: revisionKey(scheduled + 1, 0) })) {
      if (!isRemoved(row)) yield row;
      if (pacer.spend(row.value.length)) await pacer.nextSlice();
    }
  }
  const from = finished < scheduled ? revisionKey(scheduled + 1, 0) : revisionKey(0, 0);
  for (const row of view.range('revisions', { gte: from })) {
    yield row;
    if (pacer.spend(row.value.length)) await pacer.nextSlice();
  }
  return undefined;
}
