/**
 * Lets one process at a time run an operation of a folder. A process first creates its claim and then looks for others,
 * so two can never both succeed. A claim has a unique name, so any process may delete it after its holder has exited.
 *
 *     claim-<uuid>/LOCK       the holder, see base/fs/file-lock.ts
 *     claim-<uuid>/b3         an empty file that names the operation, once it has an id
 *     claim-<uuid>/continue   an empty file. Deleting it cancels the operation, which also works on a full disk
 */
import { randomInt, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { createLock, isOnOtherHost, LockCandidate, readLock } from '#base/fs/file-lock.ts';
import { processStat } from '#base/fs/process-stat.ts';
import { keysMessage } from '#messages/keys.ts';
import { folderLock } from '#supervisor/folder-lock.ts';
import { failure } from '../../shared/errors.ts';
import { explainWriteError } from './write-error.ts';

const PREFIX = 'claim-';
const CONTINUE_FILE = 'continue';
const POLL_MS = 25;
/** A claim whose operation is only starting, or has been cancelled, is waited for this many polls. */
const MAX_POLLS = 80;

export interface Claimant {
  path: string;
  pid: number;
  /** Set if the process runs on another host, where it cannot be checked. */
  host: string | undefined;
  /** Undefined while the operation is starting. */
  id: string | undefined;
  isCancelled: boolean;
}

export class OperationClaim {
  readonly path: string;
  #candidate: LockCandidate | undefined;
  #poll: NodeJS.Timeout | undefined;

  private constructor(folder: string) {
    this.path = join(folder, PREFIX + randomUUID());
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      writeFileSync(join(this.path, CONTINUE_FILE), '', { mode: 0o600 });
      this.#candidate = new LockCandidate(join(this.path, 'LOCK.held'), process.platform);
      const startTime = processStat(process.pid)?.startTicks ?? null;
      const holder = { ...this.#candidate.identity, startTime };
      createLock(join(this.path, 'LOCK'), JSON.stringify(holder));
    } catch (error) {
      if (existsSync(this.path)) this.release();
      throw explainWriteError(folder, error);
    }
  }

  /** Throws FailedPrecondition, which names the other process, or DataDir. */
  static async acquire(folder: string, onCancel: () => void): Promise<OperationClaim> {
    for (let polls = 0; ; polls++) {
      const claim = new OperationClaim(folder);
      const other = findClaimant(folder, claim);
      if (other === undefined) {
        claim.#poll = setInterval(() => {
          if (!existsSync(join(claim.path, CONTINUE_FILE))) onCancel();
        }, POLL_MS).unref();
        return claim;
      }
      claim.release();
      const isPassing = other.id === undefined || other.isCancelled;
      if (!isPassing || polls === MAX_POLLS) throw claimedBy(other);
      // Two processes that have both withdrawn must not collide again.
      await sleep(randomInt(2 * POLL_MS));
    }
  }

  /** Lets other processes list the operation as running. */
  announce(id: string): void {
    try {
      writeFileSync(join(this.path, id), '', { mode: 0o600 });
    } catch {
      // The claim still excludes the others, and the journal's next write reports the problem.
    }
  }

  release(): void {
    clearInterval(this.#poll);
    this.#candidate?.close();
    cleanUpSync(this.path);
  }
}

/** Returns the process that has claimed the folder, apart from `own`. Deletes the claims of exited processes. */
export function findClaimant(folder: string, own?: OperationClaim): Claimant | undefined {
  const claimants = namesIn(folder)
    .filter((name) => name.startsWith(PREFIX))
    .map((name) => join(folder, name))
    .flatMap((path) => (path === own?.path ? [] : (readClaim(path) ?? [])));
  return claimants.find(({ id }) => id !== undefined) ?? claimants[0];
}

function readClaim(path: string): Claimant | undefined {
  const holder = readLock(join(path, 'LOCK'))?.holder;
  if (holder === undefined) return undefined;
  const host = isOnOtherHost(holder) ? holder.host : undefined;
  if (host === undefined && folderLock(path)?.isHeld === false) {
    cleanUpSync(path);
    return undefined;
  }
  const names = namesIn(path);
  const id = names.find((name) => /^b\d+$/.test(name));
  return { path, pid: holder.pid, host, id, isCancelled: !names.includes(CONTINUE_FILE) };
}

export function requestCancel({ path }: Claimant): void {
  rmSync(join(path, CONTINUE_FILE), { force: true });
}

export function claimedBy({ path, pid, host }: Claimant): Error {
  const hint =
    host === undefined ? keysMessage('waitOrCancel') : keysMessage('claimOnHost', { host, path });
  const message = keysMessage('operationRunningIn', { pid: String(pid) });
  return failure('FailedPrecondition', message, hint);
}

/** Returns no names for a missing folder. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
