import { randomUUID } from 'node:crypto';
import { realpathSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import {
  createLock,
  LockCandidate,
  type LockHolder,
  readLock,
  removeLock,
} from '#base/fs/file-lock.ts';
import { checkPid } from '#base/fs/liveness.ts';
import { processStat } from '#base/fs/process-stat.ts';
import { retryWhileHeldSync } from '#base/held-file.ts';
import { storageError } from './errors.ts';
import { guardFolder, isOpenElsewhere } from './folder-guard.ts';
import { stateFilesIn } from './generation.ts';

export const LOCK_FILE = 'LOCK';
const GUARD_FILE = 'LOCK.held';
/** Another process can replace a stale lock between our check and our next attempt. */
const MAX_ATTEMPTS = 5;

/** `guarded` is set by a process that holds the guard of folder-guard.ts. The locks of early releases lack it. */
type Holder = LockHolder & { guarded?: true };

/** The folders that this process has locked. */
const lockedFolders = new Set<string>();

/**
 * The lock of a node's data folder. A guard that the kernel releases decides who holds it: folder-guard.ts on Linux, and
 * an exclusively opened file elsewhere. The file LOCK names the holder, and excludes a node without a guard. It is deleted
 * on release. Its start time is in clock ticks since boot.
 */
export class LockFile {
  readonly path: string;
  readonly #dir: string;
  readonly #realDir: string;
  readonly #candidate: LockCandidate;
  #content = '';
  #releaseGuard: (() => void) | undefined;
  #isHeld = true;

  private constructor(dir: string, realDir: string, platform: NodeJS.Platform) {
    this.path = join(dir, LOCK_FILE);
    this.#dir = dir;
    this.#realDir = realDir;
    this.#candidate = new LockCandidate(join(dir, GUARD_FILE), platform);
    lockedFolders.add(realDir);
  }

  /** Locks `dir`, or throws DataDirInUse. */
  static acquire(dir: string, platform: NodeJS.Platform = process.platform): LockFile {
    const realDir = realpathSync(dir);
    if (lockedFolders.has(realDir)) throw inUse(dir, process.pid);
    const lock = new LockFile(dir, realDir, platform);
    try {
      if (platform === 'linux') lock.#guard();
      lock.#create();
      return lock;
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  #guard(): void {
    this.#releaseGuard = guardFolder(this.#dir);
    if (this.#releaseGuard === undefined) throw this.#refusal(readLockHolder(this.#dir));
  }

  #create(): void {
    const startTime = processStat(process.pid)?.startTicks ?? '';
    const guarded = this.#releaseGuard && true;
    this.#content = `${JSON.stringify({ ...this.#candidate.identity, startTime, guarded })}\n`;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (createLock(this.path, this.#content) !== null) return;
      const found = readLock(this.path);
      if (found === undefined) continue;
      if (found.holder !== undefined && this.#mayRun(found.holder)) {
        throw this.#refusal(found.holder);
      }
      removeStale(this.path, found.content);
    }
    throw this.#refusal(undefined);
  }

  /** Returns false if the holder has certainly exited. A host name and a pid alone cannot show that in a container. */
  #mayRun(holder: Holder): boolean {
    const isGuarded = this.#releaseGuard !== undefined;
    if (holder.guarded && isGuarded) return false;
    const state = this.#candidate.classify(holder);
    if (state === 'local' && holder.pid !== process.pid && checkPid(holder) === 'running')
      return true;
    // On Linux, a holder without a guard still has its state file open.
    if (isGuarded && !holder.alone) return stateFilesIn(this.#dir).some(isOpenElsewhere);
    return state === 'otherHost';
  }

  #refusal(holder: Holder | undefined): Error {
    const dir = this.#dir;
    if (holder === undefined) {
      return storageError('DataDirInUse', `data folder ${dir} is being locked by another process`);
    }
    if (this.#candidate.classify(holder) !== 'otherHost') return inUse(dir, holder.pid);
    const message = `data folder ${dir} is in use by process ${holder.pid} on the host ${holder.host}`;
    // Guards do not work between operating systems that share a folder.
    const isCertain = Boolean(holder.alone) === Boolean(this.#candidate.identity.alone);
    const ifExited = isCertain ? '' : ` If you are sure that it has exited, delete ${this.path}.`;
    return storageError('DataDirInUse', message, {
      hint: `Stop that process, or use another data folder.${ifExited}`,
    });
  }

  release(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    try {
      if (this.#content && readLock(this.path)?.content === this.#content) removeLock(this.path);
    } finally {
      this.#releaseGuard?.();
      this.#candidate.close();
      lockedFolders.delete(this.#realDir);
    }
  }
}

/** Returns the process that a folder's lock names, even if it has exited. */
export function readLockHolder(dir: string): LockHolder | undefined {
  return readLock(join(dir, LOCK_FILE))?.holder;
}

/** Removes a stale lock. If another process has replaced it in the meantime, that process's lock is restored. */
function removeStale(path: string, staleContent: string): void {
  const aside = `${path}.${randomUUID()}`;
  try {
    retryWhileHeldSync(() => renameSync(path, aside));
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return;
    throw error;
  }
  try {
    const content = readLock(aside)?.content ?? '';
    if (content !== staleContent) createLock(path, content);
  } finally {
    removeLock(aside);
  }
}

function inUse(dir: string, pid: number): Error {
  return storageError('DataDirInUse', `data folder ${dir} is in use by process ${pid}`, {
    hint: `Stop process ${pid}, or use another data folder.`,
  });
}
