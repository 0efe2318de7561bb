/** Temporary folders for user data. Their names include the owning process, so that they can be deleted after a crash. */
import { randomUUID } from 'node:crypto';
import { lstat, mkdir, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cleanUp } from '../../base/fs/clean-up.ts';
import { isAlive } from '../../base/fs/process-stat.ts';

const PREFIX = 'raftdeck-scratch-';
const NAME = new RegExp(`^${PREFIX}(\\d{1,9})-[0-9a-f-]{36}$`);

/** Returns a new name for a scratch folder of this process. */
export function scratchName(): string {
  return `${PREFIX}${process.pid}-${randomUUID()}`;
}

/** Creates a folder in the system's temporary folder that only this user can read. The caller deletes it after use. */
export async function makeScratchFolder(): Promise<string> {
  const path = join(tmpdir(), scratchName());
  await mkdir(path, { mode: 0o700 });
  return path;
}

/** Returns whether `name` is a scratch folder of a running process. */
export function isScratchInUse(name: string): boolean {
  const pid = NAME.exec(name)?.[1];
  return pid !== undefined && isAlive(Number(pid));
}

/** Deletes this user's scratch folders of exited processes from the system's temporary folder. */
export async function sweepScratchFolders(): Promise<void> {
  for (const name of await readdir(tmpdir()).catch(() => [])) {
    if (!NAME.test(name) || isScratchInUse(name)) continue;
    const path = join(tmpdir(), name);
    const uid = (await lstat(path).catch(() => null))?.uid;
    if (uid === (process.getuid?.() ?? uid)) await cleanUp(path);
  }
}
