/** etcd cannot start from a snapshot file, so etcdutl, or etcdctl before 3.6, creates its data folders. */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CodedError, errorMessage } from '#base/errors.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { sizeOf } from '#base/fs/log-rotation.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import type { Text } from '#base/message.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import type { ClusterDefinition, NodeDefinition } from './definition.ts';
import type { SupervisorErrorCode } from './errors.ts';
import { nodePaths, peerUrl } from './layout.ts';
import { initialMembers, nodeEnvironment } from './node-args.ts';

const TIMEOUT_MS = 300_000;
/** A database consists of complete pages. Any bytes after them are its checksum. */
const PAGE_BYTES = 512;
/** The name prefix of the staging folder while it is incomplete. */
const PART = 'restoring-';
const SUFFIX = process.platform === 'win32' ? '.exe' : '';

/**
 * Creates the data folders of a new cluster from its snapshot, for all nodes or for none. It is idempotent and resumes
 * after a crash. Throws RestoreFailed.
 */
export async function restoreWithEtcd(
  cluster: ClusterDefinition,
  clusterDir: string,
  signal: AbortSignal,
): Promise<void> {
  if (cluster.engine.kind !== 'binary' || cluster.restoreFrom === undefined) return;
  const targets = cluster.nodes
    .filter((node) => node.joins !== true)
    .map((node) => ({ node, dataDir: nodePaths(clusterDir, node).dataDir }));
  // The staging folder gets this name once it has the data of all nodes. Each reset has its own.
  const [reset = ''] = /-[0-9a-f]{8}$/.exec(cluster.nodes[0]?.dataDir ?? '') ?? [];
  const staged = join(clusterDir, `restored${reset}`);
  if (!existsSync(staged)) {
    const restored = targets
      .filter(({ dataDir }) => existsSync(dataDir))
      .map(({ node }) => node.name);
    if (restored.length === targets.length) return;
    // A crash of the first release could leave this state. Nodes without data would serve an empty store.
    if (restored.length > 0) {
      throw failed(supervisorMessage('partialRestore', { nodes: restored.join(', ') }));
    }
    await stageData(cluster, clusterDir, staged, signal);
  }
  for (const { node, dataDir } of targets) {
    const from = join(staged, node.name);
    if (!existsSync(from)) continue;
    await mkdir(dirname(dataDir), { recursive: true, mode: 0o700 });
    await retryWhileHeld(() => rename(from, dataDir));
  }
  await cleanUp(staged);
}

async function stageData(
  cluster: ClusterDefinition,
  clusterDir: string,
  staged: string,
  signal: AbortSignal,
): Promise<void> {
  const { engine, restoreFrom: snapshot = '' } = cluster;
  if (engine.kind !== 'binary') return;
  if (!existsSync(snapshot)) {
    throw failed(supervisorMessage('snapshotMissing', { snapshot }));
  }
  for (const name of await readdir(clusterDir)) {
    // A killed process left this folder, and its etcdutl may still be writing there.
    if (name.startsWith(PART)) await cleanUp(join(clusterDir, name));
  }
  const part = await mkdtemp(join(clusterDir, PART));
  const folder = dirname(engine.path);
  const programs = ['etcdutl', 'etcdctl'].map((name) => join(folder, `${name}${SUFFIX}`));
  // A file that was copied from a data folder has no checksum, and etcd needs a flag to accept it.
  const isUnchecked = (await sizeOf(snapshot)) % PAGE_BYTES === 0;
  const more = isUnchecked ? ['--skip-hash-check'] : [];
  for (const node of cluster.nodes.filter((one) => one.joins !== true)) {
    const args = restoreArgs(cluster, node, snapshot, join(part, node.name));
    await runFirst(programs, [...args, ...more], signal);
  }
  await syncFolder(part);
  await retryWhileHeld(() => rename(part, staged));
  await syncFolder(clusterDir);
}

function restoreArgs(
  cluster: ClusterDefinition,
  node: NodeDefinition,
  snapshot: string,
  dataDir: string,
): string[] {
  return [
    ...['snapshot', 'restore', snapshot, '--name', node.name, '--data-dir', dataDir],
    ...['--initial-cluster', initialMembers(cluster, node)],
    ...['--initial-cluster-token', cluster.token],
    ...['--initial-advertise-peer-urls', peerUrl(node)],
  ];
}

/** Runs the first of these programs that exists. */
async function runFirst(programs: string[], args: string[], signal: AbortSignal): Promise<void> {
  for (const program of programs) if (await run(program, args, signal)) return;
  throw failed(
    supervisorMessage('restoreToolMissing', { programs: programs.join(', ') }),
    supervisorMessage('restoreToolMissingHint'),
  );
}

/** Returns false if the program does not exist. */
function run(program: string, args: string[], signal: AbortSignal): Promise<boolean> {
  const env = { ...nodeEnvironment(process.env), ETCDCTL_API: '3' };
  return new Promise((resolve, reject) => {
    execFile(program, args, { env, timeout: TIMEOUT_MS, signal }, (error, _, stderr) => {
      if (error === null) resolve(true);
      else if (error.code === 'ENOENT') resolve(false);
      else reject(failed(stderr.trim().split('\n').at(-1) || errorMessage(error)));
    });
  });
}

function failed(cause: Text, hint?: Text): CodedError<SupervisorErrorCode> {
  const message = supervisorMessage('restoreFailed', { cause });
  return new CodedError('RestoreFailed', message, hint === undefined ? {} : { hint });
}
