/**
 * Allows one supervisor per data folder. Each holder creates <dir>/supervisor.lock.<generation>, and only the highest
 * generation counts:
 *
 *     supervisor.lock.7    {"pid":4711,"startTime":"5b2c…:818311","host":"anna","released":false}
 *
 * A process takes over a stale lock by creating the next generation, which only one process can do. It never removes a
 * file that may have become another process's lock.
 */
import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Disposable } from '#base/disposable.ts';
import { CodedError, errorMessage, isDiskFull, systemErrorCode } from '#base/errors.ts';
import { replaceFile } from '#base/fs/atomic-file.ts';
import { cleanUp, warnOfLeftover } from '#base/fs/clean-up.ts';
import { createLock, LockCandidate, type LockHolder, readLock } from '#base/fs/file-lock.ts';
import { checkPid, isSameStart } from '#base/fs/liveness.ts';
import { holdGuard, probeGuard, removeGuard } from '#base/fs/process-guard.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { unwritable } from './data-dir.ts';
import { type SupervisorErrorCode, supervisorError } from './errors.ts';
import { ownerHint } from './owner-hint.ts';
import { processInfo } from './processes/process-info.ts';

const LOCK_NAME = /^supervisor\.lock\.(\d{1,15})$/;
const GUARD_NAME = /^supervisor-[0-9a-f]{12}$/;
const GUARD_FILE = 'supervisor.held';
/** An attempt is repeated only if another process won the race for a generation. */
const MAX_ATTEMPTS = 20;

export interface LockOptions {
  /** Names the holder if it is a command that exits when its work is done. */
  command?: string | undefined;
  platform?: NodeJS.Platform;
}

let cachedStartTime: Promise<string | null> | undefined;
/** The result is cached, because a caller that waits for the lock polls. */
function ownStartTime(): Promise<string | null> {
  cachedStartTime ??= processInfo(process.pid).then((info) => info?.startTime ?? null);
  return cachedStartTime;
}

export class InstanceLock {
  readonly #file: string;
  readonly #holder: LockHolder;
  readonly #guards: Disposable;

  private constructor(file: string, holder: LockHolder, guards: Disposable) {
    this.#file = file;
    this.#holder = holder;
    this.#guards = guards;
  }

  /**
   * Throws DataDirInUse, DataDirBusy or DataDirElsewhere, naming the process that holds the folder, or DataDirUnwritable
   * if the lock is unreadable or the disk is full.
   */
  static async acquire(
    dir: string,
    { command, platform = process.platform }: LockOptions = {},
  ): Promise<InstanceLock> {
    const candidate = new LockCandidate(join(dir, GUARD_FILE), platform);
    const guard = `supervisor-${randomBytes(6).toString('hex')}`;
    const socket = holdGuard(dir, guard);
    const dispose = (): void => {
      socket.dispose();
      candidate.close();
    };
    try {
      const startTime = candidate.identity.alone ? null : await ownStartTime();
      const holder = { ...candidate.identity, startTime, command, guard, released: false };
      const file = await createNextGeneration(dir, candidate, JSON.stringify(holder));
      return new InstanceLock(file, holder, { dispose });
    } catch (error) {
      dispose();
      throw isDiskFull(error) ? unwritable(dir, error) : error;
    }
  }

  /** Marks the lock as released. The file stays, so that generations only increase. */
  async release(): Promise<void> {
    try {
      await replaceFile(this.#file, JSON.stringify({ ...this.#holder, released: true }));
    } catch (error) {
      // A deleted folder has no lock. Any other lock becomes stale when this process exits.
      if (systemErrorCode(error) !== 'ENOENT') warnOfLeftover(this.#file, error);
    }
    this.#guards.dispose();
  }
}

export function lockFile(dir: string, generation: number): string {
  return join(dir, `supervisor.lock.${generation}`);
}

/** Returns the file that has the content of the new lock. */
async function createNextGeneration(
  dir: string,
  candidate: LockCandidate,
  content: string,
): Promise<string> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const highest = Math.max(0, ...(await generations(dir)));
    if (highest > 0) await assertFree(dir, lockFile(dir, highest), candidate);
    const own = highest + 1;
    const file = createLock(lockFile(dir, own), content);
    if (file === null) continue;
    // Our number may have been free only because the holder of a higher generation removed it.
    const found = await generations(dir);
    const isHighest = found.every((generation) => generation <= own);
    const obsolete = isHighest ? found.filter((generation) => generation < own) : [own];
    for (const generation of obsolete) await removeGeneration(dir, generation);
    if (isHighest) return file;
  }
  throw inUse(dir, undefined);
}

