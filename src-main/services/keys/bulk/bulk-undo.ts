/** Inverts an operation: each key is restored to its previous state, unless it has changed since. */

import { nameOf } from '#base/bytes.ts';
import type { BulkChange, BulkStep } from '../bulk-change.ts';
import type { OperationFile } from './operation-file.ts';
import type { OwnWrites } from './own-writes.ts';

/** The next step to undo, as a position in the journal of the original operation. */
interface UndoPosition {
  entry: number;
  step: number;
}

/** What has happened to the keys of an operation since it wrote them. */
export class LaterWrites {
  /** The last write of each step by an undo or a redo. */
  readonly #steps = new Map<string, { revision: number; isUndone: boolean }>();
  readonly #deletions: ReadonlyMap<string, number>;
  readonly #own: OwnWrites | undefined;

  /** `deletions` has the revision at which each key was last deleted, except by the operation or an undone step. */
  constructor(own?: OwnWrites, deletions: ReadonlyMap<string, number> = new Map()) {
    this.#own = own;
    this.#deletions = deletions;
  }

  /** Adds the writes of an earlier undo of the operation or, without `isUndone`, of a redo. */
  async add(journal: OperationFile, isUndone: boolean): Promise<void> {
    for await (const { steps, revision } of journal.done()) {
      const write = { revision, isUndone };
      for (const name of steps.map(stepName)) {
        if (revision > (this.#steps.get(name)?.revision ?? 0)) this.#steps.set(name, write);
      }
    }
  }

  lastWriteOf(step: BulkStep): { revision: number; isUndone: boolean } | undefined {
    return this.#steps.size === 0 ? undefined : this.#steps.get(stepName(step));
  }

  /**
   * Adapts the conditions of a step. A key that a later undo has returned is expected at the revision of that undo. A key
   * that was deleted again stays deleted, so it gets a condition that no key can meet.
   */
  guard(undo: BulkStep, writtenAt = this.lastWriteOf(undo)?.revision ?? 0): BulkStep {
    const expected = ({ key, old, expectModRevision }: BulkChange): number => {
      if (old !== null) return this.#own?.lastReturnTo(key, expectModRevision) ?? expectModRevision;
      const deletedAt = this.#deletions.get(nameOf(key)) ?? 0;
      return deletedAt > writtenAt ? deletedAt : expectModRevision;
    };
    const changes = undo.changes.map((one) => ({ ...one, expectModRevision: expected(one) }));
    return { ...undo, changes };
  }
}

/** Yields the inverse of each step that is in effect. */
export async function* undoSteps(
  undone: OperationFile,
  { entry: first, step: firstStep }: UndoPosition = { entry: 1, step: 0 },
  later = new LaterWrites(),
): AsyncGenerator<BulkStep> {
  for await (const { entry, steps, revision } of undone.done(first)) {
    for (const [index, step] of steps.entries()) {
      const last = later.lastWriteOf(step);
      if ((entry === first && index < firstStep) || last?.isUndone) continue;
      const writtenAt = last?.revision ?? revision;
      const changes = step.changes.flatMap((change) => inverse(change, writtenAt));
      yield later.guard({ changes, cursor: { entry, step: index + 1 } }, writtenAt);
    }
  }
}

function inverse({ key, put, old }: BulkChange, writtenAt: number): BulkChange[] {
  if (put === 'stays') return [];
  return [{ key, expectModRevision: put === null ? 0 : writtenAt, put: old, old: put }];
}

/** Returns a name that a step shares with its inverse. */
function stepName({ changes }: BulkStep): string {
  return JSON.stringify(changes.flatMap(({ key, put }) => (put === 'stays' ? [] : nameOf(key))));
}
