/**
 * The folder of `raftdeck up --throw-away`. etcd cannot notice the death of its owner, so the standby process of a test
 * cluster kills the nodes and deletes the folder, however `up` exits.
 */
import { randomBytes } from 'node:crypto';
import { access, lstat, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';
import { checkPid } from '#base/fs/liveness.ts';
import { GUARDED_VARIABLE } from '#base/temporary-node.ts';
import { deleteTrials } from '#services/clusters/setup/trial-node.ts';
import { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { readDefinition } from '#supervisor/definition.ts';
import { InstanceLock } from '#supervisor/instance-lock.ts';
import { ChildProcessLauncher, type Launcher } from '#supervisor/launcher.ts';
import { NodeProcess } from '../../testing/node-process.ts';

/** The number is the owner's pid. */
const FOLDER_NAME = /^raftdeck-up-(\d+)-[0-9a-f]{8}$/;
const STANDBY_TIMEOUT_MS = 30_000;

export interface ThrowAway {
  folder: string;
  /** Starts nodes that do not outlive this process. */
  launcher: Launcher;
  remove(): Promise<void>;
}

/** Throws if the folder cannot be created. */
export async function createThrowAway(): Promise<ThrowAway> {
  const parent = resolve(tmpdir());
  // The standby would create a missing parent, and under /proc that never returns.
  await access(parent);
  const folder = join(parent, `raftdeck-up-${process.pid}-${randomBytes(4).toString('hex')}`);
  const owner = { folder, timeoutMs: STANDBY_TIMEOUT_MS, onLost: () => {} };
  const standby = new NodeProcess('standby', owner);
  await Promise.all([standby.call('guardNodes', []), sweep(parent)]);
  process.env[GUARDED_VARIABLE] = folder;
  const pids = new Set<number>();
  // The cluster keeps running if its standby has been killed.
  const guard = () => void standby.call('guardNodes', [...pids]).catch(() => {});
  const launcher: Launcher = {
    launch: async (spec) => {
      const child = await new ChildProcessLauncher().launch(spec);
      pids.add(child.pid);
      guard();
      child.onExit(() => {
        pids.delete(child.pid);
        guard();
      });
      return child;
    },
  };
  const remove = async (): Promise<void> => {
    await standby.stop();
    await cleanUp(folder);
  };
  return { folder, launcher, remove };
}

/** Stops and deletes the clusters whose standby was killed together with their owner. */
async function sweep(parent: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => [])) {
    const pid = FOLDER_NAME.exec(name)?.[1];
    if (pid === undefined || checkPid({ pid: Number(pid) }) !== 'exited') continue;
    // This fails if the folder is in use in another container, or another process is deleting it.
    await deleteAbandoned(join(parent, name)).catch(() => {});
  }
}

async function deleteAbandoned(clusterDir: string): Promise<void> {
  if ((await lstat(clusterDir)).uid !== (process.geteuid?.() ?? 0)) return;
  // An owner in another container may not have taken the lock of an empty folder yet.
  if (!(await readdir(clusterDir)).some((name) => name.startsWith('supervisor.lock'))) return;
  const lock = await InstanceLock.acquire(clusterDir);
  try {
    await deleteTrials(clusterDir);
    const definition = await readDefinition(clusterDir);
    if (definition !== null) {
      (await ClusterSupervisor.open({ definition, clusterDir, orphans: 'stop' })).dispose();
    }
  } finally {
    await lock.release();
  }
  await cleanUp(clusterDir);
}
