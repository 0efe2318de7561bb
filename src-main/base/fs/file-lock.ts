/**
 * Lock files that are taken over when their process has exited. A lock is one line of JSON that names its holder, and
 * it appears atomically. Nodes (LOCK) and supervisors (supervisor.lock.N) name and release their locks differently.
 * Both schemes are stored formats, because the holder of a lock can belong to another release.
 */

import { randomUUID } from 'node:crypto';
import {
  closeSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { systemErrorCode } from '../errors.ts';
import { orElse } from '../or-else.ts';
import { isForeign, type Owner, ownOrigin } from './liveness.ts';

/** Without hard links (FAT) a lock is a folder with this file in it, because a rename never replaces a non-empty folder. */
const FILE_IN_FOLDER = 'holder';
/**
 * Flags that open a file exclusively until the process exits: libuv's UV_FS_O_EXLOCK, plus O_NONBLOCK on macOS. Linux
 * has no such flag, but reports process start times cheaply.
 */
const EXCLUSIVE: Partial<Record<NodeJS.Platform, number>> = { darwin: 0x24, win32: 0x1000_0000 };

export interface LockHolder extends Owner {
  startTime: string | null;
  /** The holder keeps the guard file open exclusively for as long as it runs. */
  alone?: true | undefined;
  /** Set if the holder is a command that exits when its work is done. */
  command?: string | undefined;
  /** The name of a supervisor's guard, see process-guard.ts. */
  guard?: string | undefined;
  released?: boolean;
}

/** This process as a candidate for a lock. Call `close` after releasing the lock, or after failing to acquire it. */
export class LockCandidate {
  readonly identity: Omit<LockHolder, 'startTime'>;
  #guardFd: number | null;

  constructor(guardFile: string, platform: NodeJS.Platform) {
    this.#guardFd = openExclusively(guardFile, platform);
    const alone = this.#guardFd === null ? undefined : true;
    this.identity = { pid: process.pid, ...ownOrigin(), alone };
  }

  /**
   * Classifies the holder of an existing lock. The pid of another host or container cannot be checked. For a local holder
   * the caller must still check the process.
   */
  classify(holder: LockHolder): 'gone' | 'otherHost' | 'local' {
    if (holder.released) return 'gone';
    // This process could not have opened the guard file if the holder still had it open.
    if (holder.alone && this.identity.alone) return 'gone';
    return isForeign(holder) ? 'otherHost' : 'local';
  }

  close(): void {
    if (this.#guardFd !== null) closeSync(this.#guardFd);
    this.#guardFd = null;
  }
}

/** Creates a lock atomically. Returns the file that has the content, or null if the lock already exists. */
export function createLock(path: string, content: string): string | null {
  // A node removes leftovers of this form at startup.
  const temporary = `${path}.${randomUUID()}`;
  try {
    writeFileSync(temporary, content, { flag: 'wx', mode: 0o600 });
    try {
      linkSync(temporary, path);
      return path;
    } catch (error) {
      if (systemErrorCode(error) === 'EEXIST') return null;
    }
    removeLock(temporary);
    return createFolderLock(path, temporary, content);
  } finally {
    removeLock(temporary);
  }
}

function createFolderLock(path: string, temporary: string, content: string): string | null {
  mkdirSync(temporary, { mode: 0o700 });
  writeFileSync(join(temporary, FILE_IN_FOLDER), content, { mode: 0o600 });
  try {
    renameSync(temporary, path);
    return join(path, FILE_IN_FOLDER);
  } catch (error) {
    // The error code for an existing name differs between systems.
    if (existsSync(path)) return null;
    throw error;
  }
}

export function removeLock(path: string): void {
  rmSync(path, { recursive: true, force: true });
}

/** Returns undefined if there is no lock. A malformed lock has no holder, because a live process never leaves one. */
export function readLock(
  path: string,
): { content: string; holder: LockHolder | undefined } | undefined {
  const content = readIfExists(join(path, FILE_IN_FOLDER)) ?? readIfExists(path);
  return content === undefined ? undefined : { content, holder: parseHolder(content) };
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    const code = systemErrorCode(error);
    // A process that is killed while it removes a folder lock leaves the folder without its file.
    if (code === 'EISDIR') return '';
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw error;
  }
}

function parseHolder(content: string): LockHolder | undefined {
  try {
    const holder = JSON.parse(content) as LockHolder;
    if (!Number.isSafeInteger(holder.pid) || holder.pid <= 0) return undefined;
    return { ...holder, startTime: holder.startTime ? String(holder.startTime) : null };
  } catch {
    return undefined;
  }
}

/** Returns null if another process has the file open, or if the system cannot open files exclusively. */
function openExclusively(file: string, platform: NodeJS.Platform): number | null {
  const flag = EXCLUSIVE[platform];
  if (flag === undefined) return null;
  return orElse(() => openSync(file, constants.O_CREAT | constants.O_RDWR | flag, 0o600), null);
}

/** Returns whether a process has the guard file open exclusively, or null if that is unknown. */
export function isGuardHeld(file: string): boolean | null {
  const flag = EXCLUSIVE[process.platform];
  if (flag === undefined) return null;
  try {
    closeSync(openSync(file, constants.O_RDWR | flag));
    return false;
  } catch (error) {
    return ['EBUSY', 'EAGAIN'].includes(systemErrorCode(error) ?? '') ? true : null;
  }
}