async function removeGeneration(dir: string, generation: number): Promise<void> {
  const path = lockFile(dir, generation);
  const guard = guardOf(await readHolder(path).catch(() => undefined));
  await cleanUp(path);
  if (guard !== undefined && (await probeGuard(dir, guard)) === 'exited') removeGuard(dir, guard);
}

function guardOf(holder: LockHolder | undefined): string | undefined {
  return GUARD_NAME.exec(String(holder?.guard))?.[0];
}

async function generations(dir: string): Promise<number[]> {
  return (await readdir(dir)).flatMap((name) => {
    const generation = LOCK_NAME.exec(name)?.[1];
    return generation === undefined ? [] : [Number(generation)];
  });
}

async function assertFree(dir: string, path: string, candidate: LockCandidate): Promise<void> {
  const holder = await readHolder(path);
  if (holder === undefined) return;
  const state = candidate.classify(holder);
  if (state === 'gone') return;
  const guard = guardOf(holder);
  const guarded = guard === undefined ? 'unknown' : await probeGuard(dir, guard);
  if (guarded === 'exited') return;
  if (guarded === 'running') throw inUse(dir, holder, state === 'otherHost');
  // The holder may have released the lock, and with it its guard, in the meantime.
  if (guard !== undefined && ((await readHolder(path))?.released ?? true)) return;
  if (state === 'otherHost') throw inUseElsewhere(dir, holder, path);
  if (await isRunning(holder)) throw inUse(dir, holder);
}

/** Throws for an unreadable lock, such as another user's, because its holder may still be running. */
async function readHolder(path: string): Promise<LockHolder | undefined> {
  try {
    return await retryWhileHeld(async () => readLock(path)?.holder);
  } catch (cause) {
    const message = `cannot read the lock of the data folder: ${errorMessage(cause)}`;
    const hint =
      ownerHint(path, cause) ??
      `If you are sure that no other user runs Raftdeck on this folder, delete ${path}.`;
    throw supervisorError('DataDirUnwritable', message, { hint, cause });
  }
}

async function isRunning(holder: LockHolder): Promise<boolean> {
  if (holder.startTime === null) return checkPid(holder) === 'running';
  const info = await processInfo(holder.pid);
  return info !== null && isSameStart(holder, info.startTime);
}

function inUse(
  dir: string,
  holder: LockHolder | undefined,
  isForeign = false,
): CodedError<SupervisorErrorCode> {
  const where = isForeign ? ` in another container, on the host ${holder?.host}` : '';
  const by = holder === undefined ? 'another process' : `process ${holder.pid}${where}`;
  if (holder?.command !== undefined) {
    return new CodedError('DataDirBusy', `${dir} is in use by ${holder.command}, ${by}`, {
      hint: 'Wait for that command to finish, or stop it.',
    });
  }
  // A command that a script has started in the background outlives its terminal, and has no window to quit.
  const canKill = holder !== undefined && !isForeign && process.platform !== 'win32';
  const stop = canKill ? ` To stop it, run: kill ${holder.pid}` : '';
  return new CodedError('DataDirInUse', `${dir} is already in use by ${by}`, {
    hint: `Quit that instance of Raftdeck, or choose another folder with --data-dir.${stop}`,
  });
}

function inUseElsewhere(
  dir: string,
  { pid, host }: LockHolder,
  path: string,
): CodedError<SupervisorErrorCode> {
  return new CodedError(
    'DataDirElsewhere',
    `${dir} is in use by process ${pid} on the host ${host}`,
    {
      hint: `Quit Raftdeck on that host, or choose another folder with --data-dir. If you are sure that it has exited, delete ${path}.`,
    },
  );
}
