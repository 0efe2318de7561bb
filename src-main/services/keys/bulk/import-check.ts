/** Parses a staged file and compares it with the cluster. By default, a file with errors cannot be imported. */

import { type Clock, settlesWithin } from '#base/clock.ts';
import { displayBytes } from '#common/escapes.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import type { RoleCheck } from '../../users/role-check.ts';
import type { FileEntry } from '../files/entry.ts';
import { readStaged } from '../files/staged-entries.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { findMismatch } from './file-match.ts';
import type { StagedKeys } from './import-staging.ts';
import { checkImport, type ImportRequest, importSteps } from './key-import.ts';
import type { ImportWork } from './operation-header.ts';

const PROGRESS_EVERY_MS = 100;
const NOTHING_READ: ImportCheck = {
  ...NO_COUNTS,
  file: null,
  read: 0,
  scanned: 0,
  total: 0,
  revision: 0,
  conflicts: 0,
  withoutRevision: 0,
  sample: [],
  faults: [],
  faultCount: 0,
  isDone: false,
};

type Reading = (signal: AbortSignal, onRead: (share: number) => void) => Promise<StagedKeys>;

export async function* readAndCheck(
  etcd: PlanEtcd,
  start: Reading,
  request: ImportRequest,
  signal: AbortSignal,
  clock: Clock,
  role: Promise<RoleCheck>,
): AsyncGenerator<ImportCheck, undefined> {
  let read = 0;
  const reading = start(signal, (share) => (read = share));
  while (!(await settlesWithin(PROGRESS_EVERY_MS, reading, clock))) yield { ...NOTHING_READ, read };
  yield* checkImport(etcd, await reading, { ...request, role: await role }, signal);
}

/** Throws InvalidArgument if the format is ambiguous, or if the file has errors and `skipErrors` is not set. */
export function checkReading({ choices, faults, faultCount }: StagedKeys, skipErrors: boolean) {
  if (choices.length > 0) {
    const message = keysMessage('ambiguousFormat', { formats: choices.join(' or ') });
    throw failure('InvalidArgument', message, keysMessage('specifyFormat'));
  }
  const [first] = faults;
  if (first === undefined || skipErrors) return;
  const location = { line: first.line, cause: first.message };
  const message =
    faultCount > 1
      ? keysMessage('fileErrors', { ...location, n: faultCount })
      : keysMessage('fileError', { ...location });
  throw failure('InvalidArgument', message, keysMessage('fixOrSkip'));
}

/** Throws InvalidArgument if a file that may only create keys would overwrite a value. */
export async function checkCreateOnly(
  etcd: PlanEtcd,
  { path, isCreateOnly }: StagedKeys,
  work: ImportWork,
): Promise<void> {
  if (!isCreateOnly) return;
  const { signal } = new AbortController();
  for await (const { changes } of importSteps(etcd, path, work, null, signal)) {
    if (changes.every(({ old }) => old === null)) continue;
    throw failure(
      'InvalidArgument',
      importsMessage('createOnly'),
      importsMessage('createOnlyHint'),
    );
  }
}

/** Throws InvalidArgument unless the file shows which keys to delete from the folder. */
export async function checkMatch(file: StagedKeys, folder: Uint8Array): Promise<void> {
  const mismatch = await findMismatch(file, folder);
  if (mismatch === undefined) return;
  throw failure('InvalidArgument', importsMessage(mismatch, { prefix: displayBytes(folder) }));
}

/** Returns the first key of a staged file, or an empty buffer if it has none. */
export async function firstStagedKey(path: string): Promise<Buffer> {
  for await (const { entries } of readStaged(path)) return (entries[0] as FileEntry).key;
  return Buffer.alloc(0);
}
