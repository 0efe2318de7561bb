/**
 * Tries flags and data on a single temporary node, while the cluster that they are meant for keeps running. Only the
 * engine itself knows what it accepts.
 */

import { once } from 'node:events';
import { mkdtemp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';
import { Sequencer } from '#base/sequencer.ts';
import { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import {
  composeDefinition,
  type NewCluster,
  readDefinition,
  writeDefinition,
} from '#supervisor/definition.ts';
import type { Launcher } from '#supervisor/launcher.ts';
import { describeExit, describeOtherServer } from '#supervisor/node-state.ts';
import { appBasePort, findFreeBlock, TRIAL_PORT_OFFSET } from '#supervisor/ports/ports.ts';
import { failure } from '../../shared/errors.ts';

const FOLDER_PREFIX = '.trial-node-';
/** The ports of this process's trials, which may not be bound yet. */
const chosenPorts = new Set<number>();
const portLock = new Sequencer();

export interface TrialSite {
  /** A data folder whose lock the caller holds. */
  dataDir: string;
  launcher?: Launcher | undefined;
  signal: AbortSignal;
}

export type TrialSettings = Pick<
  NewCluster,
  'engine' | 'timing' | 'flags' | 'autoCompaction' | 'restoreFrom'
>;

/** Runs `work` with an empty folder, which `deleteTrials` finds after a crash. */
export async function withTrialFolder<T>(
  { dataDir }: TrialSite,
  work: (folder: string) => Promise<T>,
): Promise<T> {
  const folder = await mkdtemp(join(dataDir, FOLDER_PREFIX));
  return work(folder).finally(() => cleanUp(folder));
}

/** Runs `work` once the node listens. Throws the reason if the node exits instead. */
export function withTrialNode<T>(
  site: TrialSite,
  settings: TrialSettings,
  work: (supervisor: ClusterSupervisor) => Promise<T>,
): Promise<T> {
  const { launcher, signal } = site;
  return withTrialFolder(site, async (clusterDir) => {
    const basePort = await choosePort();
    const definition = composeDefinition({
      ...settings,
      id: 'trial',
      name: 'trial',
      nodes: 1,
      basePort,
    });
    await writeDefinition(clusterDir, definition);
    const options = { definition, clusterDir, end: signal, followLogs: false };
    const supervisor = await ClusterSupervisor.open({ ...options, ...(launcher && { launcher }) });
    try {
      await supervisor.start();
      await untilListening(supervisor, signal);
      return await work(supervisor);
    } finally {
      await supervisor.kill();
      supervisor.dispose();
      chosenPorts.delete(basePort);
    }
  });
}

function choosePort(): Promise<number> {
  return portLock.take(async () => {
    const port = await findFreeBlock(1, appBasePort() + TRIAL_PORT_OFFSET, chosenPorts);
    chosenPorts.add(port);
    return port;
  });
}

/** Waits for nodes that have just been started. Throws FailedPrecondition with the reason if one of them exits, or PortInUse. */
export async function untilListening(
  supervisor: ClusterSupervisor,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  const listening = supervisor.waitFor(({ nodes }) => {
    const displaced = nodes.find(({ hasOtherServer }) => hasOtherServer);
    if (displaced !== undefined) {
      const { message, hint } = describeOtherServer(displaced);
      throw failure('PortInUse', message, hint);
    }
    const exit = nodes.find(({ state }) => state === 'crashed' || state === 'backoff')?.lastExit;
    if (!exit) return nodes.every(({ state }) => state !== 'starting');
    throw failure(
      'FailedPrecondition',
      exit.reason.replace(/^raftdeck node: /, '').replace(/\.?\n\s*/g, '. ') || describeExit(exit),
    );
  });
  const waiting = new AbortController();
  const aborted = once(signal, 'abort', { signal: waiting.signal });
  await Promise.race([listening, aborted]).finally(() => waiting.abort());
  signal.throwIfAborted();
}

/** Stops and deletes the trials of a process that was killed. Call it after taking the folder's lock. */
export async function deleteTrials(dataDir: string): Promise<void> {
  for (const name of await readdir(dataDir)) {
    if (!name.startsWith(FOLDER_PREFIX)) continue;
    const clusterDir = join(dataDir, name);
    const definition = await readDefinition(clusterDir);
    if (definition !== null) {
      (await ClusterSupervisor.open({ definition, clusterDir, orphans: 'stop' })).dispose();
    }
    await cleanUp(clusterDir);
  }
}
