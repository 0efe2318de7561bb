/** Produces the remaining steps of an operation from its journal. */

import { rename, rm } from 'node:fs/promises';
import type { Clock } from '#base/clock.ts';
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { keysMessage } from '#messages/keys.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../../shared/errors.ts';
import { type BulkStep, leaseOf } from '../bulk-change.ts';
import { type RecordedEdit, requireAllUndoable, requireUndoable } from '../edit-undo.ts';
import { readInThread } from '../files/file-reader.ts';
import type { ReplayPolicy } from '../revisions/replay-policy.ts';
import { bulkSteps, type PlanEtcd } from './bulk-plan.ts';
import { LaterWrites, undoSteps } from './bulk-undo.ts';
import { deletedSince } from './deleted-since.ts';
import { importSteps } from './key-import.ts';
import type { OperationFile } from './operation-file.ts';
import type { OperationFolder } from './operation-folder.ts';
import { type EditInfo, editOf } from './operation-header.ts';
import type { Operation } from './operation-state.ts';
import { OwnWrites } from './own-writes.ts';
import type { RetryOptions } from './retry.ts';
import { stagedSteps } from './staged-changes.ts';
import { rulesOf } from './work-rules.ts';

interface Source {
  etcd: PlanEtcd;
  connection: EtcdConnection;
  folder: OperationFolder;
  id: string;
  policy: ReplayPolicy;
  journal: OperationFile;
  retry: RetryOptions & { signal: AbortSignal; clock: Clock };
}

/** The steps after the pending writes, and a function that adapts pending steps to what has happened since. */
interface RemainingWork {
  steps: AsyncGenerator<BulkStep, undefined>;
  revise?: (steps: readonly BulkStep[]) => Promise<readonly BulkStep[]>;
  /** Returns whether the steps so far may restore a key that another client has deleted since. */
  mayRestoreDeleted?: () => boolean;
}

interface UndoWork {
  target: Operation;
  /** The undos of the target that came before this one. */
  earlierUndos: readonly Operation[];
  /** The undo's own journal, unless it has not started. */
  journal: Pick<OperationFile, 'progress' | 'pending'> | undefined;
}

type UndoSource = Pick<Source, 'connection' | 'folder' | 'retry' | 'policy'>;

export function remainingWork(source: Source, operation: Operation): RemainingWork {
  const { parent: target, earlierUndos, header } = operation;
  if (header.work.kind !== 'undo' || target === undefined) return { steps: stepsOf(source) };
  const { journal } = source;
  return remainingUndo(source, { target, earlierUndos, journal });
}

/** Yields the remaining steps for a check against the user's role. It reads no history. */
export async function* stepsToCheck(
  source: Omit<Source, 'policy'>,
  { parent: target, earlierUndos }: Operation,
  access: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { folder, journal } = source;
  if (target !== undefined)
    return yield* undoStepsToCheck(folder, { target, earlierUndos, journal });
  yield* unsentSteps(journal);
  yield* stepsOf(source, access);
}

/** Returns the pending steps that have certainly not been applied. */
function unsentSteps(journal: UndoWork['journal']): BulkStep[] {
  const attempts = journal?.pending?.attempts ?? [];
  return attempts.flatMap(({ mayBeApplied, steps }) => (mayBeApplied ? [] : steps));
}

/** Like `stepsToCheck`, for an undo that may not have started. */
export async function* undoStepsToCheck(
  folder: OperationFolder,
  work: UndoWork,
): AsyncGenerator<BulkStep, undefined> {
  yield* unsentSteps(work.journal);
  const later = await addEarlierUndos(folder, work, new LaterWrites());
  await using undone = await folder.open(work.target.id);
  yield* undoSteps(undone, undoPosition(work.journal), later);
}

/** Returns the fields that the undo of an edit adds to its work; none for a bulk operation. Throws Conflict. */
export async function planEditUndo(
  etcd: PlanEtcd,
  folder: OperationFolder,
  target: Operation,
  rules: PlanRules,
): Promise<{ edit?: EditInfo }> {
  const info = editOf(target.header.work);
  if (info === null) return {};
  const edit = { verb: info.verb, bytes: info.bytes, isReverted: !info.isReverted };
  const inEffect = await editsInEffect(folder, target);
  const recorded = withholdsLeased(rules)
    ? inEffect
    : inEffect.map((one) => ({ ...one, formerLease: 0n }));
  const [first] = recorded;
  if (first === undefined) return { edit };
  if (info.keys === undefined) {
    await requireUndoable(etcd, first);
    return { edit };
  }
  await requireAllUndoable(etcd, recorded);
  return { edit: { ...edit, keys: recorded.map(({ key }) => ({ key })) } };
}

