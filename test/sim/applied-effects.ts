import { idToHex } from '#base/bytes.ts';
import { currentLease, versionValue } from '#node/storage/schema/current.ts';
import {
  isDelete,
  revisionKey,
  revisionUserKey,
  versionOf,
} from '#node/storage/schema/revisions.ts';
import type { StateStore } from '#node/storage/types.ts';
import type { AppliedWrite } from './history.ts';

/** Returns the changes of a revision according to a member's own history. */
export function effectsAt(store: StateStore, revision: number): AppliedWrite['effects'] {
  const bounds = { gte: revisionKey(revision, 0), lt: revisionKey(revision + 1, 0) };
  const effects: AppliedWrite['effects'] = [];
  for (const { value: row } of store.range('revisions', bounds)) {
    const key = revisionUserKey(row).toString('latin1');
    if (isDelete(row)) {
      effects.push({ type: 'delete', key, value: '', lease: '0' });
      continue;
    }
    const current = versionOf(row);
    const lease = currentLease(current);
    effects.push({
      type: 'put',
      key,
      value: versionValue(current).toString('latin1'),
      lease: lease === 0n ? '0' : idToHex(lease),
    });
  }
  return effects;
}
