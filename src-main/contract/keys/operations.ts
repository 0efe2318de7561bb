/** Operations on many keys as things of their own: on disk until they are put away. */
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import { type BulkAction, type BulkLeftAlone, type BulkProgress, bulkId, stays } from './bulk.ts';

/** Ended operations that are kept for each cluster, the newest ones. */
export const MAX_OPERATIONS_KEPT = 10;

export const KEY_OPERATION_CALLS = {
  /** Takes an operation off the list, with all that it takes to undo it. FailedPrecondition while it runs. */
  'keys.putAway': {
    input: inCluster({ id: bulkId }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const KEY_OPERATION_STREAMS = {
  /** All that there are, the newest first: at once, and whenever one of them comes further. */
  'keys.operations': { input: inCluster({}), output: gives<KeyOperation[]>(), effect: 'app' },
  /** Does the rest of one that was cancelled or cut off, an undoing as well. */
  'keys.goOn': {
    input: inCluster({ id: bulkId, stays }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
  },
  /** Every key that it left alone, in pages. */
  'keys.leftAlone': {
    input: inCluster({ id: bulkId }),
    output: gives<LeftKey[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface KeyOperation {
  id: string;
  /** unreadable: its journal is damaged or from a later version. `error` has the cause; it can only be removed. */
  kind: BulkAction['kind'] | 'import' | 'undo' | 'unreadable';
  /** null: an import or an undoing. */
  action: BulkAction | null;
  /** What it is about: folders and keys, the first ones of so many. */
  places: { key: Uint8Array; isPrefix: boolean }[];
  placeCount: number;
  /** Of an undoing: the operation that is put back. */
  undoes: string | null;
  startedAtMs: number;
  /** Keys that it has come past, of so many. */
  looked: number;
  total: number;
  progress: BulkProgress;
  /** 2 of a move and of its undoing: each key is changed at both places. */
  writesPerKey: 1 | 2;
  isRunning: boolean;
  /** It was ended early: by somebody, by an error, or with the app. */
  canGoOn: boolean;
  /** What ended it, if that was an error. */
  error: string | null;
}

export interface LeftKey extends BulkLeftAlone {
  /** changed: by somebody else since. leaseEnded: it would be gone by now. tooLarge: for the cluster. */
  why: 'changed' | 'leaseEnded' | 'tooLarge';
}