async function editsInEffect(folder: OperationFolder, target: Operation): Promise<RecordedEdit[]> {
  const later = new LaterWrites(await OwnWrites.read(folder, target));
  await addEarlierUndos(folder, { target, earlierUndos: target.undos }, later);
  const inverse = await folder.withJournal(target.id, (journal) =>
    Array.fromAsync(undoSteps(journal, undefined, later)),
  );
  return inverse
    .flatMap(({ changes }) => changes)
    .map(({ key, expectModRevision, put, old }) => ({
      key,
      revision: expectModRevision,
      written: old?.value ?? null,
      isValueEdit: target.header.work.kind === 'edit' && put !== null && old !== null,
      lease: leaseOf(old),
      formerLease: leaseOf(put),
    }));
}

async function addEarlierUndos(
  folder: OperationFolder,
  { target, earlierUndos }: Pick<UndoWork, 'target' | 'earlierUndos'>,
  writes: LaterWrites,
): Promise<LaterWrites> {
  for (const { id, isReversal } of earlierUndos.flatMap(({ tree }) => tree)) {
    await folder.withJournal(id, (one) => writes.add(one, isReversal !== target.isReversal));
  }
  return writes;
}

function undoPosition(journal: UndoWork['journal']): { entry: number; step: number } | undefined {
  const cursor = journal?.pending?.end.cursor ?? journal?.progress.cursor;
  return (cursor as { entry: number; step: number } | null) ?? undefined;
}

async function* stepsOf(
  source: Omit<Source, 'policy'>,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { etcd, folder, id, journal, retry } = source;
  const { signal } = retry;
  const { header, progress, pending } = journal;
  const { work } = header;
  // The runner completes the pending writes first, so the steps start after them.
  const cursor = pending?.end.cursor ?? progress.cursor;
  if (work.kind === 'bulk') {
    const after = cursor === null ? {} : { after: cursor as Buffer };
    yield* bulkSteps(etcd, { ...work, ...after, rules: rulesOf(work) }, signal, access);
  } else if (work.kind === 'apply') {
    yield* stagedSteps(folder.importPath(id), { ...work, done: (cursor as number | null) ?? 0 });
  } else if (work.kind === 'import') {
    const path = folder.importPath(id);
    if (work.isNew === undefined) await convertLegacyImport(path, work.format, signal);
    yield* importSteps(etcd, path, work, cursor, signal, access);
  } else {
    // The operation was dismissed while its undo started.
    throw failure('NotFound', keysMessage('operationUnknown'));
  }
}

/** Returns the steps that an undo would send for the first time. */
export function unsentUndo(
  source: UndoSource,
  work: UndoWork,
): Omit<Required<RemainingWork>, 'revise'> {
  const { steps, revise, mayRestoreDeleted } = remainingUndo(source, work);
  async function* unsent(): AsyncGenerator<BulkStep, undefined> {
    for (const attempt of work.journal?.pending?.attempts ?? []) {
      if (!attempt.mayBeApplied) yield* await revise(attempt.steps);
    }
    yield* steps;
  }
  return { steps: unsent(), mayRestoreDeleted };
}

function remainingUndo(
  { connection, folder, retry, policy }: UndoSource,
  { target, earlierUndos, journal }: UndoWork,
): Required<RemainingWork> {
  let later: LaterWrites | undefined;
  let isUnchecked = false;
  async function readLater(undone: OperationFile): Promise<LaterWrites> {
    const own = await OwnWrites.read(folder, target);
    const deletions = await deletedSince(connection, undone, retry, policy, (key, revision) =>
      own.isUndoneStep(key, revision),
    );
    isUnchecked = !deletions.isComplete;
    const writes = new LaterWrites(own, deletions.revisions);
    return addEarlierUndos(folder, { target, earlierUndos }, writes);
  }
  async function* steps(): AsyncGenerator<BulkStep, undefined> {
    const from = undoPosition(journal);
    await using undone = await folder.open(target.id);
    later ??= await readLater(undone);
    yield* undoSteps(undone, from, later);
  }
  async function revise(pending: readonly BulkStep[]): Promise<readonly BulkStep[]> {
    const writes = later ?? (await folder.withJournal(target.id, readLater));
    later = writes;
    return pending.map((step) => writes.guard(step));
  }
  return { steps: steps(), revise, mayRestoreDeleted: () => isUnchecked };
}

/**
 * Converts a file that the first release stored unparsed. The format of a YAML file is detected again, because an
 * earlier resume may already have converted it.
 */
async function convertLegacyImport(path: string, kept: 'jsonl' | 'yaml', signal: AbortSignal) {
  const to = `${path}.lines`;
  await rm(to, { force: true });
  const job = { from: path, to, format: kept === 'yaml' ? null : kept, prefix: new Uint8Array() };
  await readInThread(job, signal, () => {});
  await rename(to, path);
}
