/** Replaces files by writing a temporary file and renaming it, so that no reader sees a partial file. */
import { randomBytes } from 'node:crypto';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Disposable } from '../disposable.ts';
import { retryWhileHeld, retryWhileHeldSync } from '../held-file.ts';
import { cleanUp, cleanUpSync } from './clean-up.ts';
import { syncFolder } from './sync-folder.ts';

const OWNER_ONLY = 0o600;

const throwAwayFolders = new Set<string>();

/** Stops syncing the files directly in a folder that is never read again after a crash. */
export function skipSyncsIn(dir: string): Disposable {
  throwAwayFolders.add(dir);
  return { dispose: () => void throwAwayFolders.delete(dir) };
}

function needsSync(file: string): boolean {
  return !throwAwayFolders.has(dirname(file));
}

interface WriteOptions {
  /** A fixed path for the temporary file, which is overwritten. Only one process may write `file` in that case. */
  temporary?: string;
  /** Skips every fsync. By default, `skipSyncsIn` decides. */
  noSync?: boolean;
}

/**
 * Replaces `file` atomically, so that a crash leaves either the old or the new content. The file and its folder are
 * synced before this resolves.
 */
export async function writeFileAtomic(
  file: string,
  data: string,
  { temporary = temporaryName(file), noSync = !needsSync(file) }: WriteOptions = {},
): Promise<void> {
  await replaceFile(file, data, { temporary, noSync });
  if (!noSync) await syncFolder(dirname(file));
}

/** Like `writeFileAtomic`, but does not sync the folder, so a power failure may bring back the old content. */
export async function replaceFile(
  file: string,
  data: string,
  { temporary = temporaryName(file), noSync = !needsSync(file) }: WriteOptions = {},
): Promise<void> {
  try {
    await write(temporary, data, 'w', noSync);
    await retryWhileHeld(() => rename(temporary, file));
  } catch (error) {
    await cleanUp(temporary);
    throw error;
  }
}

/** Replaces `file` without any fsync, so its readers must accept an empty or damaged file after a power failure. */
export function replaceFileSync(file: string, data: string): void {
  const temporary = temporaryName(file);
  try {
    writeFileSync(temporary, data, { flag: 'wx', mode: OWNER_ONLY });
    retryWhileHeldSync(() => renameSync(temporary, file));
  } catch (error) {
    if (existsSync(temporary)) cleanUpSync(temporary);
    throw error;
  }
}

/** Returns a unique temporary name in the folder of `file`. */
export function temporaryName(file: string): string {
  return join(dirname(file), `.${basename(file)}.${randomBytes(6).toString('hex')}.tmp`);
}

/** Returns true if `name` is the base name of a result of `temporaryName(file)`. */
export function isTemporaryName(name: string, file: string): boolean {
  return /^\.(.+)\.[0-9a-f]{12}\.tmp$/.exec(name)?.[1] === basename(file);
}

/** Creates `file`, which must not exist, with its content synced to disk. */
export function writeSynced(file: string, data: string): Promise<void> {
  return write(file, data, 'wx', !needsSync(file));
}

async function write(file: string, data: string, flag: 'w' | 'wx', noSync: boolean): Promise<void> {
  const handle = await open(file, flag, OWNER_ONLY);
  try {
    await handle.writeFile(data);
    if (!noSync) await handle.sync();
  } finally {
    await handle.close();
  }
}
