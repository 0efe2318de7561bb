import { type ContractCallError, type ContractClient, errorText, isDeclined } from '#api/client.ts';
import { storePrefixOf } from '#common/kubernetes/store.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { AppContext } from './context.ts';
import type { Toast } from './toasts.svelte.ts';
import { undoMessages } from './undo-messages.ts';

interface UndoableEdit {
  key: Uint8Array;
  /** The edit has changed more than `key`. */
  hasOtherKeys?: boolean;
  undoId: string | undefined;
  ifChanged?: Toast['action'];
  ifDeleted?: Toast['action'];
}

/**
 * Returns the toast action that undoes an edit, or undefined if the change was not recorded. `onundone` is
 * called after the key has been written, also by a redo. `cluster` is that of the edit, which may no longer be selected.
 * `ifChanged` is offered instead if another client has written a key since, and `ifDeleted` if the key is gone.
 */
export function undoAction(
  app: Pick<AppContext, 'toasts' | 'i18n'>,
  client: ContractClient,
  cluster: Pick<ClusterSummary, 'id' | 'name' | 'kubernetes'>,
  { key, hasOtherKeys, undoId, ifChanged, ifDeleted }: UndoableEdit,
  onundone: () => void = () => {},
): Toast['action'] {
  const w = app.i18n.messages(undoMessages);
  const { id: clusterId, name } = cluster;
  const isInStore = storePrefixOf(cluster, key) !== null;
  const action = (id: string, isRedo: boolean) => ({
    label: w(isRedo ? 'redo' : 'undo'),
    run: () => run(id, isRedo),
    ...(!isRedo && { undoesIn: clusterId }),
    ...(isInStore && { warning: w(isRedo ? 'redoBypasses' : 'undoBypasses') }),
  });

  function run(id: string, isRedo: boolean): void {
    let last: BulkProgress | undefined;
    const onItems = (items: readonly BulkProgress[]) => {
      last = items.at(-1) ?? last;
    };
    const fail = (text: string, offer?: Toast['action']) =>
      app.toasts.failed(text, offer, { clusterId, key: hasOtherKeys ? onlySkippedKey(last) : key });
    const onEnd = (error: ContractCallError | null) => {
      if (error !== null && isDeclined(error)) return;
      // The operation continues in the main process if only the window has lost its connection.
      const mayHaveWritten = last
        ? last.ended === null || last.changed + last.uncertain > 0
        : error?.outcome !== 'notApplied';
      if (error !== null && mayHaveWritten) {
        fail(w('unconfirmed', { error: errorText(error) }));
        return;
      }
      const isChanged = error === null ? last?.changed === 0 : error.code === 'Conflict';
      if (isChanged && ifDeleted !== undefined && last !== undefined && isKeyGone(last)) {
        fail(w('deletedSince'), ifDeleted);
        return;
      }
      if (isChanged && !isRedo && ifChanged !== undefined) {
        fail(w('writtenSince'), ifChanged);
        return;
      }
      if (error !== null || last === undefined || last.changed === 0) {
        const cause = error === null ? w('skipped') : errorText(error);
        fail(w(isRedo ? 'redoFailed' : 'undoFailed', { error: cause }));
        return;
      }
      const { changed, revision } = last;
      const skipped = last.conflicts + last.leaseEnded;
      const reverse = action(last.id, !isRedo);
      if (skipped > 0) fail(w('partial', { changed, total: changed + skipped }), reverse);
      else {
        const result = w(isRedo ? 'redone' : 'undone', { cluster: name, revision });
        const text = last.deleted ? w('keysDeleted', { done: result, n: last.deleted }) : result;
        app.toasts.done(last.mayRestoreDeleted ? w('unchecked', { done: text }) : text, reverse);
      }
      onundone();
    };
    client.open(
      'keys.bulkUndo',
      { clusterId, id, stays: true, ifExpensive: 'skip' },
      { onItems, onEnd },
    );
  }

  return undoId === undefined ? undefined : action(undoId, false);
}

/** Returns whether an undo has skipped its key because the key or a lease no longer exists. */
function isKeyGone({ leaseEnded, conflictSample }: BulkProgress): boolean {
  return leaseEnded > 0 || conflictSample[0]?.modRevision === 0;
}

/** Returns the key that an undo has skipped, if there is exactly one. */
function onlySkippedKey(progress: BulkProgress | undefined): Uint8Array | undefined {
  return progress?.conflicts === 1 && progress.leaseEnded === 0
    ? progress.conflictSample[0]?.key
    : undefined;
}
