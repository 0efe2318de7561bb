import { join } from 'node:path';
import { cleanUp, discard, warnOfLeftover } from '#base/fs/clean-up.ts';
import type { Logger } from '#base/logger.ts';
import type { Sequencer } from '#base/sequencer.ts';
import type { Engine } from '#supervisor/definition.ts';
import type { Launcher } from '#supervisor/launcher.ts';
import type { ClusterRegistry } from '#supervisor/registry.ts';
import { backupRecordFile } from '../backups/backup-record.ts';
import type { Times } from './cluster.ts';
import type { ClusterLogins } from './cluster-logins.ts';
import type { ClusterPreferences } from './cluster-preferences.ts';
import { type ClusterSet, type Connection, clusterNotFound } from './cluster-set.ts';
import type { RemoteProfiles } from './connections/profiles.ts';

export interface ClusterEnvironment {
  registry: ClusterRegistry;
  logger: Logger;
  times: Times;
  launcher?: Launcher;
  /** The engine of new local clusters. Defaults to the bundled node. */
  engine?: Engine;
}

/** The state that the parts of ClustersService share. */
export interface ClusterContext extends ClusterEnvironment {
  clusters: ClusterSet;
  preferences: ClusterPreferences;
  profiles: RemoteProfiles;
  logins: ClusterLogins;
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

/** Deletes the journals, which contain the cluster's values and must not pass to a new cluster with the same id. */
export function deleteOperations(registry: ClusterRegistry, id: string): Promise<void> {
  return discard(operationsDir(registry, id));
}

/** Removes a cluster from the app. `deleteStored` deletes its definition or profile. Throws NotFound. */
export function removeCluster(
  { clusters, registry, preferences, idLock }: ClusterContext,
  cluster: Connection,
  deleteStored: () => Promise<void>,
): Promise<void> {
  const { id } = cluster;
  return idLock.take(async () => {
    // Another removal came first, and a new cluster may have the id by now.
    if (clusters.find(id) !== cluster) throw clusterNotFound(id);
    await deleteStored();
    clusters.delete(id);
    cluster.dispose();
    await deleteOperations(registry, id);
    await cleanUp(backupRecordFile(registry.dataDir, id));
    await cluster.values.setSchemas([], []).catch((error: unknown) => warnOfLeftover(id, error));
    await preferences.forget(id);
  });
}
