/** Calls on recorded operations, which stay on disk until the user dismisses them. */

import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import { type BulkAction, type BulkProgress, type BulkSkippedKey, bulkId, stays } from './bulk.ts';

/** The number of finished bulk operations that are kept per cluster. */
export const MAX_OPERATIONS_KEPT = 10;
/** Changes to single keys, and their undos, have their own limits, so that they never displace a bulk operation. */
export const MAX_EDITS_KEPT = 50;
export const MAX_EDIT_BYTES_KEPT = 16 * 1024 * 1024;

export type EditVerb = 'create' | 'save' | 'delete';

export const KEY_OPERATION_CALLS = {
  /** Deletes an operation and its undo data. Throws FailedPrecondition while it is running. */
  'keys.forget': {
    input: inCluster({ id: bulkId }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const KEY_OPERATION_STREAMS = {
  /** Sends all operations, newest first, immediately and whenever one makes progress. */
  'keys.operations': { input: inCluster({}), output: gives<KeyOperation[]>(), effect: 'app' },
  /** Resumes a cancelled or interrupted operation or undo. */
  'keys.resume': {
    input: inCluster({ id: bulkId, stays, ifExpensive }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
  /** Lists the keys that an operation skipped, in pages. */
  'keys.skipped': {
    input: inCluster({ id: bulkId }),
    output: gives<SkippedKey[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

/**
 * `interrupted`: an error stopped it, or the app exited. `superseded`: it is an undo or a redo, and an earlier operation
 * of its chain has been undone again since.
 */
export type OperationState =
  | 'running'
  | 'done'
  | 'cancelled'
  | 'interrupted'
  | 'partlyUndone'
  | 'undone'
  | 'superseded'
  | 'unreadable';

export interface KeyOperation {
  id: string;
  state: OperationState;
  /**
   * unreadable: the journal is corrupt or from a later version. `error` has the cause, and it can only be dismissed.
   */
  kind: BulkAction['kind'] | 'import' | 'edit' | 'apply' | 'undo' | 'unreadable';
  /** null for an import, an edit or an undo. */
  action: BulkAction | null;
  /** The first few of the `targetCount` folders and keys that the operation covers. */
  targets: { key: Uint8Array; isPrefix: boolean }[];
  targetCount: number;
  /** Set for an edit, and for its undos and redos. If `count` keys were saved together, `key` is the first. */
  edit?: { verb: EditVerb; key: Uint8Array; count?: number };
  /** Set for another operation on one key, and for its undos and redos. MAX_EDITS_KEPT of them are kept, besides the edits. */
  isForOneKey?: true;
  /** The name of an imported file, if it is known. */
  file?: string;
  /** Set for an undo that applies the original change again. */
  isRedo?: boolean;
  /** For applied differences: the prefix that was written, and their source. Revision 0 was the current one. */
  applied?: { prefix: Uint8Array; source: { name: string; prefix: Uint8Array; revision: number } };
  /** For applied differences that revert one revision: that revision. */
  reverts?: number;
  /** The number of reverted revisions, if there are several. `reverts` is then the newest. */
  revertCount?: number;
  /** For an undo: the operation that it reverts. */
  undoes: string | null;
  startedAtMs: number;
  /** The number of keys processed so far, out of `total`. */
  scanned: number;
  total: number;
  progress: BulkProgress;
  /** 2 for a move and its undo, which change both the source and the target. */
  writesPerKey: 1 | 2;
  isRunning: boolean;
  /** The process that runs the operation, if that is not the one that lists it. */
  pid?: number;
  /** The operation can be resumed: it was cancelled or interrupted, and none of its writes is undone. */
  canResume: boolean;
  /** The error that stopped the operation, if any. */
  error: string | null;
}

export interface SkippedKey extends BulkSkippedKey {
  /**
   * changed: the key was modified or deleted. leaseEnded: its lease has expired. tooLarge: the cluster rejects its
   * size.
   */
  why: 'changed' | 'leaseEnded' | 'tooLarge';
}
