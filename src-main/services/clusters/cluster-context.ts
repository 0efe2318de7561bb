import { join } from 'node:path';
import { cleanUp, discard, warnOfLeftover } from '#base/fs/clean-up.ts';
import type { Logger } from '#base/logger.ts';
import type { Sequencer } from '#base/sequencer.ts';
import type { Engine } from '#supervisor/definition.ts';
import type { Launcher } from '#supervisor/launcher.ts';
import type { ClusterRegistry } from '#supervisor/registry.ts';
import { backupRecordFile } from '../backups/backup-record.ts';
import { requireNoClaims } from '../keys/bulk/operation-claim.ts';
import { schemaFile } from '../values/schema-store.ts';
import type { Times } from './cluster.ts';
import type { ClusterLogins } from './cluster-logins.ts';
import type { ClusterPreferences } from './cluster-preferences.ts';
import { type ClusterSet, type Connection, clusterNotFound } from './cluster-set.ts';
import type { RemoteProfiles } from './connections/profiles.ts';
import type { StorageIds } from './storage-ids.ts';

export interface ClusterEnvironment {
  registry: ClusterRegistry;
  logger: Logger;
  times: Times;
  launcher?: Launcher;
  /** The engine of new local clusters. Defaults to the bundled node. */
  engine?: Engine;
  /** See AppOptions. */
  operationsDir?: string | undefined;
}

/** The state that the parts of ClustersService share. */
export interface ClusterContext extends ClusterEnvironment {
  clusters: ClusterSet;
  preferences: ClusterPreferences;
  profiles: RemoteProfiles;
  logins: ClusterLogins;
  storageIds: StorageIds;
  /**
   * Sequences the changes of the cluster list, so that a name is still free when it is saved, and a new cluster cannot
   * take the id of a removed one before the cleanup ends.
   */
  idLock: Sequencer;
}

/** Returns the folder for the journals of a cluster's bulk operations. */
export function operationsDir({ dataDir }: ClusterRegistry, id: string): string {
  return join(dataDir, 'operations', id);
}

/** Deletes what the data folder stores under a cluster's id, apart from its definition or profile. */
export async function deleteClusterData(
  { registry, profiles, preferences }: ClusterContext,
  id: string,
): Promise<void> {
  await discard(operationsDir(registry, id));
  await cleanUp(backupRecordFile(registry.dataDir, id));
  await cleanUp(schemaFile(registry.dataDir, id));
  await profiles.secrets.forget(id);
  await preferences.forget(id);
}

/** Keeps a new local cluster from inheriting the data of an earlier one with its id, whose cleanup may be incomplete. */
export async function claimId(context: ClusterContext, id: string): Promise<void> {
  await context.storageIds.assign(id);
  await deleteClusterData(context, id);
}

/** Throws FailedPrecondition while a bulk operation is running, because a removal would delete its undo data. */
export function requireRemovable({ registry }: ClusterContext, id: string): Promise<void> {
  return requireNoClaims(operationsDir(registry, id));
}

/** Removes a cluster from the app. `deleteStored` deletes its definition or profile. Throws NotFound, FailedPrecondition. */
export function removeCluster(
  context: ClusterContext,
  cluster: Connection,
  deleteStored: () => Promise<void>,
): Promise<void> {
  const { clusters, storageIds, idLock } = context;
  const { id } = cluster;
  return idLock.take(async () => {
    // Another removal came first, and a new cluster may have the id by now.
    if (clusters.find(id) !== cluster) throw clusterNotFound(id);
    // A test cluster is removed only after it has exited, so its operations can be neither finished nor undone.
    if (cluster.kind !== 'test') await requireRemovable(context, id);
    await deleteStored();
    clusters.delete(id);
    cluster.dispose();
    if (cluster.kind !== 'test') await storageIds.recordRemoval(id);
    await cluster.values.setSchemas([], []).catch((error: unknown) => warnOfLeftover(id, error));
    await deleteClusterData(context, id);
  });
}
