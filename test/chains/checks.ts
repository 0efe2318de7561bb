/** Compares what commands print, and what History shows, with the model. */
import assert from 'node:assert/strict';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { reach } from './branches.ts';
import type { Model, Operation, Unit } from './model.ts';
import type { Result } from './terminal.ts';

/** The first words of the column STATE, for each state that History shows. */
const LABELS: Record<string, string> = { cancelled: 'interrupted', partlyUndone: 'partly undone' };

/** Checks the counts and the exit code of a command that ran an operation. `reasons` lists its skipped keys. */
export function checkReport(
  model: Model,
  operation: Operation,
  { out, err, code }: Result,
  { reasons, excluded }: { reasons: string[]; excluded: number },
): void {
  // A resume that is refused leaves the writes of an earlier kill uncertain.
  const uncertain = operation.isUnsettled ? Number(/Up to (\d+) key/.exec(err)?.[1] ?? 0) : 0;
  if (err.includes('This count may be wrong')) reach('outcome: unverified');
  const unreported = operation.inEffect.length - sumOf(out);
  assert(unreported >= 0 && unreported <= uncertain, 'the count is not that of the keys in effect');
  const hasDoubt = err.includes('cannot check whether another client');
  assert(hasDoubt || !operation.hasRevived, 'it restored a deleted key without a warning');
  assert(!hasDoubt || model.isCompacted, 'it doubts a complete history');
  if (operation.hasRevived) reach('outcome: a deleted key restored');
  const skipped = Number(/Skipped (\d+) keys?\. For the reasons/.exec(err)?.[1] ?? 0);
  assert.equal(reasons.length, skipped, 'the reasons do not match the skipped keys');
  const isComplete = operation.isFinished && skipped + excluded === 0;
  assert.equal(code, isComplete ? 0 : 1, 'the exit code is wrong');
  if (!operation.isFinished) return;
  assert.equal(model.due(operation).length, 0, 'it finished, but left keys that it could write');
  if (operation.parent !== null) {
    assert.equal(skipped, operation.parent.inEffect.length, 'the count of skipped keys is wrong');
  }
  const unwritten = operation.units.filter((unit) => !operation.written.has(unit));
  const missed = unwritten.filter(({ isPlanned, isMoot }) => isPlanned && !isMoot);
  assert(skipped <= unwritten.length, 'more keys are skipped than exist');
  assert(operation.parent !== null || skipped >= missed.length, 'keys were skipped silently');
  for (const unit of unwritten) {
    for (const key of unit.keys.filter((one) => model.hasOnlyExpired(one, unit))) {
      const isBlamed = reasons.some((line) => line.startsWith(`${key}: modified`));
      assert(!isBlamed, `an expired key is reported as modified: ${key}`);
    }
  }
}

/** Adds the counts in the first line of a result, such as "3 keys restored, 1 key deleted". */
export function sumOf(out: string): number {
  const counts = out.split('\n')[0]?.match(/\d+/g) ?? [];
  return counts.reduce((sum, count) => sum + Number(count), 0);
}

/** Returns whether the app cannot know yet what an operation or a related one has written. */
export function isInDoubt(model: Model, { root }: Operation): boolean {
  return model.operations.some((one) => one.root === root && one.isUnsettled);
}

/** Checks an operation as History receives it, and its row in `keys operations`. */
export function checkRow(
  model: Model,
  operation: Operation,
  shown: KeyOperation,
  row: string,
): void {
  const { id, written, parent, isFinished, isSuperseded, reverted, inEffect } = operation;
  const { progress, writesPerKey, canResume } = shown;
  const [, title = '', count = '', , state = ''] = row.split(/ {2,}/);
  const [least, most] = [Number.parseInt(count, 10), sumOf(count.replace(/\(.*/, ''))];
  assert(least <= written.size && written.size <= most, `the listed count is wrong: ${row}`);
  assert.equal(least, Math.max(0, progress.changed - (progress.unverified ?? 0)) / writesPerKey);
  const kind = operation.isEdit ? '(save|create|delete)' : operation.change.kind;
  const verb = parent === null ? kind : operation.applies ? 'redo' : 'undo';
  assert(new RegExp(`^${verb}`).test(title), `the title is wrong: ${row}`);
  assert(state.startsWith(LABELS[shown.state] ?? shown.state), `History differs: ${row}`);
  assert.equal(state.endsWith('can be undone'), progress.canUndo);
  if (isInDoubt(model, operation)) {
    const { undone = 0, undoneUncertain = 0 } = progress;
    const isInMargin = Math.abs(reverted * writesPerKey - undone) <= undoneUncertain;
    assert(isSuperseded || isInMargin, `the undone count hides lost writes: ${row}`);
    if (state.startsWith('done')) assert(isFinished && reverted === 0, `it is not done: ${row}`);
    return;
  }
  if (isSuperseded) {
    assert(/^(superseded|undone)$/.test(state) && !canResume, `it is superseded: ${row}`);
    return;
  }
  const own = isFinished ? 'done' : 'interrupted';
  const label = reverted === 0 ? own : inEffect.length === 0 ? 'undone' : 'partly undone';
  assert(state.startsWith(label), `the label should be "${label}": ${row}`);
  assert.equal((progress.undone ?? 0) / writesPerKey, reverted, `wrong undone count: ${id}`);
  assert(reverted === 0 || count.endsWith(`(${reverted} undone)`), `wrong undone count: ${row}`);
  if (parent === null || parent.isListed) {
    assert.equal(canResume, !isFinished && reverted === 0, `Resume is wrong: ${row}`);
  }
  // A finished undo is not offered again for a key that it skipped, even if that key has returned since.
  const isUsedUp = (unit: Unit): boolean =>
    operation.undos.some((undo) => undo.isFinished && !undo.written.has(unit));
  if (!model.due(operation.planUndo()).every(isUsedUp)) {
    assert(progress.canUndo, `no Undo: ${row}`);
  }
  if (inEffect.length === 0) assert(!progress.canUndo, `there is nothing to undo: ${row}`);
}

/** The undo of a save can still be refused at its first transaction. */
export function wasRefused({ out, error }: Result): boolean {
  return out === '' || error?.code === 'Conflict';
}

/** Returns whether the app, without the history, has guessed the outcome of a lost write wrongly, and has said that it may. */
export function isMisjudged(
  { written }: Operation,
  { progress, writesPerKey }: KeyOperation,
): boolean {
  const { changed, uncertain, unverified = 0 } = progress;
  const error = Math.abs(written.size * writesPerKey - changed);
  return uncertain === 0 && error > 0 && error <= unverified;
}

/** Checks that a step was accepted if it was offered, and that the next steps that it names are possible. */
export function checkOffers(
  result: Result,
  wasOffered: boolean | null,
  list: readonly KeyOperation[],
): void {
  const { err, error } = result;
  const isRefused = wasRefused(result);
  if (wasOffered !== null) assert.equal(!isRefused, wasOffered, 'the list and the command differ');
  if (isRefused) assert(error?.hint, `a refusal has no next step: ${error?.message}`);
  for (const [step, verb, id] of `${err} ${error?.hint}`.matchAll(/(undo|resume) (b\d+)/g)) {
    const named = list.find((one) => one.id === id);
    assert(
      verb === 'undo' ? named?.progress.canUndo : named?.canResume,
      `impossible step: ${step}`,
    );
  }
}
