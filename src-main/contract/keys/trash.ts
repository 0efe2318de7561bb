import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes } from '../fields.ts';

/** Deleted keys that are told at most, the newest deletions first. */
export const MAX_TRASH = 500;

export const KEY_TRASH_CALLS = {
  /** Keys below a prefix that were deleted and are not there now: the server replays its history. */
  'keys.trash': {
    input: inCluster({ prefix: keyBytes }),
    output: gives<KeyTrash>(),
    effect: 'read',
  },
} as const satisfies Calls;

export interface DeletedKey {
  key: Uint8Array;
  /** The revision of the deletion; its last value is that of the revision before. */
  deletedRevision: number;
}

export interface KeyTrash {
  /** Newest deletion first. */
  keys: DeletedKey[];
  /** Deletions before this are not known; 0: nothing was compacted. */
  compactedAt: number;
  /** False: older ones may be missing. There are more, or the search took too long. */
  isComplete: boolean;
}
