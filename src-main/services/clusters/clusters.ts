import { combined, type Disposable } from '#base/disposable.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { Removal } from '#contract/clusters/clusters.ts';
import type { LeaseHolder, Withdrawal } from '#contract/clusters/lease-holders.ts';
import type { Started } from '#contract/clusters/setup.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failuresMessage } from '#messages/failures.ts';
import { Ssh } from '#remote/ssh/ssh.ts';
import { listHolders } from '#supervisor/lease-holders.ts';
import { unsupported } from '../session/protection.ts';
import { failure } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterAppearances } from './cluster-appearances.ts';
import type { ClusterContext, ClusterEnvironment } from './cluster-context.ts';
import { ClusterData } from './cluster-data.ts';
import { ClusterIds } from './cluster-ids.ts';
import { ClusterLogins } from './cluster-logins.ts';
import { ClusterPreferences, type Marks } from './cluster-preferences.ts';
import { ClusterSet, type Connection } from './cluster-set.ts';
import { ClusterStartup } from './cluster-startup.ts';
import { RemoteProfiles } from './connections/profiles.ts';
import { pauseLeaseExpiry } from './lease-expiry.ts';
import { type ExtraSettings, LocalClusters } from './local-clusters.ts';
import { OpenedSnapshots } from './opened-snapshots.ts';
import type { ProtectedElsewhere } from './protected-clusters.ts';
import { RemoteClusters } from './remote-clusters.ts';
import { RunState } from './run-state.ts';
import type { ProfileSecrets, SecretsOptions } from './secrets/profile-secrets.ts';
import { StorageIds } from './storage-ids.ts';
import { StoreConnection } from './store-connection.ts';
import { TestClusters } from './test-clusters.ts';
import type { Workspace } from './workspace.ts';

export interface ClustersOptions extends ClusterEnvironment, SecretsOptions {
  marks: Marks;
  appearances: ClusterAppearances;
  workspace: Workspace;
  protectedElsewhere?: ProtectedElsewhere;
}

/** The entry point to all clusters of the app. It assembles the parts that do the work, and shuts them down in order. */
export class ClustersService {
  readonly local: LocalClusters;
  readonly remote: RemoteClusters;
  readonly snapshots: OpenedSnapshots;
  readonly tests: TestClusters;
  readonly data: ClusterData;
  readonly startup: ClusterStartup;
  readonly preferences: ClusterPreferences;
  readonly logins: ClusterLogins;
  readonly secrets: ProfileSecrets;
  readonly ssh: Ssh;
  readonly protectedElsewhere: ProtectedElsewhere;
  readonly #clusters: ClusterSet;

  private constructor(
    options: ClustersOptions,
    ssh: Ssh,
    profiles: RemoteProfiles,
    clusterIds: ClusterIds,
    runState: RunState,
    storageIds: StorageIds,
  ) {
    const clusters = new ClusterSet(options.appearances, options.times.clock);
    const preferences = new ClusterPreferences(
      clusters,
      options.marks,
      options.appearances,
      options.workspace,
      profiles,
    );
    const logins = new ClusterLogins(profiles, (id) => clusters.get(id));
    const idLock = new Sequencer();
    const context: ClusterContext = {
      ...options,
      clusters,
      preferences,
      profiles,
      logins,
      storageIds,
      idLock,
    };
    this.local = new LocalClusters(context, runState);
    this.remote = new RemoteClusters(context, clusterIds);
    this.snapshots = new OpenedSnapshots(context);
    this.tests = new TestClusters(context);
    this.data = new ClusterData(context, this.tests);
    this.startup = new ClusterStartup(context, this.local, runState);
    this.preferences = preferences;
    this.logins = logins;
    this.secrets = profiles.secrets;
    this.ssh = ssh;
    this.protectedElsewhere = options.protectedElsewhere;
    this.#clusters = clusters;
  }

  /** Opens the saved clusters and starts none of them. */
  static async open(options: ClustersOptions): Promise<ClustersService> {
    const { registry, logger } = options;
    const ssh = new Ssh();
    const profiles = await RemoteProfiles.open(registry.dataDir, logger, { ...options, ssh });
    const clusterIds = await ClusterIds.open(registry.dataDir, logger);
    const runState = await RunState.open(registry.dataDir, logger);
    const storageIds = await StorageIds.open(registry.dataDir, logger);
    const service = new ClustersService(options, ssh, profiles, clusterIds, runState, storageIds);
    await service.local.load();
    service.remote.load();
    // Until a damaged file is repaired, it protects every cluster.
    if (registry.isShared) return service;
    const ids = service.list().map(({ id }) => id);
    await options.marks.readOnly.repair(ids);
    await options.marks.guarded.repair(ids);
    return service;
  }

