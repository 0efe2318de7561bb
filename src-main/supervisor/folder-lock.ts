/** Reads the lock that our node holds on a folder (node/storage/lock-file.ts), without starting a program. */
import { join } from 'node:path';
import { isGuardHeld, isHolder, readLock, removeLock } from '#base/fs/file-lock.ts';
import { isAlive, processStat } from '#base/fs/process-stat.ts';

export interface FolderLock {
  /** The process that took the lock last. */
  pid: number;
  /** null if the pid is in use, but possibly by another process. */
  isHeld: boolean | null;
}

/** Returns null if the folder has no lock. */
export function folderLock(dir: string): FolderLock | null {
  const holder = readLock(join(dir, 'LOCK'))?.holder;
  if (holder === undefined) return null;
  const { pid } = holder;
  if (!isAlive(pid)) return { pid, isHeld: false };
  if (holder.alone) return { pid, isHeld: isGuardHeld(join(dir, 'LOCK.held')) };
  const stat = processStat(pid);
  if (stat === undefined || holder.startTime === null) return { pid, isHeld: null };
  return { pid, isHeld: !stat.isZombie && isHolder(holder, stat.startTicks) };
}

export function removeReleasedLock(dir: string): void {
  if (folderLock(dir)?.isHeld === false) removeLock(join(dir, 'LOCK'));
}
