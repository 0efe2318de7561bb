import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';

/** The maximum number of deleted keys returned, most recently deleted first. */
export const MAX_DELETED_KEYS = 500;

export const DELETED_KEY_CALLS = {
  /** Lists the deleted keys below a prefix that do not exist now, by replaying history from the server. */
  'keys.deleted': {
    input: inCluster({ prefix: keyBytes, ifExpensive }),
    output: gives<DeletedKeys>(),
    effect: 'read',
    cost: 'store',
    needs: 'history',
  },
} as const satisfies Calls;

export interface DeletedKey {
  key: Uint8Array;
  /** The revision of the deletion. The key's last value is at the previous revision. */
  deletedRevision: number;
}

export interface DeletedKeys {
  /** Newest deletion first. */
  keys: DeletedKey[];
  /** Earlier deletions are unknown; 0 if nothing was compacted. */
  compactedAt: number;
  /** False if older deletions may be missing, because there were too many or the search timed out. */
  isComplete: boolean;
}
