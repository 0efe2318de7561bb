/** Turns any seed into a snapshot, so that the nodes have all of it before they serve their first client. */
import { constants } from 'node:fs';
import { chmod, copyFile, open } from 'node:fs/promises';
import { batches } from '#base/batches.ts';
import { errorMessage } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { isServed } from '#common/overview/served.ts';
import type { SeedFile } from '#contract/clusters/setup.ts';
import { setupMessage } from '#messages/setup.ts';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { Engine } from '#supervisor/definition.ts';
import { failure } from '../../shared/errors.ts';
import { downloadSnapshot, newSnapshotPath } from '../cluster-clone.ts';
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
 * Returns a snapshot in the data folder, whose data a node of this engine has held. `deleteUnusedSnapshots` deletes it.
 * Throws NotFound, InvalidArgument.
 */
export async function snapshotOfSeed(
  site: TrialSite,
  engine: Engine,
  seed: SeedFile,
): Promise<string> {
  requireOwnData(engine);
  const { prepareSeed } = await import('./seed.ts');
  const { format: seedFormat, encoding: seedEncoding, entry } = seed;
  const path = expandHome(seed.path);
  const file = newSnapshotPath(site.dataDir);
  const reject = (error: unknown): never => {
    site.signal.throwIfAborted();
    throw failure(
      'InvalidArgument',
      setupMessage('seedRejected', { path, cause: errorMessage(error) }),
    );
  };
  await withTrialFolder(site, async (folder) => {
    const { snapshot, pages } = await prepareSeed(
      path,
      { seedFormat, seedEncoding, entry },
      folder,
    );
    if (snapshot === undefined) {
      const save = (node: ClusterSupervisor) => saveKeys(node, pages, file);
      return withTrialNode(site, { engine, flags: LOADING_FLAGS }, save).catch(reject);
    }
    await prepareRestore({ ...site, path: snapshot, entry: undefined, checkedOnly: false });
    await copyFile(snapshot, file, constants.COPYFILE_FICLONE);
    await chmod(file, 0o600);
    await withTrialNode(site, { engine, restoreFrom: file }, async () => {}).catch(reject);
  });
  // After a reset of a stopped cluster, this file is the only copy of its data.
  const written = await open(file, 'r+');
  await written.sync().finally(() => written.close());
  return file;
}

/** Throws InvalidArgument for a cluster on a database. */
export function requireOwnData({ kind }: Engine): void {
  if (kind === 'database') throw failure('InvalidArgument', setupMessage('seedOnDatabase'));
}

async function saveKeys(
  supervisor: ClusterSupervisor,
  pages: Seed['pages'],
  file: string,
): Promise<void> {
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
  } finally {
    cluster.disconnect();
  }
}