  find(id: string): Connection | undefined {
    return this.#clusters.find(id);
  }

  /** Throws NotFound. */
  connection(id: string): Connection {
    return this.#clusters.connection(id);
  }

  /** Throws NotFound, and Unsupported for ZooKeeper and Consul. */
  get(id: string): Cluster {
    return this.#clusters.get(id);
  }

  /**
   * Contacts a remote server that may be kine, because its capabilities depend on the response. Returns undefined if
   * there is nothing to wait for.
   */
  identify(id: string): Promise<void> | undefined {
    const cluster = this.find(id);
    if (cluster?.kind !== 'remote' || cluster instanceof StoreConnection) return undefined;
    const { etcd, etcdId } = cluster;
    return etcdId === undefined || etcd.isKine ? etcd.identify() : undefined;
  }

  all(): Cluster[] {
    return this.#clusters.all();
  }

  /** See ClusterSet.equipAll. */
  equipAll(): Promise<void> {
    return this.#clusters.equipAll();
  }

  /** Reconnects to every cluster after the machine has slept. */
  wake(): void {
    for (const connection of this.#clusters.connections()) connection.wake();
  }

  list(): ClusterSummary[] {
    return this.#clusters.list();
  }

  follow(listener: (list: ClusterSummary[]) => void): Disposable {
    return combined(this.#clusters.follow(listener), this.tests.poll());
  }

  async pauseLeaseExpiry(id: string, isPaused: boolean): Promise<ClusterSummary & Withdrawal> {
    const cluster = this.get(id);
    const withdrawal = await pauseLeaseExpiry(cluster, isPaused);
    return { ...this.#clusters.changed(cluster), ...withdrawal };
  }

  listPausedHolders(id: string, lease: string): LeaseHolder[] {
    const { folder } = this.get(id);
    return folder === null ? [] : listHolders(folder, lease);
  }

  createLocal(
    input: CallParsed<'clusters.createLocal'>,
    extra?: ExtraSettings,
  ): Promise<ClusterSummary> {
    return this.local.create(input, extra);
  }

  start(id: string, otherPorts?: boolean): Promise<Started> {
    return this.local.start(id, otherPorts);
  }

  stop(id: string): Promise<Withdrawal> {
    return this.local.stop(id);
  }

  async rename(id: string, name: string, requiresFreeName = false): Promise<ClusterSummary> {
    const cluster = this.connection(id);
    if (cluster instanceof StoreConnection || cluster.kind === 'remote') {
      return this.remote.rename(cluster, name, requiresFreeName);
    }
    if (cluster.kind === 'snapshot') throw unsupported(cluster.name, 'live');
    if (cluster.kind === 'test') throw ownedByTest(cluster);
    return this.local.rename(cluster, name);
  }

  async remove(id: string, deleteData: boolean): Promise<Removal> {
    const cluster = this.connection(id);
    if (cluster instanceof StoreConnection) await this.remote.remove(cluster);
    else if (cluster.kind === 'snapshot') await this.snapshots.close(id);
    else if (cluster.kind === 'test') throw ownedByTest(cluster);
    else if (cluster.kind === 'local') return this.local.remove(cluster, deleteData);
    else await this.remote.remove(cluster);
    return {};
  }

  /**
   * Stops the local nodes, or leaves them for the next process that opens the data folder, and releases all resources.
   * The clusters that were running start again next time.
   */
  async close(nodes: 'stop' | 'leave' = 'stop'): Promise<Withdrawal> {
    const aborted = this.local.abortTasks();
    const closed = this.tests.close();
    for (const one of this.#clusters.connections()) {
      if (one instanceof StoreConnection) one.dispose();
      else one.disconnect();
    }
    this.ssh.dispose();
    await this.snapshots.closeAll();
    await Promise.allSettled([aborted, closed, ...this.all().map((one) => one.membersIdle())]);
    try {
      return await this.local.close(nodes);
    } finally {
      await this.remote.flush();
    }
  }
}

function ownedByTest({ name }: Cluster): Error {
  return failure('Unsupported', failuresMessage('ownedByTest', { name }));
}
