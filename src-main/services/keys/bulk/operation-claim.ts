/**
 * Lets one process at a time run an operation of a folder. A process first creates its claim and then looks for others,
 * so two can never both succeed. A claim has a unique name, so any process may delete it after its holder has exited.
 *
 *     claim-<uuid>/LOCK       the holder, see base/fs/file-lock.ts
 *     claim-<uuid>/alive.sock its guard, see base/fs/process-guard.ts
 *     claim-<uuid>/b3         an empty file that names the operation, once it has an id
 *     claim-<uuid>/continue   an empty file. Deleting it cancels the operation, which also works on a full disk
 */
import { randomInt, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Disposable } from '#base/disposable.ts';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { namesIn } from '#base/fs/entries.ts';
import {
  createLock,
  isGuardHeld,
  LockCandidate,
  type LockHolder,
  readLock,
} from '#base/fs/file-lock.ts';
import { checkOwner, isForeign } from '#base/fs/liveness.ts';
import { holdGuard, type Liveness } from '#base/fs/process-guard.ts';
import { processStat } from '#base/fs/process-stat.ts';
import { keysMessage } from '#messages/keys.ts';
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
  /** Set if the process runs on another host or in another container. */
  host: string | undefined;
  /** False if the process may have exited. */
  isCertain: boolean;
  /** Undefined while the operation is starting. */
  id: string | undefined;
  isCancelled: boolean;
}

export class OperationClaim {
  readonly path: string;
  #candidate: LockCandidate | undefined;
  #guard: Disposable | undefined;
  #poll: NodeJS.Timeout | undefined;

  private constructor(folder: string) {
    this.path = join(folder, PREFIX + randomUUID());
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      writeFileSync(join(this.path, CONTINUE_FILE), '', { mode: 0o600 });
      this.#candidate = new LockCandidate(join(this.path, 'LOCK.held'), process.platform);
      this.#guard = holdGuard(this.path);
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
      const other = await findClaimant(folder, claim).catch((error: unknown) => {
        claim.release();
        throw error;
      });
      if (other === undefined) {
        claim.#poll = setInterval(() => {
          if (!existsSync(join(claim.path, CONTINUE_FILE))) onCancel();
        }, POLL_MS).unref();
        return claim;
      }
      claim.release();
      if (!isPassing(other) || polls === MAX_POLLS) throw claimedBy(other, folder);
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
    this.#guard?.dispose();
  }
}

/** Returns the process that has claimed the folder, apart from `own`. Deletes the claims of exited processes. */
export async function findClaimant(
  folder: string,
  own?: OperationClaim,
): Promise<Claimant | undefined> {
  const paths = namesIn(folder)
    .filter((name) => name.startsWith(PREFIX))
    .map((name) => join(folder, name))
    .filter((path) => path !== own?.path);
  const claimants = (await Promise.all(paths.map(readClaim))).filter((one) => one !== undefined);
  return claimants.find(({ id }) => id !== undefined) ?? claimants[0];
}

/** Precedes the deletion of a cluster's folder. Throws FailedPrecondition if any process, even this one, has a claim. */
export async function requireNoClaims(clusterFolder: string): Promise<void> {
  for (const folder of listsBelow(clusterFolder)) {
    for (let polls = 0; ; polls++) {
      const other = await findClaimant(folder);
      if (other === undefined) break;
      if (!isPassing(other) || polls === MAX_POLLS)
        throw claimedBy(other, clusterFolder, 'removalDuringOperation');
      await sleep(POLL_MS);
    }
  }
}

/** Returns a cluster's list of operations, and the lists of commands that use their own credentials for it. */
export function listsBelow(clusterFolder: string): string[] {
  return [clusterFolder, ...pathsIn(join(clusterFolder, 'command-line', 'operations'))];
}

function isPassing({ id, isCancelled }: Claimant): boolean {
  return id === undefined || isCancelled;
}

async function readClaim(path: string): Promise<Claimant | undefined> {
  const holder = readHolder(path);
  if (holder === undefined) return undefined;
  const liveness = await checkHolder(holder, path);
  if (liveness === 'exited') {
    cleanUpSync(path);
    return undefined;
  }
  const names = namesIn(path);
  // The claim was released during the check.
  if (!names.includes('LOCK')) return undefined;
  return {
    path,
    pid: holder.pid,
    host: isForeign(holder) ? holder.host : undefined,
    isCertain: liveness === 'running',
    id: names.find((name) => /^b\d+$/.test(name)),
    isCancelled: !names.includes(CONTINUE_FILE),
  };
}

function readHolder(path: string): LockHolder | undefined {
  try {
    return readLock(join(path, 'LOCK'))?.holder;
  } catch (error) {
    throw explainWriteError(path, error);
  }
}

async function checkHolder(holder: LockHolder, path: string): Promise<Liveness> {
  const liveness = await checkOwner(holder, path);
  // On macOS and Windows, the guard file shows that the pid belongs to another process by now.
  const isReused =
    liveness === 'running' && holder.alone && isGuardHeld(join(path, 'LOCK.held')) === false;
  return isReused ? 'exited' : liveness;
}

export function requestCancel({ path }: Claimant): void {
  rmSync(join(path, CONTINUE_FILE), { force: true });
}

/** The app names a cluster's folder after its ID. A command with a list of its own replaces that ID in the hint. */
export function clusterIdOf(folder: string): string {
  return basename(folder);
}

export function claimedBy(
  { path, pid, host, isCertain }: Claimant,
  folder: string,
  problem: 'operationRunningIn' | 'removalDuringOperation' = 'operationRunningIn',
): Error {
  const message = keysMessage(problem, { pid: String(pid) });
  const clusterId = clusterIdOf(folder);
  if (host === undefined)
    return failure('FailedPrecondition', message, keysMessage('waitOrCancel', { clusterId }));
  const hint = isCertain
    ? keysMessage('claimInContainer', { host, clusterId })
    : keysMessage('claimOnHost', { host, path });
  return failure('FailedPrecondition', message, hint);
}

export function pathsIn(folder: string): string[] {
  return namesIn(folder).map((name) => join(folder, name));
}
