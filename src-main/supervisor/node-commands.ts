/**
 * Stops, pauses and resumes a node's process. Our node gets these commands through its control channel. Signals remain
 * for etcd, and for a channel that cannot be reached.
 */
import { rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { type Clock, settlesWithin } from '#base/clock.ts';
import { controlFiles } from '#base/node-control.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { callNode } from './control-channel.ts';
import { supervisorError } from './errors.ts';
import { folderLock, removeReleasedLock } from './folder-lock.ts';
import type { ChildHandle } from './launcher.ts';
import { signalIfAlive } from './processes/process-info.ts';

const HAS_SIGNALS = process.platform !== 'win32';
const RETRY_MS = 100;

export interface NodeProcess {
  child: ChildHandle;
  /** null if the process has no control channel. */
  controlDir: string | null;
}

/** Requests a graceful shutdown. On Windows that is a kill, unless the process has a control channel. */
export async function requestStop({ child, controlDir }: NodeProcess, clock: Clock): Promise<void> {
  const exited = new Promise((resolve) => child.onExit(resolve));
  while (controlDir !== null) {
    if ((await callNode(controlDir, 'shutDown')) !== 'unsent') return;
    if (HAS_SIGNALS) break;
    // The node is still starting. The caller kills it after a deadline.
    if (await settlesWithin(RETRY_MS, exited, clock)) return;
  }
  child.terminate();
}

/** Throws Unsupported. */
export async function pause({ child, controlDir }: NodeProcess, node: string): Promise<void> {
  if (controlDir !== null && (await pauseByFile(controlDir))) return;
  if (HAS_SIGNALS) return signalIfAlive(child.pid, 'SIGSTOP');
  if (controlDir !== null) clearPause(controlDir);
  const message = supervisorMessage('cannotPause', { node });
  throw supervisorError('Unsupported', message);
}

/** Returns whether the node will pause itself. The file is also how a later supervisor knows about the pause. */
async function pauseByFile(controlDir: string): Promise<boolean> {
  const file = controlFiles(controlDir).pause;
  try {
    await writeFile(file, '');
  } catch {
    return false;
  }
  // A node checks for the file after it has taken the lock.
  const lock = folderLock(controlDir);
  if (lock === null || lock.isForeign) return true;
  return (await callNode(controlDir, 'pause', file)) !== 'unsent';
}

export function resume({ child, controlDir }: NodeProcess): void {
  if (controlDir !== null) clearPause(controlDir);
  if (HAS_SIGNALS) signalIfAlive(child.pid, 'SIGCONT');
}

/**
 * Removes the control files of the previous process. Its lock would describe the next process if
 * that got the same pid.
 */
export function prepareControl(controlDir: string): void {
  clearPause(controlDir);
  removeReleasedLock(controlDir);
}

function clearPause(controlDir: string): void {
  rmSync(controlFiles(controlDir).pause, { force: true });
}
