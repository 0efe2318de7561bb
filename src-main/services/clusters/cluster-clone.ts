import { createWriteStream } from 'node:fs';
import { scoped } from '#base/disposable.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { isSecure } from '#supervisor/certificates.ts';
import type { ClusterDefinition } from '#supervisor/definition.ts';
import type { CreateCluster } from '#supervisor/registry.ts';
import { failure } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';

/** Returns the same settings under another name, without the ports. Throws Unsupported for a cluster on a database. */
export function cloneOf(source: ClusterDefinition, name: string): CreateCluster {
  const { engine, timing, quotaBytes, autoCompaction, snapshotCount } = source;
  const { strictCapability, v2Api, clientHost, flags, seed, throwAway = false } = source;
  if (engine.kind === 'database') {
    throw failure(
      'Unsupported',
      clustersMessage('cloneOfDatabase'),
      clustersMessage('cloneOfDatabaseHint'),
    );
  }
  return {
    name,
    nodes: source.nodes.length,
    engine,
    timing,
    quotaBytes,
    autoCompaction,
    snapshotCount,
    strictCapability,
    v2Api,
    clientHost,
    flags,
    seed,
    throwAway,
    secure: isSecure(source),
  };
}

/** Saves a snapshot of the cluster to a file. Throws Unavailable, and leaves no partial file. */
export async function saveSnapshot(cluster: Cluster, file: string): Promise<void> {
  const { monitor, name } = cluster;
  // The monitor polls the members only while it has a listener.
  using _interest = scoped(monitor.follow(() => {}));
  try {
    if (monitor.overview().leader === null) {
      throw failure(
        'Unavailable',
        clustersMessage('cloneNoLeader', { name }),
        clustersMessage('cloneNoLeaderHint'),
      );
    }
    await downloadSnapshot(cluster, file);
  } catch (error) {
    await cleanUp(file);
    throw error;
  }
}

/** Downloads a snapshot from the named member, or else from any that responds. No leader is needed. */
export async function downloadSnapshot(
  cluster: Cluster,
  file: string,
  member?: string,
): Promise<void> {
  const { openSnapshot } = await import('../storage/snapshot-download.ts');
  const equipped = await cluster.equipped();
  return new Promise((resolve, reject) => {
    const out = createWriteStream(file, { flags: 'wx', mode: 0o600 });
    let isVerified = false;
    const fail = (error: unknown) => {
      source.dispose();
      out.destroy();
      reject(error);
    };
    const source = openSnapshot(equipped, member, {
      push(item) {
        if (item.kind === 'done') isVerified = item.isVerified;
        if (item.kind !== 'chunk' || out.write(item.bytes)) return;
        source.pause?.();
        out.once('drain', () => source.resume?.());
      },
      end(error) {
        if (error !== undefined) fail(error);
        else if (!isVerified) fail(failure('Unavailable', clustersMessage('cloneCorrupt')));
        else out.end(resolve);
      },
    });
    out.once('error', fail);
  });
}
