/**
 * Decides which journals are deleted. An undo that has written is never deleted before its parent, which would then
 * count the undone writes as its progress again.
 */
import {
  MAX_EDIT_BYTES_KEPT,
  MAX_EDITS_KEPT,
  MAX_OPERATIONS_KEPT,
} from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { editOf, isRevert, writesPerKey } from './operation-header.ts';
import type { Operation } from './operation-state.ts';

/** Returns an operation that the user dismisses, and those that it has finished undoing. Throws FailedPrecondition. */
export function dismissedWith(operation: Operation, clusterId: string): Operation[] {
  if (operation.tree.some(({ isRunning }) => isRunning)) {
    const hint = keysMessage('cancelFirst', { clusterId });
    throw failure('FailedPrecondition', keysMessage('stillRunning'), hint);
  }
  if (operation.undos.some((undo) => undo.canResume && undo.hasWritten)) {
    throw failure(
      'FailedPrecondition',
      keysMessage('partlyUndone'),
      keysMessage('finishUndoFirst'),
    );
  }
  const { parent, isFinished, hasWritten, isSuperseded, unprocessed } = operation;
  const isComplete = isFinished && !isSuperseded && unprocessed === 0;
  // An undo that has skipped every key leaves its parent resumable.
  const coversParent = isComplete && (hasWritten || parent?.isFinished);
  const unstarted = operation.undos.filter((undo) => !undo.hasWritten);
  const covered = parent && coversParent ? dismissedWith(parent, clusterId) : [];
  return [operation, ...unstarted, ...covered];
}

/** Returns the operations beyond the limits, except unfinished ones and what they need. Takes them newest first. */
export function expiredOf(all: readonly Operation[]): Operation[] {
  const isOpen = ({ canResume, isFinished, isHidden, state, tree }: Operation): boolean =>
    canResume ||
    tree.some(({ isRunning }) => isRunning) ||
    (!isFinished && !isHidden && state === 'partlyUndone');
  const old = beyondLimits(all.filter(({ isHidden }) => !isHidden));
  return old.filter((one) => !isOpen(one) && !one.undos.some(isOpen));
}

/** Returns the unwanted and hidden operations that no other depends on, in the order in which to delete them. */
export function deletableOf(
  all: readonly Operation[],
  unwanted: readonly Operation[],
): Operation[] {
  const isUnwanted = (one: Operation): boolean => one.isHidden || unwanted.includes(one);
  const isEmpty = (one: Operation): boolean => isUnwanted(one) && !one.hasWritten;
  const below = (top: Operation): Operation[] => {
    if (!isUnwanted(top)) return [];
    const undos = top.undos.filter((undo) => !isEmpty(undo));
    const latest = undos.pop();
    // Without their parent, superseded undos would count as current.
    return [top, ...undos.flatMap(({ tree }) => tree), ...(latest ? below(latest) : [])];
  };
  const roots = all.filter(({ parent }) => parent === undefined);
  return [...new Set([...all.filter(isEmpty), ...roots.flatMap(below)])];
}

/**
 * An operation counts as one with its undos and redos, and is as old as the newest of them. Each group has its own limit.
 * Only edits record their size, so only they are also limited by it.
 */
function beyondLimits(all: readonly Operation[]): Operation[] {
  const totals = new Map<string, { count: number; bytes: number }>();
  const expired = [...new Set(all.map(({ root }) => root))].filter((root) => {
    const edit = editOf(root.header.work);
    const kind = isRevert(root.header.work) ? 'revert' : 'bulk';
    const group = `${edit ? 'edit' : `${extentOf(root)} ${kind}`} ${root.isReversal}`;
    const total = totals.getOrInsert(group, { count: 0, bytes: 0 });
    total.count += 1;
    total.bytes += edit?.bytes ?? 0;
    const limit = edit || root.isForOneKey ? MAX_EDITS_KEPT : MAX_OPERATIONS_KEPT;
    return total.count > limit || (total.count > 1 && total.bytes > MAX_EDIT_BYTES_KEPT);
  });
  return all.filter(({ root }) => expired.includes(root));
}

/** A small operation, such as the deletion of a folder with one key, must not displace a larger one either. */
function extentOf({ isForOneKey, header, progress }: Operation): string {
  if (isForOneKey) return 'one key';
  return progress.changed + progress.uncertain <= writesPerKey(header.work) ? 'small' : 'large';
}
