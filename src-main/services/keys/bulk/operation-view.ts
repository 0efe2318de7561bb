/** Converts a stored bulk operation to the contract's list and progress types. */
import { type BulkProgress, type BulkScope, MAX_BULK_SAMPLE } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { NOTHING_DONE } from './bulk-progress.ts';
import type { UnreadableOperation } from './operation-folder.ts';
import { editedKeys, editOf, writesPerKey } from './operation-header.ts';
import type { Operation } from './operation-state.ts';

export function toProgress(operation: Operation): BulkProgress {
  const { id, progress, parent, canUndo, undone, undoneUncertain, isFinished, isSuperseded } =
    operation;
  const { cursor, unread, total, processed, error, unverifiedSkips, ...counts } = progress;
  const remaining = isFinished || isSuperseded ? 0 : operation.unprocessed + undone;
  return {
    ...counts,
    ...(parent && { left: remaining }),
    ...(undone > 0 && { undone }),
    ...(undoneUncertain > 0 && { undoneUncertain }),
    id,
    canUndo,
  };
}

export function toView(operation: Operation): KeyOperation {
  const { id, header, progress, state, isRunning, canResume } = operation;
  const { work, startedAtMs } = header;
  const edit = editOf(work);
  const edited =
    work.kind === 'edit' ? editedKeys(header).map((key) => ({ key, isPrefix: false })) : [];
  const count = edit?.keys && { count: edit.keys.length };
  const targets = work.kind === 'bulk' ? targetsOf(work.scope) : edited;
  const isUndo = work.kind === 'undo';
  const unprocessed = operation.isFinished ? 0 : operation.unprocessed;
  const scanned = isUndo ? progress.processed : progress.total - progress.unread;
  return {
    id,
    kind: work.kind === 'bulk' ? work.action.kind : work.kind,
    action: work.kind === 'bulk' ? work.action : null,
    targets: targets.slice(0, MAX_BULK_SAMPLE),
    targetCount: targets.length,
    ...(edit === null ? {} : { edit: { verb: edit.verb, key: header.firstKey, ...count } }),
    ...(work.kind === 'import' && work.fileName ? { file: work.fileName } : {}),
    ...(operation.isForOneKey ? { isForOneKey: true } : {}),
    ...(operation.isRedo ? { isRedo: true } : {}),
    ...(work.kind === 'apply' ? { applied: { prefix: work.prefix, source: work.source } } : {}),
    ...(work.kind === 'apply' && work.reverts ? { reverts: work.reverts } : {}),
    ...(work.kind === 'apply' && work.revertCount ? { revertCount: work.revertCount } : {}),
    undoes: isUndo ? work.of : null,
    startedAtMs,
    scanned,
    total: isUndo ? progress.processed + unprocessed : progress.total,
    state,
    progress: toProgress(operation),
    writesPerKey: writesPerKey(work),
    isRunning,
    canResume,
    error: progress.error,
  };
}

export function unreadableView({ id, modifiedAtMs, error }: UnreadableOperation): KeyOperation {
  const { cursor, unread, total, processed, error: _, unverifiedSkips, ...progress } = NOTHING_DONE;
  return {
    id,
    kind: 'unreadable',
    state: 'unreadable',
    startedAtMs: modifiedAtMs,
    error: error.message,
    action: null,
    targets: [],
    targetCount: 0,
    undoes: null,
    scanned: 0,
    total: 0,
    writesPerKey: 1,
    isRunning: false,
    canResume: false,
    progress: { ...progress, id, ended: 'failed', canUndo: false },
  };
}

/** Returns the prefixes of a scope, followed by its individual keys. */
export function targetsOf(scope: BulkScope): KeyOperation['targets'] {
  const ranges = scope.kind === 'several' ? scope.ranges : scope.kind === 'prefix' ? [scope] : [];
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  return [
    ...ranges.map(({ prefix: key }) => ({ key, isPrefix: true })),
    ...keys.map((key) => ({ key, isPrefix: false })),
  ];
}
