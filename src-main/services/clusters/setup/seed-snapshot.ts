/** Turns any seed into a snapshot, so that the nodes have all of it before they serve their first client. */
import { chmod, rename } from 'node:fs/promises';
import { resolve } from 'node:path';
import { batches } from '#base/batches.ts';
import { errorMessage } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { isServed } from '#common/overview/served.ts';
import type { LoadedSeed } from '#contract/clusters/local.ts';
import type { SeedFile } from '#contract/clusters/setup.ts';
import { setupMessage } from '#messages/setup.ts';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { Engine } from '#supervisor/definition.ts';
import { newSnapshotPath } from '#supervisor/snapshot-copies.ts';
import { failure } from '../../shared/errors.ts';
import { downloadSnapshot } from '../cluster-clone.ts';
import { prepareRestore } from '../snapshot-file.ts';
import { unlistedCluster } from '../unlisted-cluster.ts';
import type { Seed } from './seed.ts';
import { type TrialSite, withTrialFolder, withTrialNode } from './trial-node.ts';

const TIMEOUT_MS = 60_000;
const TXN_BYTES = 512 * 1024;
/** etcd's default limit. */
const TXN_OPS = 128;
/** The limits of the cluster itself apply only to later requests. */
const LOADING_FLAGS = [
  `--max-request-bytes=${64 * 1024 ** 2}`,
  `--quota-backend-bytes=${64 * 1024 ** 3}`,
];

/**
 * Returns an intact snapshot: the seed itself, or a file in the data folder that `deleteUnusedSnapshots` deletes.
 * Throws NotFound, InvalidArgument.
 */
export async function snapshotOfSeed(
  site: TrialSite,
  engine: Engine,
  seed: SeedFile,
): Promise<{ restoreFrom: string; loadedSeed: LoadedSeed }> {
  requireOwnData(engine);
  const { prepareSeed } = await import('./seed.ts');
  const { format: seedFormat, encoding: seedEncoding, entry } = seed;
  const path = expandHome(seed.path);
  const copy = newSnapshotPath(site.dataDir);
  const reject = (error: unknown): never => {
    site.signal.throwIfAborted();
    throw failure(
      'InvalidArgument',
      setupMessage('seedRejected', { path, cause: errorMessage(error) }),
    );
  };
  return withTrialFolder(site, async (folder) => {
    const options = { seedFormat, seedEncoding, entry };
    const { snapshot, pages, file } = await prepareSeed(path, options, folder);
    if (snapshot === undefined) {
      const save = (node: ClusterSupervisor) => saveKeys(node, pages, copy);
      const keys = await withTrialNode(site, { engine, flags: LOADING_FLAGS }, save).catch(reject);
      return { restoreFrom: copy, loadedSeed: { keys, file } };
    }
    const request = { ...site, path: snapshot, entry: undefined, checkedOnly: false };
    const { keys } = await prepareRestore(request);
    // An etcd may reject the data of another version only when it starts. Our conversion reads all of it.
    if (engine.kind === 'binary') {
      await withTrialNode(site, { engine, restoreFrom: snapshot }, async () => {}).catch(reject);
    }
    if (snapshot === resolve(path)) return { restoreFrom: snapshot, loadedSeed: { keys } };
    // The snapshot was unpacked into the trial's folder.
    await chmod(snapshot, 0o600);
    await rename(snapshot, copy);
    return { restoreFrom: copy, loadedSeed: { keys } };
  });
}

/** Throws InvalidArgument for a cluster on a database. */
export function requireOwnData({ kind }: Engine): void {
  if (kind === 'database') throw failure('InvalidArgument', setupMessage('seedOnDatabase'));
}

/** Returns the number of keys. */
async function saveKeys(
  supervisor: ClusterSupervisor,
  pages: Seed['pages'],
  file: string,
): Promise<number> {
  const cluster = unlistedCluster(supervisor);
  try {
    if (!isServed(await cluster.monitor.until(isServed, TIMEOUT_MS))) {
      throw failure('NoLeader', setupMessage('noLeader'));
    }
    for await (const pairs of pages ?? []) {
      const cost = ({ key, value }: { key: Buffer; value: Buffer }) =>
        Math.max(key.length + value.length, TXN_BYTES / TXN_OPS);
      for (const batch of batches(pairs, cost, TXN_BYTES)) {
        const success = batch.map(
          (pair): RequestOp => ({
            request: { $case: 'requestPut', value: PutRequest.create(pair) },
          }),
        );
        await cluster.etcd.txn({ success }, { timeoutMs: TIMEOUT_MS });
      }
    }
    await downloadSnapshot(cluster, file);
    const all = { key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true };
    return (await cluster.etcd.range(all, { timeoutMs: TIMEOUT_MS })).count;
  } finally {
    cluster.disconnect();
  }
}
