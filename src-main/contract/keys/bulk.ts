import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, leaseId, nonEmptyKey, revision } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import { MAX_TTL_SECONDS } from '../leases/lease-time.ts';
import { MAX_BULK_KEYS, MAX_BULK_RANGES } from './bulk-limits.ts';
import { type PlanPreview, planRules } from './plan.ts';

export { MAX_BULK_SAMPLE } from './bulk-limits.ts';

/** The finished preview has all keys in its `sample`, as far as they fit into 32 MiB. */
export const listsAll = z.boolean().optional();

const key = nonEmptyKey;

/** All keys with a prefix or, with `rangeEnd`, the half-open range that starts at `prefix`. */
const range = { prefix: keyBytes, rangeEnd: keyBytes.optional() };

export const bulkScope = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('keys'), keys: z.array(key).min(1).max(MAX_BULK_KEYS) }).strict(),
  z.object({ kind: z.literal('prefix'), ...range }).strict(),
  /** A selection of folders, partial folders and individual keys. */
  z
    .object({
      kind: z.literal('several'),
      ranges: z.array(z.object(range).strict()).min(1).max(MAX_BULK_RANGES),
      keys: z.array(key).max(MAX_BULK_KEYS),
    })
    .strict(),
]);

/** Every key must start with `from`, which is replaced by `to`. */
const renaming = { from: keyBytes, to: keyBytes };

const action = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('delete') }).strict(),
  z.object({ kind: z.literal('copy'), ...renaming }).strict(),
  z.object({ kind: z.literal('move'), ...renaming }).strict(),
  /** null detaches the keys from their leases or, with `ttl`, attaches them to one new lease, which the run grants. */
  z
    .object({
      kind: z.literal('lease'),
      lease: leaseId.nullable(),
      ttl: z.number().int().min(1).max(MAX_TTL_SECONDS).optional(),
    })
    .strict(),
]);

export type BulkScope = z.output<typeof bulkScope>;
export type BulkRange = Extract<BulkScope, { kind: 'several' }>['ranges'][number];
export type BulkAction = z.output<typeof action>;

export const bulkId = z.string().regex(/^b[0-9]{1,9}$/);

/** Keeps the operation running after the stream closes. Otherwise closing cancels it between two transactions. */
export const stays = z.boolean().default(false);

export const KEY_BULK_CALLS = {
  /** Cancels a running operation between two transactions. */
  'keys.bulkCancel': {
    input: inCluster({ id: bulkId }),
    output: gives<Record<string, never>>(),
    // Cancelling must also work on a read-only or guarded cluster.
    effect: 'app',
  },
  /** Previews the undo of an operation without changing anything. */
  'keys.undoCheck': {
    input: inCluster({ id: bulkId, ifExpensive, listsAll, rules: planRules }),
    output: gives<PlanPreview>(),
    effect: 'read',
    cost: 'result',
  },
} as const satisfies Calls;

export const KEY_BULK_STREAMS = {
  /** Previews an operation without changing anything. Closing the stream cancels it. */
  'keys.bulkCheck': {
    input: inCluster({
      scope: bulkScope,
      action,
      rules: planRules,
      /** The maximum number of keys in `sample`. The default is MAX_BULK_SAMPLE. */
      sampleSize: z.number().int().min(0).max(1_000).optional(),
      listsAll,
      /** The revision at which a search found the keys. The preview and its run skip those that were written later. */
      matchedAt: revision.optional(),
    }),
    output: gives<PlanPreview>(),
    effect: 'read',
    cost: 'result',
  },
  /**
   * Runs the operation as previewed at `revision`, and skips keys that have changed since. Closing the stream cancels
   * it between two transactions, unless `stays` is set.
   */
  'keys.bulkRun': {
    input: inCluster({
      scope: bulkScope,
      action,
      rules: planRules,
      revision: revision.refine((r) => r > 0, 'expected a revision above 0'),
      stays,
    }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
  /** Undoes an operation, and skips keys that have changed since. Calling it again resumes an interrupted undo. */
  'keys.bulkUndo': {
    input: inCluster({ id: bulkId, stays, ifExpensive, rules: planRules }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
  /** Reports the snapshot, if any, that `keys.undoCheck`, `keys.bulkUndo` or `keys.resume` downloads for this `id`. */
  'keys.undoDownload': {
    input: inCluster({ id: bulkId }),
    output: gives<UndoDownload>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface UndoDownload {
  bytes: number;
  totalBytes: number;
}

export interface BulkSkippedKey {
  key: Uint8Array;
  expectModRevision: number;
  /** 0 if the key does not exist. */
  modRevision: number;
}

export interface BulkProgress {
  id: string;
  /** The number of keys whose change is confirmed. A moved key counts twice, for its source and its target. */
  changed: number;
  /** Keys that were skipped because they changed after the preview. */
  conflicts: number;
  conflictSample: BulkSkippedKey[];
  transactions: number;
  /** The revision of the last transaction; 0 if there was none. */
  revision: number;
  ended: 'done' | 'cancelled' | 'failed' | null;
  /**
   * Once the operation has stopped: the most keys that it may have changed besides `changed`, counted in the same way.
   * Their responses were lost, or the app exited. A resume or an undo checks them.
   */
  uncertain: number;
  /**
   * By how many keys `changed` may be wrong, if any, counted in the same way. Their response was lost, they are missing or
   * have changed again, and the history was compacted before it could show who changed them.
   */
  unverified?: number;
  /**
   * For an undo: it could not check whether another client has re-created and deleted any of its keys since. Such keys
   * are restored too.
   */
  mayRestoreDeleted?: true;
  /** How many of the `changed` keys are undone at present, if any, counted in the same way. */
  undone?: number;
  /** By how many keys `undone` may be wrong, because an undo or a redo has stopped with writes in flight. */
  undoneUncertain?: number;
  canUndo: boolean;
  /** Keys that were skipped because their lease has ended. */
  leaseEnded: number;
  /** Keys that were skipped because a request with only that key exceeds a size limit, if any. */
  tooLarge?: number;
  /** For an undo or an import that has stopped: how many keys it has deleted without moving them, if any. */
  deleted?: number;
  /** For an undo that has stopped: keys that are not restored yet. Undoing the operation again resumes it. */
  left?: number;
}
