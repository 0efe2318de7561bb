/**
 * The one definition of an operation's state, from which its label, its counts and its possible next steps follow.
 *
 * An undo is an operation too, so an operation and its undos form a tree. An undo reverts writes of its parent, and
 * its own undos return them. An operation gets a second undo if the first cannot be resumed. The second supersedes the
 * first and everything below it, so no write is reverted twice, and the counts need no list of keys.
 */
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { OperationState } from '#contract/keys/operations.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import type { RunProgress } from './bulk-progress.ts';
import type { OperationHeader } from './operation-header.ts';

export interface StoredOperation {
  id: string;
  header: OperationHeader;
  progress: RunProgress;
  /** The user has dismissed it, but the state of its parent depends on it. */
  isHidden?: boolean;
}

/** A stored operation in its tree. Counts are writes, of which a moved key has two. */
export class Operation {
  readonly id: string;
  readonly header: OperationHeader;
  progress: RunProgress;
  readonly isHidden: boolean;
  readonly isRunning: boolean;
  /** The operation that this one undoes, if that is still stored. */
  readonly parent: Operation | undefined;
  /** Oldest first. */
  readonly undos: Operation[] = [];

  /** Takes and returns the operations newest first. */
  static link(all: readonly StoredOperation[], runningId?: string): Operation[] {
    const linked = new Map<string, Operation>();
    for (const stored of all.toReversed()) {
      const { work } = stored.header;
      const parent = work.kind === 'undo' ? linked.get(work.of) : undefined;
      const operation = new Operation(stored, parent, stored.id === runningId);
      if (operation.hasWritten || !operation.isHidden) parent?.undos.push(operation);
      linked.set(stored.id, operation);
    }
    return [...linked.values()].reverse();
  }

  private constructor(stored: StoredOperation, parent: Operation | undefined, isRunning: boolean) {
    this.id = stored.id;
    this.header = stored.header;
    this.progress = stored.progress;
    this.isHidden = stored.isHidden ?? false;
    this.parent = parent;
    this.isRunning = isRunning;
  }

  get root(): Operation {
    return this.parent?.root ?? this;
  }

  /** This operation, its undos, their undos, and so on. */
  get tree(): Operation[] {
    return [this, ...this.undos.flatMap(({ tree }) => tree)];
  }

  /** The undos of the same parent that this one has superseded. */
  get earlierUndos(): Operation[] {
    return this.parent?.undos.slice(0, this.parent.undos.indexOf(this)) ?? [];
  }

  get isRedo(): boolean {
    const { work } = this.header;
    if (work.kind !== 'undo') return false;
    if (work.edit !== undefined) return !work.edit.isReverted;
    // Journals up to 0.6.0 lack the field.
    return work.isRedo ?? this.parent?.isReversal ?? false;
  }

  /** True for an undo that is not a redo. */
  get isReversal(): boolean {
    return this.header.work.kind === 'undo' && !this.isRedo;
  }

  /** True if it was started for a single key, which a rename gives another name, or undoes such an operation. */
  get isForOneKey(): boolean {
    const { work } = this.root.header;
    if (work.kind === 'bulk') return work.scope.kind === 'keys' && work.scope.keys.length === 1;
    return 'count' in work && work.count === 1;
  }

  /** Also true if it only may have written. */
  get hasWritten(): boolean {
    return this.progress.changed + this.progress.uncertain > 0;
  }

  /** An edit cannot be resumed, so it is always finished. */
  get isFinished(): boolean {
    return this.progress.ended === 'done' || this.header.work.kind === 'edit';
  }

  get isSuperseded(): boolean {
    const { parent } = this;
    return parent !== undefined && (parent.undos.at(-1) !== this || parent.isSuperseded);
  }

  /** The number of its writes that are reverted at present. */
  get undone(): number {
    return countInEffect(this.undos);
  }

  /** By how many writes `undone` may be wrong. */
  get undoneUncertain(): number {
    return this.tree.slice(1).reduce((sum, { progress }) => sum + progress.uncertain, 0);
  }

