/** The check that precedes deleting or moving a node's files. */
import { join } from 'node:path';
import { CodedError } from '../base/errors.ts';
import { isHolder, readLock } from '../base/fs/file-lock.ts';
import { processStat } from '../base/fs/process-stat.ts';
import { supervisorMessage } from '../messages/supervisor.ts';
import type { SupervisorErrorCode } from './errors.ts';
import type { NodePaths } from './layout.ts';
import { readPidFile } from './pid-file.ts';
import { findProcess, processInfo } from './process-info.ts';

/** Throws ClusterRunning if a process uses the node's data folder, or may use it and cannot be identified. */
export async function requireStopped(node: string, { pidFile, dataDir }: NodePaths): Promise<void> {
  const pid =
    (await recordedProcess(pidFile)) ??
    (await lockHolder(dataDir)) ??
    (await findProcess(['--data-dir', dataDir]));
  if (pid === null) return;
  const message = supervisorMessage('mayBeRunning', { node, pid });
  const hint = supervisorMessage('mayBeRunningHint', { pid });
  throw new CodedError<SupervisorErrorCode>('ClusterRunning', message, { hint });
}

async function recordedProcess(pidFile: string): Promise<number | null> {
  const recorded = await readPidFile(pidFile);
  if (recorded?.pid == null) return null;
  const { pid, startTime } = recorded;
  const info = await processInfo(pid);
  return info !== null && isHolder({ pid, startTime }, info.startTime) ? pid : null;
}

/** Our node names itself in the lock of its data folder, which is evidence even if the pid file is lost. */
async function lockHolder(dataDir: string): Promise<number | null> {
  const holder = readLock(join(dataDir, 'member', 'state', 'LOCK'))?.holder;
  if (holder === undefined || (await processInfo(holder.pid)) === null) return null;
  return isHolder(holder, processStat(holder.pid)?.startTicks ?? null) ? holder.pid : null;
}
