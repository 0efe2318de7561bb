/**
 * The one rule that decides whether the owner of a lock, a claim or a temporary file is running. The owner's guard
 * decides if it has one (process-guard.ts). Otherwise its pid does, but only in the namespace in which that is valid.
 * Nothing may be deleted or taken over because the result is unknown.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { type Liveness, probeGuard } from './process-guard.ts';
import { isAlive, pidNamespace, processStat } from './process-stat.ts';

const HOST_NAME_TIMEOUT_MS = 2_000;

/** Where a pid is valid. Released versions have recorded different parts of this. */
export interface PidOrigin {
  host?: string | undefined;
  /** Identifies a Linux system and a pid namespace, whatever the host name. */
  machine?: string | undefined;
  pidNamespace?: string | undefined;
  /** The result of `pidScope` or `lastingPidScope`, for an owner that is recorded in a file name. */
  scope?: string | undefined;
}

export interface Owner extends PidOrigin {
  pid: number;
  /** Distinguishes the owner from a later process with the same pid. Empty or null if unknown. */
  startTime?: string | null | undefined;
}

export function ownOrigin(): PidOrigin {
  return { host: hostName(), machine: machineId(), pidNamespace: pidNamespace() };
}

/** Returns a short name for this host and pid namespace. It is stored in locks and in file names, so it must not change. */
export function pidScope(): string {
  return scopeOf(hostname());
}

/** Like `pidScope`, but the same on every network. Use it for data that must be deleted after a crash. */
export function lastingPidScope(): string {
  return scopeOf(hostName());
}

function scopeOf(host: string): string {
  const origin = `${host} ${pidNamespace() ?? ''}`;
  return createHash('sha256').update(origin).digest('hex').slice(0, 8);
}

/** Returns whether a pid belongs to another host or container, so that it means nothing here. */
export function isForeign(origin: PidOrigin): boolean {
  if (origin.scope !== undefined)
    return origin.scope !== pidScope() && origin.scope !== lastingPidScope();
  if (origin.pidNamespace !== undefined && origin.pidNamespace !== pidNamespace()) return true;
  if (origin.machine !== undefined) return origin.machine !== machineId();
  return origin.host !== undefined && origin.host !== hostName();
}

/** Checks an owner that has no guard. Its start time is in clock ticks. A process with its pid is assumed to be it. */
export function checkPid(owner: Owner): Liveness {
  if (isForeign(owner)) return 'unknown';
  if (!isAlive(owner.pid)) return 'exited';
  const stat = processStat(owner.pid);
  return stat?.isZombie || !isSameStart(owner, stat?.startTicks ?? null) ? 'exited' : 'running';
}

/** Checks an owner that may hold the guard of `dir`. */
export async function checkOwner(owner: Owner, dir: string): Promise<Liveness> {
  const guarded = await probeGuard(dir);
  return guarded === 'unknown' ? checkPid(owner) : guarded;
}

/** Returns true unless both start times are known and differ. */
export function isSameStart(owner: Owner, startTime: string | null): boolean {
  return !owner.startTime || !startTime || owner.startTime === startTime;
}

/** Containers can share a machine ID without sharing their pids, so the pid namespace is part of the result. */
export function machineId(): string | undefined {
  try {
    const id = readFileSync('/etc/machine-id', 'latin1').trim();
    // The ID itself is confidential.
    const hash = createHash('sha256').update(`raftdeck ${id} ${pidNamespace()}`);
    return id === '' ? undefined : hash.digest('hex').slice(0, 32);
  } catch {
    return undefined;
  }
}

/** Cached, because a claim is polled. */
let macHostName: string | undefined;

/** Returns a stable name for this machine. On macOS, hostname() changes with the network. */
function hostName(): string {
  if (process.platform !== 'darwin') return hostname();
  try {
    const options = { encoding: 'utf8', timeout: HOST_NAME_TIMEOUT_MS } as const;
    macHostName ??= execFileSync('/usr/sbin/scutil', ['--get', 'LocalHostName'], options).trim();
    return macHostName;
  } catch {
    return hostname();
  }
}
