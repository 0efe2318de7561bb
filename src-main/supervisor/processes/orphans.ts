/** Finds out whether a process that an earlier supervisor started is still running. */

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { probeGuard } from '#base/fs/process-guard.ts';
import { isAlive, processStat } from '#base/fs/process-stat.ts';
import { CONTROL_FLAG, controlFiles } from '#base/node-control.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { callNode } from '../control-channel.ts';
import { supervisorError } from '../errors.ts';
import { folderLock } from '../folder-lock.ts';
import type { NodePaths } from '../layout.ts';
import { type PidFile, readPidFile } from './pid-file.ts';
import { findProcess, processInfo } from './process-info.ts';

/** A node has locked its control folder by this time after its launch, or has exited. */
const LOCKS_WITHIN_MS = 60_000;
/** Until this time after the launch, a supervisor waits for that lock instead of reporting an unknown state. */
const AWAIT_LOCK_MS = 10_000;
const LOCK_POLL_MS = 50;

/** What distinguishes a process from a later one with the same pid: a folder that it has locked, or its start time. */
export type Identity = { lockedDir: string } | { startTime: string };

/** A null identity means that it is unknown whether the node runs. The pid is null if processes cannot be listed. */
type Candidate = { pid: number; identity: Identity } | { pid: number | null; identity: null };

export type Orphan = Candidate & {
  command: string[];
  /** Unix milliseconds. */
  launchedAtMs: number | null;
  hasControl: boolean;
  paused: boolean;
};

type Found = Candidate & { paused?: boolean };

/** Returns null if the node is certainly not running in this container, and is not known to run in another. */
export async function findOrphan(paths: NodePaths): Promise<Orphan | null> {
  const { controlDir, pidFile } = paths;
  const recorded = await readPidFile(pidFile);
  const lock = folderLock(controlDir);
  // Without a guard, a node of another container counts as stopped, and its own lock keeps a second one from starting.
  if (lock?.isForeign && (await probeGuard(controlDir)) === 'running') {
    const unknown = { command: [], launchedAtMs: null, hasControl: true, paused: false };
    return { pid: lock.pid, identity: null, ...unknown };
  }
  if (recorded !== null) await untilLocked(recorded, controlDir);
  const controlled = await inControlLock(controlDir);
  const needsLookUp = !controlled?.identity && recorded !== null;
  const found = (needsLookUp ? await byRecord(recorded, paths) : null) ?? controlled;
  if (found === null) return null;
  const command = recorded?.command ?? [];
  const hasControl = found === controlled || command.includes(CONTROL_FLAG);
  const isStopped =
    found.paused ?? (found.pid !== null && processStat(found.pid)?.isPaused === true);
  const paused = isStopped || (hasControl && existsSync(controlFiles(controlDir).pause));
  const launchedAtMs = recorded?.launchedAtMs ?? null;
  return { ...found, command, launchedAtMs, hasControl, paused };
}

/** Waits for a node that has just been launched, if only its lock can identify it. */
async function untilLocked(recorded: PidFile, dir: string): Promise<void> {
  const { pid, startTime, command, launchedAtMs } = recorded;
  if (pid === null || startTime !== null || !command.includes(CONTROL_FLAG)) return;
  const isYoung = () => Math.abs(Date.now() - launchedAtMs) < AWAIT_LOCK_MS;
  while (isYoung() && isAlive(pid) && folderLock(dir) === null) await sleep(LOCK_POLL_MS);
}

async function inControlLock(dir: string): Promise<Found | null> {
  const found = inLock(dir);
  if (found === null || found.pid === null || found.identity !== null) return found;
  const outcome = await callNode(dir, 'identify');
  const isSame = typeof outcome === 'object' && outcome.result === found.pid;
  return isSame ? { pid: found.pid, identity: { lockedDir: dir } } : found;
}

function inLock(dir: string): Found | null {
  const lock = folderLock(dir);
  if (lock === null || lock.isHeld === false || lock.isForeign) return null;
  const { pid } = lock;
  return lock.isHeld ? { pid, identity: { lockedDir: dir } } : { pid, identity: null };
}

/** Looks up etcd, or a node that has not locked its control folder yet. */
async function byRecord(recorded: PidFile, paths: NodePaths): Promise<Found | null> {
  if (recorded.command.includes(CONTROL_FLAG) && recorded.startTime === null) {
    const hadLock = folderLock(paths.controlDir)?.pid === recorded.pid;
    const isOld = Date.now() - recorded.launchedAtMs > LOCKS_WITHIN_MS;
    if (hadLock || isOld) return null;
  }
  const pid = recorded.pid ?? (await findProcess(recorded.command));
  if (pid === 'unknown') return { pid: null, identity: null };
  const info = pid === null ? null : await processInfo(pid);
  if (pid === null || info === null) return null;
  const { startTime, paused } = info;
  const expected = recorded.pid === null ? startTime : recorded.startTime;
  if (startTime !== null && expected !== null) {
    return startTime === expected ? { pid, identity: { startTime }, paused } : null;
  }
  return { pid, identity: null };
}

/** Returns the error for a command on a node that `findOrphan` could not identify. */
export function stateUnknown(node: string, pid: number | null, paths: NodePaths): Error {
  const [message, hint] =
    pid === null
      ? [
          supervisorMessage('noProcessList', { node }),
          supervisorMessage('noProcessListHint', { dir: paths.clusterDir }),
        ]
      : [
          supervisorMessage('stateUnknown', { node, pid: String(pid) }),
          supervisorMessage('stateUnknownHint', { pid: String(pid) }),
        ];
  return supervisorError('NodeStateUnknown', message, { hint });
}
