/**
 * The file that pauses lease expiry for all nodes of a cluster on this machine. It holds "paused", or the Unix time in
 * milliseconds at which expiry was resumed. Unlike replicated state, a file can be changed without a quorum or a login,
 * and is in no snapshot. A second file, with the extension .since, holds the Unix time at which the latest pause began.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from './clock.ts';
import { replaceFileSync } from './fs/atomic-file.ts';
import { orElse } from './or-else.ts';

const PAUSED = 'paused';

/** Returns the last time, by the node's clock, at which expiry was paused: now during a pause, or -Infinity if never. */
export type LastPausedMs = () => number;

export const NEVER_PAUSED: LastPausedMs = () => Number.NEGATIVE_INFINITY;

export function leasePauseFile(clusterDir: string): string {
  return join(clusterDir, 'lease-pause');
}

export function isLeaseExpiryPaused(file: string): boolean {
  return read(file) === PAUSED;
}

export function setLeaseExpiryPaused(file: string, isPaused: boolean): void {
  if (isPaused === isLeaseExpiryPaused(file)) return;
  if (isPaused) write(`${file}.since`, Date.now());
  write(file, isPaused ? PAUSED : Date.now());
}

/** Returns the Unix time at which the latest pause began, or undefined if that is unknown. */
export function leasePauseStartMs(file: string): number | undefined {
  return Number(read(`${file}.since`)) || undefined;
}

/** The returned function reads the file on every call, so a change needs no notification. */
export function followLeasePause(file: string | undefined, clock: Clock): LastPausedMs {
  if (file === undefined) return NEVER_PAUSED;
  let known = '';
  let resumedAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    const text = read(file);
    if (text !== known && text !== PAUSED) {
      // Converted only once, because the wall clock can jump. A deleted file ends a pause now.
      const agoMs = /^\d+$/.test(text) ? Math.max(0, Date.now() - Number(text)) : undefined;
      if (agoMs !== undefined || known === PAUSED) resumedAtMs = clock.nowMs() - (agoMs ?? 0);
    }
    known = text;
    return text === PAUSED ? clock.nowMs() : resumedAtMs;
  };
}

/** A node must never read a partial file, which it would take for no pause. */
function write(file: string, content: string | number): void {
  replaceFileSync(file, `${content}\n`);
}

function read(file: string): string {
  // The file is usually missing, and an exception would cost ten times as much as this check.
  return existsSync(file) ? orElse(() => readFileSync(file, 'latin1').trim(), '') : '';
}
