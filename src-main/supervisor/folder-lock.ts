/** Reads the lock that our node holds on a folder (node/storage/lock-file.ts), without starting a program. */
import { join } from 'node:path';
import { isGuardHeld, readLock, removeLock } from '#base/fs/file-lock.ts';
import { checkPid, isForeign } from '#base/fs/liveness.ts';
import { processStat } from '#base/fs/process-stat.ts';

export interface FolderLock {
  /** The process that took the lock last. */
  pid: number;
  /** null if the pid is in use, but possibly by another process, or if it is foreign. */
  isHeld: boolean | null;
  /** The pid is that of another host or container, so it must be neither looked up nor signalled. */
  isForeign?: true;
}

/** Returns null if the folder has no lock. */
export function folderLock(dir: string): FolderLock | null {
  const recorded = readLock(join(dir, 'LOCK'))?.holder;
  if (recorded === undefined) return null;
  // macOS and Windows have no pid namespaces, and the guard file identifies the holder even if the host was renamed.
  const holder = recorded.alone ? { ...recorded, host: undefined } : recorded;
  const { pid } = holder;
  if (isForeign(holder)) return { pid, isHeld: null, isForeign: true };
  if (checkPid(holder) === 'exited') return { pid, isHeld: false };
  if (holder.alone) return { pid, isHeld: isGuardHeld(join(dir, 'LOCK.held')) };
  const isIdentified = holder.startTime !== null && processStat(pid) !== undefined;
  return { pid, isHeld: isIdentified || null };
}

export function removeReleasedLock(dir: string): void {
  if (folderLock(dir)?.isHeld === false) removeLock(join(dir, 'LOCK'));
}
