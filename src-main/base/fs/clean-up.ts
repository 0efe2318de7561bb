/** Deletes files that are no longer needed. A failure prints a warning and never throws, so it cannot block other work. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../errors.ts';

const DISCARDED = /\.discarded-[0-9a-f]{12}$/;

/** Deletes a file or a folder. Returns false if any of it remains. */
export function cleanUp(path: string): Promise<boolean> {
  return rm(path, { recursive: true, force: true }).then(
    () => true,
    (error: unknown) => warnOfLeftover(path, error),
  );
}

/** For exit handlers. It retries briefly, because other exiting processes may still write to the folder. */
export function cleanUpSync(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true, maxRetries: 5, retryDelay: 10 });
  } catch (error) {
    warnOfLeftover(path, error);
  }
}

/** Like `cleanUp`, but renames any remainder, so that its name can be reused and `sweepDiscarded` finds it. */
export async function discard(path: string): Promise<void> {
  if (await cleanUp(path)) return;
  await rename(path, `${path}.discarded-${randomBytes(6).toString('hex')}`).catch(() => {});
}

/** Retries the deletions that `discard` could not finish in this folder. */
export async function sweepDiscarded(folder: string): Promise<void> {
  for (const name of await readdir(folder).catch(() => [])) {
    if (DISCARDED.test(name)) await cleanUp(join(folder, name));
  }
}

export function warnOfLeftover(path: string, error: unknown): false {
  const hint = 'Check its permissions, and close any program that uses it.';
  process.stderr.write(`Warning: cannot clean up ${path}: ${errorMessage(error)}. ${hint}\n`);
  return false;
}
