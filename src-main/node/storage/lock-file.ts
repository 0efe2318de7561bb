import { randomUUID } from 'node:crypto';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { systemErrorCode } from '../../base/errors.ts';
import {
  createLock,
  isHolder,
  LockCandidate,
  type LockHolder,
  readLock,
  removeLock,
} from '../../base/fs/file-lock.ts';
import { isAlive, processStat } from '../../base/fs/process-stat.ts';
import { retryWhileHeldSync } from '../../base/held-file.ts';
import { storageError } from './errors.ts';

export const LOCK_FILE = 'LOCK';
const GUARD_FILE = 'LOCK.held';
/** Another process can replace a stale lock between our check and our next attempt. */
const MAX_ATTEMPTS = 5;

/** The lock of a node's data folder. It is deleted on release. Its start time is in clock ticks since boot. */
export class LockFile {
  readonly path: string;
  readonly #candidate: LockCandidate;
  readonly #content: string;
  #isHeld = true;

  private constructor(dir: string, candidate: LockCandidate) {
    const startTime = processStat(process.pid)?.startTicks ?? '';
    this.path = join(dir, LOCK_FILE);
    this.#candidate = candidate;
    this.#content = `${JSON.stringify({ ...candidate.identity, startTime })}\n`;
  }

  /** Locks `dir`, or throws DataDirInUse. */
  static acquire(dir: string, platform: NodeJS.Platform = process.platform): LockFile {
    const candidate = new LockCandidate(join(dir, GUARD_FILE), platform);
    try {
      const lock = new LockFile(dir, candidate);
      lock.#create(dir);
      return lock;
    } catch (error) {
      candidate.close();
      throw error;
    }
  }

  #create(dir: string): void {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (createLock(this.path, this.#content) !== null) return;
      const found = readLock(this.path);
      if (found === undefined) continue;
      const { holder } = found;
      if (holder !== undefined) {
        const state = this.#candidate.classify(holder);
        if (state === 'otherHost') throw inUseElsewhere(dir, holder);
        if (state === 'local' && isRunning(holder)) throw inUse(dir, holder);
      }
      removeStale(this.path, found.content);
    }
    throw storageError('DataDirInUse', `data folder ${dir} is being locked by another process`);
  }

  release(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    if (readLock(this.path)?.content === this.#content) removeLock(this.path);
    this.#candidate.close();
  }
}

/** Returns the process that a folder's lock names, even if it has exited. */
export function readLockHolder(dir: string): LockHolder | undefined {
  return readLock(join(dir, LOCK_FILE))?.holder;
}

function isRunning(holder: LockHolder): boolean {
  if (!isAlive(holder.pid)) return false;
  const stat = processStat(holder.pid);
  return !stat?.isZombie && isHolder(holder, stat?.startTicks ?? null);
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

function inUse(dir: string, holder: LockHolder) {
  return storageError('DataDirInUse', `data folder ${dir} is in use by process ${holder.pid}`, {
    hint: `Stop process ${holder.pid}, or use another data folder.`,
  });
}

function inUseElsewhere(dir: string, { pid, host }: LockHolder) {
  const message = `data folder ${dir} is in use by process ${pid} on the host ${host}`;
  return storageError('DataDirInUse', message, {
    hint: `Stop that process, or use another data folder. If you are sure that it has exited, delete ${join(dir, LOCK_FILE)}.`,
  });
}
