/** The check that precedes deleting or moving a node's files. */
import { existsSync } from 'node:fs';
import { probeGuard } from '#base/fs/process-guard.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { supervisorError } from '../errors.ts';
import { folderLock } from '../folder-lock.ts';
import type { NodePaths } from '../layout.ts';
import { findOrphan } from './orphans.ts';
import { findProcess } from './process-info.ts';

/** Throws ClusterRunning if a process uses the node's data folder, or may use it and cannot be identified. */
export async function requireStopped(node: string, paths: NodePaths): Promise<void> {
  const orphan = await findOrphan(paths);
  const pid = orphan === null ? await unsupervisedUser(paths) : (orphan.pid ?? 'unknown');
  if (pid === null) return;
  if (pid === 'unknown') {
    const hint = supervisorMessage('noProcessListHint', { dir: paths.clusterDir });
    const message = supervisorMessage('noProcessList', { node });
    throw supervisorError('ClusterRunning', message, { hint });
  }
  const message = supervisorMessage('mayBeRunning', { node, pid });
  const hint = supervisorMessage('mayBeRunningHint', { pid });
  throw supervisorError('ClusterRunning', message, { hint });
}

/** Finds a process whose pid file is lost, or that the user has started on the folder. */
async function unsupervisedUser(paths: NodePaths): Promise<number | null | 'unknown'> {
  const lock = folderLock(paths.stateDir);
  const hasExited = lock?.isForeign
    ? folderLock(paths.controlDir)?.pid === lock.pid &&
      (await probeGuard(paths.controlDir)) === 'exited'
    : lock?.isHeld === false;
  if (lock !== null && !hasExited) return lock.pid;
  // Only our node has a control folder, and it always takes the lock.
  if (existsSync(paths.controlDir)) return null;
  const found = await findProcess(['--data-dir', paths.dataDir]);
  const hasNoLock = existsSync(paths.dataDir) && !existsSync(paths.stateDir);
  return found === 'unknown' && !hasNoLock ? null : found;
}
