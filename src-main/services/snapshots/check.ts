// Verifies and compares snapshot files in a child process, without opening them in the app.
import type { ChildProcess } from 'node:child_process';
import type { FileHandle } from 'node:fs/promises';
import { fallbackOn } from '#base/errors.ts';
import {
  CHECK_FLAG,
  type CheckedDatabase,
  type CheckedSnapshot,
  COMPARE_FLAG,
  type DatabaseDamage,
  type Lineage,
  MEMBER_FLAG,
  type SnapshotReport,
} from '#base/snapshot-reports.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { failure } from '../shared/errors.ts';
import { verifyChecksum } from './checksum.ts';
import { openFile, unusable } from './files.ts';
import { errorOf, spawnReader } from './server-process.ts';

/** Verifies the checksum, if there is one, and every page. Throws InvalidArgument for damage, NotFound, Unavailable. */
export async function checkSnapshotFile(
  path: string,
  signal?: AbortSignal,
): Promise<CheckedSnapshot & { hasChecksum: boolean }> {
  await using file = await openFile(path);
  const done = new AbortController();
  const pages = checkPages(file, path, AbortSignal.any([done.signal, signal ?? done.signal]));
  // Both checks run concurrently, and the checksum's error takes precedence.
  const pagesEnded = pages.catch(() => {});
  try {
    const hasChecksum = await verifyChecksum(file, path);
    return { ...(await pages), hasChecksum };
  } finally {
    done.abort();
    await pagesEnded;
  }
}

/** `path` names the file in errors. Throws InvalidArgument for damage, or Unavailable. */
export async function checkPages(
  file: FileHandle,
  path: string,
  signal?: AbortSignal,
): Promise<CheckedSnapshot> {
  return (await resultOf<'checked'>(spawnReader([CHECK_FLAG], file), path, signal)).snapshot;
}

/** Like `checkPages`, for the database of a member, but returns damage instead of throwing it. */
export async function checkDatabaseFile(
  file: FileHandle,
  path: string,
): Promise<CheckedDatabase | DatabaseDamage> {
  return (await resultOf<'examined'>(spawnReader([MEMBER_FLAG], file), path, undefined)).database;
}

/** Turns a check's finding of damage into null, and rethrows any error that leaves the result unknown. */
export const nullIfDamaged = fallbackOn('InvalidArgument', null);

/** Throws if either file is unreadable or damaged. */
export async function compareSnapshots(
  older: string,
  newer: string,
  signal?: AbortSignal,
): Promise<Lineage> {
  await using olderFile = await openFile(older);
  await using newerFile = await openFile(newer);
  const child = spawnReader([COMPARE_FLAG], newerFile, olderFile);
  return (await resultOf<'compared'>(child, older, signal)).lineage;
}

/** Returns the child's only report, and kills the child. */
async function resultOf<Kind extends SnapshotReport['kind']>(
  child: ChildProcess,
  path: string,
  signal: AbortSignal | undefined,
): Promise<Extract<SnapshotReport, { kind: Kind }>> {
  const kill = (): void => void child.kill('SIGKILL');
  if (signal?.aborted) kill();
  signal?.addEventListener('abort', kill);
  const report = await new Promise<SnapshotReport | string>((resolve) => {
    child.once('message', (message) => resolve(message as SnapshotReport));
    child.on('error', (error) => resolve(error.message));
    child.once('exit', (code, cause) => resolve(String(cause ?? code)));
  });
  kill();
  signal?.removeEventListener('abort', kill);
  signal?.throwIfAborted();
  if (typeof report === 'string') throw readerExited(path, report);
  return unwrapReport(report, path);
}

/** Returns the error for a reader that exited without a report. */
export function readerExited(path: string, details: string): Error {
  return failure('Unavailable', snapshotsMessage('serverExited', { path, details }));
}

/** Throws the failure that a report describes. */
export function unwrapReport<Kind extends SnapshotReport['kind']>(
  report: SnapshotReport,
  path: string,
): Extract<SnapshotReport, { kind: Kind }> {
  if (report.kind !== 'failed') return report as Extract<SnapshotReport, { kind: Kind }>;
  const { reason, details } = report;
  throw reason === 'damaged' ? unusable(reason, path) : errorOf(reason, details, path);
}
