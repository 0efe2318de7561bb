/** An operation on many keys as its list and its stream tell of it. */
import { type BulkProgress, type BulkScope, MAX_BULK_SAMPLE } from '../../../contract/keys/bulk.ts';
import type { KeyOperation } from '../../../contract/keys/operations.ts';
import { NOTHING_DONE } from './bulk-runner.ts';
import type { Work } from './operation-file.ts';
import type { KeptOperation, UnreadableOperation } from './operation-folder.ts';

type All = readonly KeptOperation[];

/** The operation that this one undoes; null: it is no undoing. */
export function undoneOf({ begun: { work } }: KeptOperation): string | null {
  return work.kind === 'undo' ? work.of : null;
}

export function writesPerKey(work: Work): 1 | 2 {
  if (work.kind === 'undo') return work.writesPerKey;
  return work.kind === 'bulk' && work.action.kind === 'move' ? 2 : 1;
}

function isUndone({ id }: KeptOperation, all: All): boolean {
  return all.some((one) => undoneOf(one) === id);
}

/** What has been put back, or begun to be, does not go on. */
export function canGoOn(kept: KeptOperation, all: All): boolean {
  return kept.now.ended !== 'done' && !isUndone(kept, all);
}

export function toProgress(kept: KeptOperation, all: All): BulkProgress {
  const { at, behind, total, passed, error, ...progress } = kept.now;
  const { changed, uncertain } = progress;
  const undone = all.find(({ id }) => id === undoneOf(kept));
  const left = undone === undefined ? {} : { left: undone.now.changed - passed };
  return { ...progress, ...left, id: kept.id, canUndo: changed + uncertain > 0 };
}

export function toView(kept: KeptOperation, all: All, isRunning: boolean): KeyOperation {
  const { id, begun, now } = kept;
  const { work, startedAtMs } = begun;
  const places = work.kind === 'bulk' ? placesOf(work.scope) : [];
  const undone = all.find((one) => one.id === undoneOf(kept));
  const total = undone?.now.changed ?? now.total;
  const progress = toProgress(kept, all);
  return {
    id,
    kind: work.kind === 'bulk' ? work.action.kind : work.kind,
    action: work.kind === 'bulk' ? work.action : null,
    places: places.slice(0, MAX_BULK_SAMPLE),
    placeCount: places.length,
    undoes: undoneOf(kept),
    startedAtMs,
    looked: undone === undefined ? total - now.behind : now.passed,
    total,
    progress: { ...progress, canUndo: progress.canUndo && !isUndone(kept, all) },
    writesPerKey: writesPerKey(work),
    isRunning,
    canGoOn: !isRunning && canGoOn(kept, all),
    error: now.error,
  };
}

export function unreadableView({ id, modifiedAtMs, error }: UnreadableOperation): KeyOperation {
  const { at, behind, total, passed, error: _, ...progress } = NOTHING_DONE;
  return {
    ...{ id, kind: 'unreadable', startedAtMs: modifiedAtMs, error: error.message },
    ...{ action: null, places: [], placeCount: 0, undoes: null, looked: 0, total: 0 },
    ...{ writesPerKey: 1, isRunning: false, canGoOn: false },
    progress: { ...progress, id, ended: 'failed', canUndo: false },
  };
}

/** Folders first. */
export function placesOf(scope: BulkScope): KeyOperation['places'] {
  const ranges = scope.kind === 'several' ? scope.ranges : scope.kind === 'prefix' ? [scope] : [];
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  return [
    ...ranges.map(({ prefix: key }) => ({ key, isPrefix: true })),
    ...keys.map((key) => ({ key, isPrefix: false })),
  ];
}
