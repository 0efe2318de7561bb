/** Converts the edits of one save to the entries of a journal, with one step for each key. */
import type { AppliedEdit } from '../key-edit.ts';
import { type Attempt, NOTHING_DONE, progressAfter, type RunProgress } from './bulk-progress.ts';
import type { EditInfo, OperationHeader } from './operation-header.ts';
import type { AttemptOutcome } from './pending-writes.ts';

export interface EditJournal {
  header: OperationHeader;
  transactions: AttemptOutcome[];
  progress: RunProgress;
}

export function journalOf(edits: readonly [AppliedEdit, ...AppliedEdit[]]): EditJournal {
  const total = edits.length;
  const transactions: EditJournal['transactions'] = [];
  let progress = NOTHING_DONE;
  for (const revision of new Set(edits.map((edit) => edit.revision))) {
    const written = edits.filter((edit) => edit.revision === revision);
    const unread = total - progress.changed - written.length;
    const attempt: Attempt = {
      steps: written.map(toStep),
      skipped: { keys: [], size: 0 },
      position: { cursor: 0, unread, total },
    };
    progress = {
      ...progressAfter(progress, attempt, revision),
      ended: unread === 0 ? 'done' : null,
    };
    transactions.push({ attempt, revision, progress });
  }
  const [{ etcdId, key, before, after }] = edits;
  const verb = before === null ? 'create' : after === null ? 'delete' : 'save';
  const edit: EditInfo = {
    verb: total > 1 && edits.some((one) => one.after !== null) ? 'save' : verb,
    bytes: edits.reduce((sum, one) => sum + bytesOf(one), 0),
    isReverted: false,
  };
  if (total > 1) edit.keys = edits.map((one) => ({ key: one.key }));
  const work = { kind: 'edit', revision: before?.modRevision ?? 0, edit } as const;
  return {
    header: { startedAtMs: Date.now(), etcdId, firstKey: key, work },
    transactions,
    progress,
  };
}

function toStep({ key, before, after }: AppliedEdit): Attempt['steps'][number] {
  const old = before && { value: before.value, lease: before.lease };
  return {
    changes: [{ key, expectModRevision: before?.modRevision ?? 0, put: after, old }],
    cursor: 0,
  };
}

function bytesOf({ key, before, after }: AppliedEdit): number {
  return key.length + (before?.value.length ?? 0) + (after?.value.length ?? 0);
}
