import { randomBytes } from 'node:crypto';
import { type FileHandle, link, lstat, open, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { scoped } from '#base/disposable.ts';
import { errorMessage, isDiskFull, systemErrorCode } from '#base/errors.ts';
import { cleanUp, cleanUpSync } from '#base/fs/clean-up.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { failure } from '#remote/failure.ts';
import { beforeExit } from './shutdown.ts';

const PARTIAL = '.partial';
/** Leaves space for the suffix within a name's 255 bytes, even if each character takes four. */
const MAX_STEM_CHARS = 56;

/**
 * Creates and fills a file, which gets its name only once it is complete, and never overwrites an existing one. Until
 * then it has a name that ends in `.partial`, which `fill` receives, and which only SIGKILL or a crash leaves behind. A
 * path with that ending is written in place. Throws AlreadyExists, FailedPrecondition for a full disk, and whatever
 * `fill` throws.
 */
export async function withNewFile<T>(
  path: string,
  fill: (file: FileHandle, partialPath: string) => Promise<T>,
): Promise<T> {
  await requireNewName(path);
  const partialPath = path.endsWith(PARTIAL) ? path : choosePartialPath(path);
  const file = await open(partialPath, 'wx', 0o600).catch((error: unknown) => {
    throw cannotCreate(
      path,
      errorMessage(error).replace(partialPath, () => path),
    );
  });
  using _exitHook = scoped(beforeExit(() => cleanUpSync(partialPath)));
  try {
    const result = await fill(file, partialPath);
    await file.sync();
    await file.close();
    if (partialPath !== path) await publish(partialPath, path);
    return result;
  } catch (error) {
    // Closing can report the same failure again.
    await file.close().catch(() => {});
    await cleanUp(partialPath);
    if (!isDiskFull(error)) throw error;
    const message = `cannot write to ${path}: ${errorMessage(error)}`;
    const hint = 'the incomplete file was removed; free some space or choose another folder';
    throw failure('FailedPrecondition', message, hint);
  }
}

function choosePartialPath(path: string): string {
  const stem = [...basename(path)].slice(0, MAX_STEM_CHARS).join('');
  return join(dirname(path), `${stem}.${randomBytes(4).toString('hex')}${PARTIAL}`);
}

/** A hard link fails if the name was taken meanwhile. FAT and some network drives have none, and need a rename. */
async function publish(partialPath: string, path: string): Promise<void> {
  try {
    await link(partialPath, path);
    await cleanUp(partialPath);
  } catch {
    await requireNewName(path);
    await retryWhileHeld(() => rename(partialPath, path));
  }
  // A drop folder may be writable without being readable.
  await syncFolder(dirname(path)).catch((error: unknown) => {
    if (systemErrorCode(error) !== 'EACCES') throw error;
  });
}

async function requireNewName(path: string): Promise<void> {
  const found = await lstat(path).catch((error: unknown) => {
    if (systemErrorCode(error) !== 'ENOENT') throw cannotCreate(path, errorMessage(error));
  });
  if (found === undefined) return;
  const hint = 'choose a new file name, or delete that file first';
  throw failure('AlreadyExists', `${path} already exists`, hint);
}

function cannotCreate(path: string, reason: string): Error {
  const hint = 'choose a new file name in an existing folder';
  return failure('AlreadyExists', `cannot create ${path}: ${reason}`, hint);
}
