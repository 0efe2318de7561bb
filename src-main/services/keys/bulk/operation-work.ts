/** Produces the remaining steps of an operation from its journal. */

import { rename, rm } from 'node:fs/promises';
import type { Clock } from '#base/clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { BulkStep, Cursor } from '../bulk-change.ts';
import { readInThread } from '../files/file-reader.ts';
import { bulkSteps, type PlanEtcd } from './bulk-plan.ts';
import { type Attempt, progressAfter, type RunProgress } from './bulk-progress.ts';
import { undoSteps } from './bulk-undo.ts';
import { deletedSince } from './deleted-since.ts';
import { importSteps } from './key-import.ts';
import type { OperationFile } from './operation-file.ts';
import type { OperationFolder } from './operation-folder.ts';
import { adjustUndo, type EditInfo } from './operation-header.ts';
import { type RetryOptions, withRetries } from './retry.ts';
import { stagedSteps } from './staged-changes.ts';
import { findRevision } from './txn-outcome.ts';

interface Source {
  etcd: PlanEtcd;
  connection: EtcdConnection;
  folder: OperationFolder;
  id: string;
  journal: OperationFile;
  retry: RetryOptions & { signal: AbortSignal; clock: Clock };
}

export async function* stepsOf(source: Source): AsyncGenerator<BulkStep, undefined> {
  const { etcd, folder, id, journal, retry } = source;
  const { signal } = retry;
  const { header, progress, inFlight } = journal;
  const { work } = header;
  // The runner resolves an ambiguous attempt first, so the steps start after it.
  const cursor = inFlight?.position.cursor ?? progress.cursor;
  if (work.kind === 'bulk') {
    const after = cursor === null ? {} : { after: cursor as Buffer };
    yield* bulkSteps(etcd, { ...work, ...after }, signal);
  } else if (work.kind === 'apply') {
    yield* stagedSteps(folder.importPath(id), { ...work, done: (cursor as number | null) ?? 0 });
  } else if (work.kind === 'import') {
    const path = folder.importPath(id);
    if (work.isNew === undefined) await convertLegacyImport(path, work.format, signal);
    yield* importSteps(etcd, path, { ...work, done: (cursor as number | null) ?? 0 }, signal);
  } else if (work.kind === 'undo') {
    yield* remainingUndo(source, work, cursor);
  }
}

/** Yields the steps of an undo that follow the position `cursor`. */
export async function* remainingUndo(
  { connection, folder, retry }: Pick<Source, 'connection' | 'folder' | 'retry'>,
  { of, edit }: { of: string; edit?: EditInfo | undefined },
  cursor: Cursor | null,
): AsyncGenerator<BulkStep, undefined> {
  const undone = await folder.open(of);
  try {
    const from = (cursor as { entry: number; step: number } | null) ?? undefined;
    const findDeletions = () => deletedSince(connection, undone, retry.signal, retry.clock);
    yield* adjustUndo(undoSteps(undone, from, await withRetries(findDeletions, retry)), edit);
  } finally {
    await undone.close();
  }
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

/** Determines whether an interrupted attempt was applied, and journals the outcome. */
export async function resolveAttempt(
  etcd: PlanEtcd,
  journal: OperationFile,
  attempt: Attempt,
): Promise<RunProgress> {
  const changes = attempt.steps.flatMap((step) => step.changes);
  const revision = await findRevision(etcd, changes);
  const isDone = revision !== null;
  const before = { ...journal.progress, uncertain: 0 };
  const after = isDone ? progressAfter(before, attempt, revision) : before;
  await journal.recordOutcome(revision, isDone ? attempt.skipped.keys : [], after);
  return after;
}
