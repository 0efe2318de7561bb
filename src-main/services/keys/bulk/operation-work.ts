/** The steps of an operation, from where it stands. */
import { rename, rm } from 'node:fs/promises';
import type { EtcdConnection } from '../../../remote/connection.ts';
import { readInThread } from '../files/file-reader.ts';
import type { BulkStep } from './bulk-change.ts';
import { findRevision } from './bulk-doubt.ts';
import { bulkSteps, type PlanEtcd } from './bulk-plan.ts';
import { type Attempt, type Standing, standingAfter } from './bulk-runner.ts';
import { undoSteps } from './bulk-undo.ts';
import { deletedSince } from './deleted-since.ts';
import { importSteps } from './key-import.ts';
import type { OperationFile } from './operation-file.ts';
import type { OperationFolder } from './operation-folder.ts';
import { type Patience, patiently } from './patience.ts';

interface Source {
  etcd: PlanEtcd;
  connection: EtcdConnection;
  folder: OperationFolder;
  id: string;
  journal: OperationFile;
  patience: Patience & { signal: AbortSignal };
}

export async function* stepsOf(source: Source): AsyncGenerator<BulkStep, undefined> {
  const { etcd, connection, folder, id, journal, patience } = source;
  const { signal } = patience;
  const { begun, now, doubtful } = journal;
  const { work } = begun;
  // What is in doubt is settled first.
  const at = doubtful?.reach.at ?? now.at;
  if (work.kind === 'bulk') {
    const after = at === null ? {} : { after: at as Buffer };
    yield* bulkSteps(etcd, { ...work, ...after }, signal);
  } else if (work.kind === 'import') {
    const path = folder.importPath(id);
    if (work.isNew === undefined) await readAgain(path, work.format, signal);
    yield* importSteps(etcd, path, { ...work, done: (at as number | null) ?? 0 }, signal);
  } else {
    const undone = await folder.open(work.of);
    try {
      const from = (at as { entry: number; step: number } | null) ?? undefined;
      const look = () => deletedSince(connection, undone, signal);
      yield* undoSteps(undone, from, await patiently(look, patience));
    } finally {
      await undone.close();
    }
  }
}

/** The first version kept files as they came; what was YAML may have been read again before. */
async function readAgain(path: string, kept: 'jsonl' | 'yaml', signal: AbortSignal) {
  const to = `${path}.lines`;
  await rm(to, { force: true });
  const job = { from: path, to, format: kept === 'yaml' ? null : kept, prefix: new Uint8Array() };
  await readInThread(job, signal, () => {});
  await rename(to, path);
}

/** Finds out what became of an attempt that was cut off, and writes it down. */
export async function settle(
  etcd: PlanEtcd,
  journal: OperationFile,
  attempt: Attempt,
): Promise<Standing> {
  const changes = attempt.steps.flatMap((step) => step.changes);
  const revision = await findRevision(etcd, changes);
  const isDone = revision !== null;
  const before = { ...journal.now, uncertain: 0 };
  const now = isDone ? standingAfter(before, attempt, revision) : before;
  await journal.answered(revision, isDone ? attempt.left.keys : [], now);
  return now;
}
