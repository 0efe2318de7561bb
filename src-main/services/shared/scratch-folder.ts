/** Temporary folders for user data. Their names include the owning process, so that they can be deleted after a crash. */
import { createHash, randomUUID } from 'node:crypto';
import { lstat, mkdir, readdir, readlink } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';
import { isAlive } from '#base/fs/process-stat.ts';
import { temporaryFolder } from '#base/fs/temporary-file.ts';

const PREFIX = 'raftdeck-scratch-';
const NAME = new RegExp(`^${PREFIX}(\\d{1,9})-[0-9a-f-]{36}(?:\\.([0-9a-f]{8}))?$`);
/** A folder of another container or host cannot be checked by its pid. It counts as abandoned at this age. */
const ABANDONED_MS = 7 * 86_400_000;

/** Identifies the processes whose pids this process can check. Containers may share a temporary folder. */
async function pidScope(): Promise<string> {
  const namespace = await readlink('/proc/self/ns/pid').catch(() => '');
  return createHash('sha256').update(`${hostname()} ${namespace}`).digest('hex').slice(0, 8);
}

/** Returns a new name for a scratch folder of this process. */
export function scratchName(): string {
  return `${PREFIX}${process.pid}-${randomUUID()}`;
}

/** Creates a folder that only this user can read. The caller deletes it after use. */
export async function makeScratchFolder(parent: string = temporaryFolder()): Promise<string> {
  const path = join(parent, `${scratchName()}.${await pidScope()}`);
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
  const ownScope = await pidScope();
  // Released versions used tmpdir().
  for (const folder of new Set([temporaryFolder(), tmpdir()])) {
    for (const name of await readdir(folder).catch(() => [])) {
      const [, pid, scope = ownScope] = NAME.exec(name) ?? [];
      const path = join(folder, name);
      const stats = pid === undefined ? null : await lstat(path).catch(() => null);
      if (stats === null || stats.uid !== (process.getuid?.() ?? stats.uid)) continue;
      const isAbandoned =
        scope === ownScope ? !isScratchInUse(name) : Date.now() - stats.mtimeMs > ABANDONED_MS;
      if (isAbandoned) await cleanUp(path);
    }
  }
}
