/** Finds out whether a process that an earlier supervisor started is still running. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isAlive, processStat } from '../base/fs/process-stat.ts';
import { CONTROL_FLAG, controlFiles } from '../base/node-control.ts';
import { callNode } from './control-channel.ts';
import { folderLock } from './folder-lock.ts';
import type { NodePaths } from './layout.ts';
import { type PidFile, readPidFile } from './pid-file.ts';
import { findProcess, processInfo } from './process-info.ts';

/** A node has locked its control folder by this time after its launch, or has exited. */
const LOCKS_WITHIN_MS = 60_000;
/** Until this time after the launch, a supervisor waits for that lock instead of reporting an unknown state. */
const AWAIT_LOCK_MS = 10_000;
const LOCK_POLL_MS = 50;

/** What distinguishes a process from a later one with the same pid: a folder that it has locked, or its start time. */
export type Identity = { lockedDir: string } | { startTime: string };

export interface Orphan {
  pid: number;
  /** null if it is unknown whether the process with this pid is the node. */
  identity: Identity | null;
  command: string[];
  /** Unix milliseconds. */
  launchedAtMs: number | null;
  hasControl: boolean;
  paused: boolean;
}

type Found = Pick<Orphan, 'pid' | 'identity'> & { paused?: boolean };

/** Returns null if the node is certainly not running. */
export async function findOrphan(paths: NodePaths): Promise<Orphan | null> {
  const { controlDir, pidFile } = paths;
  const recorded = await readPidFile(pidFile);
  if (recorded !== null) await untilLocked(recorded, controlDir);
  const controlled = await inControlLock(controlDir);
  const needsLookUp = !controlled?.identity && recorded !== null;
  const found = (needsLookUp ? await byRecord(recorded, paths) : null) ?? controlled;
  if (found === null) return null;
  const { pid, identity } = found;
  const command = recorded?.command ?? [];
  const hasControl = found === controlled || command.includes(CONTROL_FLAG);
  const isStopped = found.paused ?? processStat(pid)?.isPaused === true;
  const paused = isStopped || (hasControl && existsSync(controlFiles(controlDir).pause));
  const launchedAtMs = recorded?.launchedAtMs ?? null;
  return { pid, identity, command, launchedAtMs, hasControl, paused };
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
  if (found === null || found.identity !== null) return found;
  const outcome = await callNode(dir, 'identify');
  const isSame = typeof outcome === 'object' && outcome.result === found.pid;
  return isSame ? { pid: found.pid, identity: { lockedDir: dir } } : found;
}

function inLock(dir: string): Found | null {
  const lock = folderLock(dir);
  if (lock === null || lock.isHeld === false) return null;
  return { pid: lock.pid, identity: lock.isHeld ? { lockedDir: dir } : null };
}

/** Looks up etcd, a node of an earlier release, or a node that is too young to have locked its control folder. */
async function byRecord(recorded: PidFile, paths: NodePaths): Promise<Found | null> {
  if (recorded.command.includes(CONTROL_FLAG) && recorded.startTime === null) {
    const hadLock = folderLock(paths.controlDir)?.pid === recorded.pid;
    const isOld = Date.now() - recorded.launchedAtMs > LOCKS_WITHIN_MS;
    if (hadLock || isOld) return null;
  }
  const pid = recorded.pid ?? (await findProcess(recorded.command));
  // There is no pid to report. The ports prevent a second start, and `requireStopped` keeps the files.
  if (pid === 'unknown') return null;
  const info = pid === null ? null : await processInfo(pid);
  if (pid === null || info === null) return null;
  const { startTime, paused } = info;
  const expected = recorded.pid === null ? startTime : recorded.startTime;
  if (startTime !== null && expected !== null) {
    return startTime === expected ? { pid, identity: { startTime }, paused } : null;
  }
  // Nodes of earlier releases lock only their state.
  const locked = inLock(paths.stateDir);
  return locked?.pid === pid ? locked : { pid, identity: null };
}
