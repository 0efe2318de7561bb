/** Inverts an operation: each key is restored to its previous state, unless it has changed since. */

import type { BulkChange, BulkStep } from '../bulk-change.ts';
import { nameOf } from '../key-lookup.ts';
import type { OperationFile } from './operation-file.ts';

/** The next step to undo, as a position in the journal of the original operation. */
interface UndoPosition {
  entry: number;
  step: number;
}

/**
 * Yields the inverse steps. `since` maps keys that other clients deleted after the operation to the deletion's
 * revision.
 */
export async function* undoSteps(
  undone: OperationFile,
  { entry: first, step: firstStep }: UndoPosition = { entry: 1, step: 0 },
  since: ReadonlyMap<string, number> = new Map(),
): AsyncGenerator<BulkStep> {
  for await (const { entry, steps, revision } of undone.done(first)) {
    for (const [step, { changes }] of steps.entries()) {
      if (entry === first && step < firstStep) continue;
      const cursor = { entry, step: step + 1 };
      yield { changes: changes.flatMap((change) => inverse(change, revision, since)), cursor };
    }
  }
}

function inverse(
  { key, put, old }: BulkChange,
  revision: number,
  since: ReadonlyMap<string, number>,
): BulkChange[] {
  if (put === 'stays') return [];
  if (put !== null) return [{ key, expectModRevision: revision, put: old, old: put }];
  const deletedAt = since.get(nameOf(key)) ?? 0;
  // A key that another client deleted later stays deleted: no key can meet this condition.
  const expectModRevision = deletedAt > revision ? deletedAt : 0;
  return [{ key, expectModRevision, put: old, old: null }];
}