  /** For an undo: the number of its parent's writes that it has not processed yet. */
  get unprocessed(): number {
    const { parent, earlierUndos, progress } = this;
    const total = (parent?.progress.changed ?? 0) - countInEffect(earlierUndos);
    return Math.max(0, total - progress.processed);
  }

  get state(): OperationState {
    if (this.isRunning) return 'running';
    if (this.#isFullyUndone) return 'undone';
    if (this.isSuperseded) return 'superseded';
    if (!this.#isIntact) return 'partlyUndone';
    if (this.isFinished) return 'done';
    return this.progress.ended === 'cancelled' ? 'cancelled' : 'interrupted';
  }

  /** A resume adds to the recorded progress, so all of that must still be in effect. */
  get canResume(): boolean {
    const hasSource = this.header.work.kind !== 'undo' || this.parent !== undefined;
    const isStopped = this.state === 'cancelled' || this.state === 'interrupted';
    return isStopped && hasSource && !this.isHidden && !this.#isBeingUndone;
  }

  get canUndo(): boolean {
    const isSpent = this.#isFullyUndone || this.#isExhausted || this.isSuperseded;
    return this.hasWritten && !isSpent && !this.isHidden && !this.#isBeingUndone;
  }

  /**
   * Returns the undo to resume, or undefined if undoing needs a new one. Throws NotFound if nothing is left to undo. If the
   * rules include them, the keys that the last undo has skipped for their lease are left.
   */
  requireUndoable(rules: PlanRules = {}): Operation | undefined {
    const latest = this.undos.at(-1);
    if (latest?.canResume) return latest;
    if (this.canUndo || !(this.hasWritten || this.isSuperseded)) return undefined;
    const hasLeased = latest?.state === 'done' && latest.progress.leaseEnded > 0;
    if (hasLeased && !withholdsLeased(rules) && !this.isHidden) return undefined;
    const reason = this.isSuperseded ? 'superseded' : 'restSkipped';
    const message = keysMessage(this.state === 'undone' ? 'alreadyUndone' : reason);
    throw failure('NotFound', message, this.#hintAtUndo(this.isReversal));
  }

  /** Throws FailedPrecondition unless it can be resumed. */
  requireResumable(): void {
    if (this.canResume) return;
    const reasons = {
      undone: 'alreadyUndone',
      partlyUndone: 'partlyUndone',
      superseded: 'superseded',
    } as const;
    const reason = reasons[this.state as keyof typeof reasons] ?? 'nothingToResume';
    throw failure('FailedPrecondition', keysMessage(reason), this.#hintAtUndo(!this.isReversal));
  }

  /** Names the oldest related operation in this direction that can be undone, because it covers the most keys. */
  #hintAtUndo(isReversal: boolean): ReturnType<typeof keysMessage> {
    const other = this.root.tree.find((one) => one.isReversal === isReversal && one.canUndo);
    if (other === undefined) return keysMessage('seeOperations');
    return keysMessage(isReversal ? 'undoToApply' : 'undoToRestore', { id: other.id });
  }

  get #isBeingUndone(): boolean {
    return this.tree.some((one) => one !== this && one.isRunning);
  }

  get #isIntact(): boolean {
    return this.undone === 0 && this.undoneUncertain === 0;
  }

  get #isFullyUndone(): boolean {
    const { changed, uncertain } = this.progress;
    return this.hasWritten && this.undone >= changed + uncertain && this.undoneUncertain === 0;
  }

  /** True if the writes that remain are those that a finished undo had to skip. */
  get #isExhausted(): boolean {
    const latest = this.undos.at(-1);
    // After an undo that skipped everything, a resume may have sent more writes.
    const mayHaveGrown = this.undone === 0 && this.progress.uncertain > 0;
    return latest?.state === 'done' && latest.unprocessed === 0 && !mayHaveGrown;
  }
}

function countInEffect(operations: readonly Operation[]): number {
  return operations.reduce((sum, { progress, undone }) => sum + progress.changed - undone, 0);
}
