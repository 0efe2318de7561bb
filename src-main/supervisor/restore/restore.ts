/** Creates the data folders of a new cluster from its snapshot, before any of its nodes starts. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cleanUp, discard } from '#base/fs/clean-up.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import type { ClusterDefinition, NodeDefinition } from '../definition.ts';
import { nodePaths } from '../layout.ts';
import { requireStopped } from '../processes/require-stopped.ts';
import { restoreBundled } from './bundled-restore.ts';
import { restoreFailed } from './data-job.ts';
import { restoreWithEtcd } from './etcd-restore.ts';

/** The name prefix of the staging folder while it is incomplete. */
const PART = 'restoring-';
/** A plain "restored" may be a user's folder. Only the restore that has staged it deletes it. */
const STAGING_FOLDER = /^restor(ing-[A-Za-z0-9]{6}|ed-[0-9a-f]{8})$/;
/** Our node writes this file at the end of its first start. */
const NODE_MARKER = 'raftdeck-node.json';

/**
 * Restores `restoreFrom` for all nodes or for none, and returns the definition without it, for the caller to store. It
 * is idempotent and resumes after a crash. Throws RestoreFailed, ClusterRunning.
 */
export async function restoreData(
  cluster: ClusterDefinition,
  clusterDir: string,
  signal: AbortSignal,
): Promise<ClusterDefinition> {
  const { restoreFrom: snapshot, ...restored } = cluster;
  if (snapshot === undefined) return cluster;
  // A joining member gets its state from the leader.
  const founders = cluster.nodes.filter((node) => node.joins !== true);
  // The staging folder gets this name once it has the data of all nodes. Each reset has its own.
  const [reset = ''] = /-[0-9a-f]{8}$/.exec(cluster.nodes[0]?.dataDir ?? '') ?? [];
  const staged = join(clusterDir, `restored${reset}`);
  if (!existsSync(staged)) {
    const nodes = nodesWithoutData(cluster, clusterDir, founders);
    if (nodes.length === 0) return restored;
    if (!existsSync(snapshot)) {
      throw restoreFailed(supervisorMessage('snapshotMissing', { snapshot }));
    }
    await deleteStaging(clusterDir);
    const part = await mkdtemp(join(clusterDir, PART));
    try {
      const folders = nodes.map(({ name }) => join(part, name));
      if (cluster.engine.kind === 'bundled') await restoreBundled(snapshot, folders, signal);
      else await restoreWithEtcd(cluster, snapshot, nodes, part, signal);
      await syncFolder(part);
      await retryWhileHeld(() => rename(part, staged));
    } finally {
      await cleanUp(part);
    }
    await syncFolder(clusterDir);
  }
  for (const node of founders) await moveIntoPlace(join(staged, node.name), clusterDir, node);
  await cleanUp(staged);
  return restored;
}

/** Deletes what an interrupted restore has staged. */
export async function deleteStaging(clusterDir: string): Promise<void> {
  for (const name of await readdir(clusterDir).catch(() => [])) {
    if (STAGING_FOLDER.test(name)) await cleanUp(join(clusterDir, name));
  }
}

function nodesWithoutData(
  { engine }: ClusterDefinition,
  clusterDir: string,
  founders: readonly NodeDefinition[],
): NodeDefinition[] {
  // Up to 0.9.0 each bundled node converted the snapshot itself, so its folder may hold only a part.
  const proof = engine.kind === 'bundled' ? NODE_MARKER : '';
  const hasData = (node: NodeDefinition) =>
    existsSync(join(nodePaths(clusterDir, node).dataDir, proof));
  const missing = founders.filter((node) => !hasData(node));
  // A crash of the first release could leave this state. Nodes without data would serve an empty store.
  if (engine.kind === 'binary' && missing.length > 0 && missing.length < founders.length) {
    const nodes = founders.filter(hasData).map(({ name }) => name);
    throw restoreFailed(supervisorMessage('partialRestore', { nodes: nodes.join(', ') }));
  }
  return missing;
}

async function moveIntoPlace(
  from: string,
  clusterDir: string,
  node: NodeDefinition,
): Promise<void> {
  if (!existsSync(from)) return;
  const paths = nodePaths(clusterDir, node);
  if (existsSync(paths.dataDir)) {
    await requireStopped(node.name, paths);
    await discard(paths.dataDir);
  }
  await mkdir(dirname(paths.dataDir), { recursive: true, mode: 0o700 });
  await retryWhileHeld(() => rename(from, paths.dataDir));
  await syncFolder(dirname(paths.dataDir));
}
