/** The progress of a bulk operation, and how each transaction advances it. */

import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import { type BulkStep, type Cursor, sizeOf } from '../bulk-change.ts';

/** Conflicts that are reported by name. All conflicts are counted and journaled. */
export const MAX_CONFLICTS_NAMED = 20;

export interface RunProgress
  extends Omit<BulkProgress, 'id' | 'canUndo' | 'left' | 'undone' | 'undoneUncertain'> {
  /** Null before the first step. */
  cursor: Cursor | null;
  /** Number of keys processed, including skipped keys. */
  processed: number;
  /** Number of keys, out of `total`, that the source has not read yet. */
  unread: number;
  total: number;
  /** The message of the error that stopped the operation. */
  error: string | null;
  /** How many of the `unverified` keys count as unchanged. An undo does not restore them. */
  unverifiedSkips?: number;
}

export const NOTHING_DONE: RunProgress = {
  cursor: null,
  processed: 0,
  unread: 0,
  total: 0,
  error: null,
  changed: 0,
  conflicts: 0,
  conflictSample: [],
  transactions: 0,
  revision: 0,
  ended: null,
  uncertain: 0,
  leaseEnded: 0,
};

/** Steps that were skipped because a condition failed. */
export interface SkippedSteps {
  keys: readonly SkippedKey[];
  /** Number of keys that the steps would have changed. */
  size: number;
}

/** The position of the source after a batch, whether its steps were applied or skipped. */
export interface SourcePosition {
  cursor: Cursor;
  /** Number of unread keys after the batch; `total` is the number before it. */
  unread: number;
  total: number;
}

/** The steps of one transaction, and the steps that were removed from it as skipped. */
export interface Attempt {
  steps: readonly BulkStep[];
  skipped: SkippedSteps;
  position: SourcePosition;
  /** A revision that the cluster had reached before the transaction was first sent. It can be applied only later. */
  sentAfter?: number | undefined;
  /** Set if it may also have been applied before `sentAfter`, which the history could not show. */
  isUndecided?: true | undefined;
}

/**
 * Returns the progress after an attempt. Applied and skipped steps are counted in one update, because the operation can
 * be interrupted at any moment.
 */
export function progressAfter(
  progress: RunProgress,
  { steps, skipped, position: { cursor, unread, total } }: Attempt,
  revision: number | null,
): RunProgress {
  const changed = sizeOfAll(steps);
  const conflicts = skipped.keys.filter(({ why }) => why === 'changed');
  const tooLarge =
    (progress.tooLarge ?? 0) + skipped.keys.filter(({ why }) => why === 'tooLarge').length;
  const isDone = revision !== null;
  return {
    ...progress,
    cursor,
    unread,
    total: Math.max(progress.total, total),
    processed: progress.processed + changed + skipped.size,
    changed: progress.changed + changed,
    transactions: progress.transactions + (isDone ? 1 : 0),
    revision: Math.max(progress.revision, revision ?? 0),
    conflicts: progress.conflicts + conflicts.length,
    conflictSample: [...progress.conflictSample, ...conflicts].slice(0, MAX_CONFLICTS_NAMED),
    leaseEnded: progress.leaseEnded + skipped.keys.filter(({ why }) => why === 'leaseEnded').length,
    ...(tooLarge > 0 && { tooLarge }),
  };
}

/** Records that these attempts get an outcome without proof. */
export function addUnverified(
  progress: RunProgress,
  guesses: readonly { attempt: Attempt; isApplied: boolean }[],
): RunProgress {
  const count = (some: typeof guesses) => sizeOfAll(some.flatMap(({ attempt }) => attempt.steps));
  if (count(guesses) === 0) return progress;
  const { unverified = 0, unverifiedSkips = 0 } = progress;
  return {
    ...progress,
    unverified: unverified + count(guesses),
    unverifiedSkips: unverifiedSkips + count(guesses.filter(({ isApplied }) => !isApplied)),
  };
}

export function positionAfter(batch: readonly BulkStep[]): SourcePosition {
  const { cursor, unread = 0 } = batch.at(-1) as BulkStep;
  return { cursor, unread, total: (batch[0]?.unread ?? unread) + 1 };
}

export function sizeOfAll(steps: readonly BulkStep[]): number {
  return steps.reduce((sum, step) => sum + sizeOf(step), 0);
}
