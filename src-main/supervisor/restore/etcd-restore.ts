/** etcd cannot start from a snapshot file, so etcdutl, or etcdctl before 3.6, creates its data folders. */

import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { sizeOf } from '#base/fs/file-size.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import type { ClusterDefinition, NodeDefinition } from '../definition.ts';
import { peerUrl } from '../layout.ts';
import { initialMembers, nodeEnvironment } from '../node-args.ts';
import { restoreFailed } from './data-job.ts';

const TIMEOUT_MS = 300_000;
/** A database consists of complete pages. Any bytes after them are its checksum. */
const PAGE_BYTES = 512;
const SUFFIX = process.platform === 'win32' ? '.exe' : '';

/** Creates a data folder for each node in `parent`, named after the node. Throws RestoreFailed. */
export async function restoreWithEtcd(
  cluster: ClusterDefinition,
  snapshot: string,
  nodes: readonly NodeDefinition[],
  parent: string,
  signal: AbortSignal,
): Promise<void> {
  const { engine } = cluster;
  if (engine.kind !== 'binary') return;
  const folder = dirname(engine.path);
  const programs = ['etcdutl', 'etcdctl'].map((name) => join(folder, `${name}${SUFFIX}`));
  // A file that was copied from a data folder has no checksum, and etcd needs a flag to accept it.
  const isUnchecked = (await sizeOf(snapshot)) % PAGE_BYTES === 0;
  const more = isUnchecked ? ['--skip-hash-check'] : [];
  for (const node of nodes) {
    const args = restoreArgs(cluster, node, snapshot, join(parent, node.name));
    await runFirst(programs, [...args, ...more], signal);
  }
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
  throw restoreFailed(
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
      else reject(restoreFailed(stderr.trim().split('\n').at(-1) || errorMessage(error)));
    });
  });
}
