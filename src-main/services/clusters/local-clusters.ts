import { createHash } from 'node:crypto';
import { errorMessage } from '#base/errors.ts';
import { isLeaseExpiryPaused, leasePauseFile } from '#base/lease-pause.ts';
import { clientSettingsFor } from '#common/clusters/client-settings.ts';
import type { CallParsed } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { Removal } from '#contract/clusters/clusters.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import type { ConfiguredCluster } from '#contract/clusters/local.ts';
import type { Started } from '#contract/clusters/setup.ts';
import type { ClusterSummary, ClusterTraits } from '#contract/clusters/summary.ts';
import { resolveClientHost } from '#supervisor/client-host.ts';
import { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { type ClusterDefinition, portsOf, writeDefinition } from '#supervisor/definition.ts';
import { findUntold } from '#supervisor/lease-holders.ts';
import type { OrphanPolicy } from '#supervisor/node-supervisor.ts';
import { nodesToMove } from '#supervisor/ports/peer-ports.ts';
import { clientPortsFrom } from '#supervisor/ports/ports.ts';
import type { CreateCluster } from '#supervisor/registry.ts';
import { restoreData } from '#supervisor/restore/restore.ts';
import { deleteUnusedSnapshots, newSnapshotPath } from '#supervisor/snapshot-copies.ts';
import { localCertificates } from '../shared/local-access.ts';
import { Cluster } from './cluster.ts';
import { cloneOf, saveSnapshot } from './cluster-clone.ts';
import {
  type ClusterContext,
  claimId,
  deleteClusterData,
  operationsDir,
  removeCluster,
  requireRemovable,
} from './cluster-context.ts';
import { ClusterSecurity } from './cluster-security.ts';
import { changeDatabase, untilOnDatabase } from './database-cluster.ts';
import { checkLocalRename, newLocalName, requireFreeName } from './local-names.ts';
import { initialData, type NewClusterSettings, newCluster } from './new-cluster.ts';
import type { RunState } from './run-state.ts';
import { ClusterSetup } from './setup/cluster-setup.ts';
import { tryFlags } from './setup/flag-trial.ts';
import { disarmAfterRaise } from './setup/raised-quota.ts';
import { deleteTrials, type TrialSite } from './setup/trial-node.ts';
import { untilRestored } from './snapshot-file.ts';
import {
  dropOldPorts,
  moveOffTakenPorts,
  requirePortsNotShared,
  startOnOtherPeerPorts,
} from './taken-ports.ts';

/** Settings of a cluster definition that the contract does not offer. */
export type ExtraSettings = Pick<CreateCluster, 'jsonGateway' | 'snapshotCount' | 'v2Api'>;

/** Creates, starts, stops, reconfigures and removes the clusters whose nodes Raftdeck runs. */
export class LocalClusters {
  readonly #context: ClusterContext;
  readonly #runState: RunState;
  readonly #security: ClusterSecurity;
  readonly #trials: TrialSite;
  readonly #setup: ClusterSetup;
  /** Aborted at shutdown. No task starts afterwards. */
  readonly #closing = new AbortController();
  /** Creations, starts and reconfigurations in progress. Shutdown waits for them. */
  readonly #tasks = new Set<Promise<unknown>>();

  constructor(context: ClusterContext, runState: RunState) {
    this.#context = context;
    this.#runState = runState;
    const { registry, launcher } = context;
    this.#trials = { dataDir: registry.dataDir, launcher, signal: this.#closing.signal };
    this.#setup = new ClusterSetup(context, this.#trials);
    this.#security = new ClusterSecurity({
      logins: context.logins,
      get: (id) => context.clusters.get(id),
      start: (id) => this.#startNodes(id),
      logger: context.logger,
    });
  }

  get isClosing(): boolean {
    return this.#closing.signal.aborted;
  }

  /** Opens the saved clusters without starting them. It adopts the nodes that an earlier run of the app left behind. */
  async load(): Promise<void> {
    const { registry, logger } = this.#context;
    const { clusters, broken } = await registry.list();
    for (const { id, error } of broken) logger.error('cannot open a local cluster', { id, error });
    for (const definition of clusters) {
      const { id } = definition;
      try {
        if (definition.throwAway !== true) await this.open(definition);
        else if (!registry.isShared) {
          (await this.#supervise(definition, 'stop')).dispose();
          await this.#deleteTemporary(id);
        }
      } catch (error) {
        logger.error('cannot open a local cluster', { id, error: errorMessage(error) });
      }
    }
    if (registry.isShared) return;
    await deleteTrials(registry.dataDir).catch((error: unknown) => {
      logger.warn('cannot delete a trial node', { error: errorMessage(error) });
    });
    await this.#clearCopies();
  }

  async open(definition: ClusterDefinition): Promise<Cluster> {
    const { clusters, profiles, preferences, registry, times } = this.#context;
    const { id } = definition;
    const supervisor = await this.#supervise(definition, registry.isShared ? 'observe' : 'adopt');
    const traits = (): ClusterTraits => {
      const { name, engine, throwAway = false, securing, clientHost } = supervisor.definition;
      const { nodes, quotaBytes, autoCompaction, flags = [], seed, token } = supervisor.definition;
      const certificates = localCertificates(supervisor);
      const databaseUrl = engine.kind === 'database' ? engine.url : undefined;
      return {
        name,
        engine: engine.kind,
        databaseUrl,
        throwAway,
        certificates,
        securing,
        clientHost,
        // A summary appears in the diagnostics, which must not contain the token.
        dataId: createHash('sha256').update(token).digest('hex').slice(0, 16),
        setup: { port: nodes[0]?.clientPort ?? 0, quotaBytes, autoCompaction, flags, seed },
        ...clientSettingsFor(certificates, profiles.localSettings(id).user?.name),
        ...preferences.of(id),
        storageId: this.#context.storageIds.of(id),
        isLeaseExpiryPaused:
          isLeaseExpiryPaused(leasePauseFile(supervisor.clusterDir)) || undefined,
        startFailure: this.#runState.failures.get(id),
      };
    };
    const options = { ...times, access: profiles.localSettings(id) };
    return clusters.add(Cluster.local(supervisor, traits, operationsDir(registry, id), options));
  }

  create(
    input: CallParsed<'clusters.createLocal'>,
    extra: ExtraSettings = {},
  ): Promise<ConfiguredCluster> {
    return this.runTask(async () => {
      // Rejects a taken name before a large file is read.
      const listed = this.#context.clusters.connections();
      newLocalName(listed, input.name);
      if (input.restoreFrom !== undefined && !input.throwAway) requireFreeName(listed, input.name);
      const settings = await newCluster(this.#trials, input, this.#context.engine);
      const { port, basePort, nodes, start } = input;
      const ports = [
        ...clientPortsFrom(port ?? basePort, nodes),
        ...clientPortsFrom(basePort && basePort + 1, nodes),
      ];
      if (start) requirePortsNotShared(this.#context.clusters.all(), ports);
      const ignoredFlags = input.flags && (await tryFlags(this.#trials, settings, input.flags));
      const { loadedSeed, ...data } = await initialData(this.#trials, input, settings);
      const created = await this.#create({ ...settings, ...data, ...extra }, start);
      return {
        ...created,
        ...(ignoredFlags && { ignoredFlags }),
        ...(loadedSeed && { loadedSeed }),
      };
    });
  }

  /** Throws NotFound, Unsupported, or Unavailable if the data cannot be copied. */
  clone(input: CallParsed<'clusters.clone'>): Promise<ClusterSummary> {
    return this.runTask(async () => {
      const { clusters, registry, logins } = this.#context;
      const source = clusters.get(input.clusterId);
      const settings = cloneOf(source.requireSupervisor().definition, input.name);
      if (!input.withData) return this.#create(settings, true);
      const restoreFrom = newSnapshotPath(registry.dataDir);
      await saveSnapshot(source, restoreFrom);
      const clone = await this.#create({ ...settings, restoreFrom }, true);
      // The snapshot includes the users, so the same login works.
      await logins.copy(source.id, clone.id);
      return clone;
    });
  }

  /** `otherPorts` moves nodes whose ports are in use to free ones. */
  async start(id: string, otherPorts = false): Promise<Started> {
    const cluster = this.#context.clusters.get(id);
    const moving = await nodesToMove(cluster.requireSupervisor());
    const hasMoved = otherPorts && moving.length === 0 && (await moveOffTakenPorts(cluster));
    const started = await startOnOtherPeerPorts(cluster, moving, () => this.#startNodes(id));
    const { members } = await cluster.equipped();
    await members.resumeForced();
    if (hasMoved) await dropOldPorts(cluster);
    const fullAlarm = await disarmAfterRaise(cluster);
    if (this.#supervisor(id).definition.securing !== undefined)
      void this.runTask(() => this.#security.resume(id)).catch(() => {});
    return { ...started, ...(fullAlarm && { fullAlarm }) };
  }

  /** Also completes a pending securing, which 0.9.0 left after it had reset a stopped cluster. */
  async runNode(id: string, node: string, action: 'startNode' | 'restartNode'): Promise<Started> {
    const supervisor = this.#supervisor(id);
    await supervisor[action](node);
    if (supervisor.definition.securing === 'on')
      await this.runTask(() => this.#security.resume(id));
    // Disarming needs the size of every member, so it is left to the start of the last node.
    if (supervisor.snapshot().nodes.some(({ pid, paused }) => pid === null || paused)) return {};
    const fullAlarm = await disarmAfterRaise(this.#context.clusters.get(id));
    return { ...(fullAlarm && { fullAlarm }) };
  }

  /** Stopping a temporary cluster deletes it with its data. */
  async stop(id: string): Promise<Withdrawal> {
    if (this.#supervisor(id).definition.throwAway !== true) return this.#stopNodes(id);
    return this.remove(this.#context.clusters.get(id), true);
  }

  /** Throws NotFound, Unsupported, InvalidArgument, FailedPrecondition. */
  setDatabase(id: string, url: string): Promise<ClusterSummary> {
    return this.#reconfigure(id, () =>
      changeDatabase(
        this.#supervisor(id),
        this.#context.profiles,
        url,
        this.#runState.shouldRun(id),
      ),
    );
  }

  /** Restarts a running cluster if the host changes. Throws NotFound, InvalidArgument, FailedPrecondition, PortInUse. */
  setClientHost(id: string, text: string): Promise<ClusterSummary> {
    return this.#reconfigure(id, async () => {
      const supervisor = this.#supervisor(id);
      const { isRunning } = supervisor;
      await supervisor.setClientHost(await resolveClientHost(text));
      if (isRunning || this.#runState.shouldRun(id)) await this.start(id);
    });
  }

  async configure({
    clusterId: id,
    ...change
  }: CallParsed<'clusters.configure'>): Promise<ConfiguredCluster> {
    const { clusters } = this.#context;
    const cluster = clusters.get(id);
    const outcome = await this.runTask(() => this.#setup.configure(cluster, change));
    return { ...clusters.changed(cluster), ...outcome };
  }

  async reset(input: CallParsed<'clusters.reset'>): Promise<ConfiguredCluster> {
    const { clusters } = this.#context;
    const cluster = clusters.get(input.clusterId);
    const outcome = await this.runTask(() => this.#setup.reset(cluster, input));
    return { ...clusters.changed(cluster), ...outcome };
  }

  /** Enables or disables TLS and authentication. Throws NotFound, Unsupported, FailedPrecondition, Unavailable. */
  setSecure(id: string, isSecure: boolean): Promise<ClusterSummary> {
    return this.#reconfigure(id, () => this.#security.set(id, isSecure));
  }

  rename(cluster: Cluster, name: string): Promise<ClusterSummary> {
    const { clusters, registry, idLock } = this.#context;
    return idLock.take(async () => {
      checkLocalRename(clusters.connections(), cluster, name);
      const definition = await registry.rename(cluster.id, name);
      cluster.requireSupervisor().setName(definition.name);
      clusters.notify();
      return cluster.monitor.summary();
    });
  }

  async remove(cluster: Cluster, deleteData: boolean): Promise<Removal> {
    const { registry, profiles, idLock } = this.#context;
    // A removal that is refused must leave the nodes running.
    await requireRemovable(this.#context, cluster.id);
    const withdrawal = await this.#stopNodes(cluster.id);
    await removeCluster(this.#context, cluster, async () => {
      await registry.delete(cluster.id, { deleteData });
      await profiles.remove(cluster.id);
    });
    await this.#clearCopies();
    // The logs are closed only now, and Windows cannot delete open files.
    const leftover = await idLock.take(() => registry.finishDeletion(cluster.id));
    return leftover === undefined ? withdrawal : { ...withdrawal, leftover };
  }

  /** Runs work that shutdown must wait for. Throws AbortError once shutdown has begun. */
  async runTask<T>(work: () => Promise<T>): Promise<T> {
    this.#closing.signal.throwIfAborted();
    const task = work();
    this.#tasks.add(task);
    try {
      return await task;
    } finally {
      this.#tasks.delete(task);
      await this.#clearCopies();
    }
  }

  /** Aborts the tasks in progress, and resolves once each has been rolled back or has completed. */
  async abortTasks(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled([...this.#tasks]);
  }

  /** Stops the nodes or leaves them running, and disposes of all clusters. Temporary clusters are always deleted. */
  async close(nodes: 'stop' | 'leave'): Promise<Withdrawal> {
    const clusters = this.#context.clusters.all();
    const supervisors = clusters.flatMap(({ supervisor }) => supervisor ?? []);
    const temporary = supervisors.filter(({ definition }) => definition.throwAway === true);
    const stopping = nodes === 'stop' ? supervisors : temporary;
    const results = await Promise.allSettled(stopping.map(async (supervisor) => supervisor.stop()));
    for (const cluster of clusters) cluster.dispose();
    this.#context.clusters.clear();
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    const untold = stopping.flatMap(({ clusterDir }) => findUntold(clusterDir).untoldClients ?? []);
    for (const { definition } of temporary) await this.#deleteTemporary(definition.id);
    return untold.length === 0 ? {} : { untoldClients: untold };
  }

  /** If the app crashes partway, its next start completes the creation from the saved definition. */
  async #create(settings: NewClusterSettings, shouldStart: boolean): Promise<ClusterSummary> {
    const { clusters, registry, profiles, idLock } = this.#context;
    let definition = await idLock.take(() =>
      registry.create(
        { ...settings, ...newLocalName(clusters.connections(), settings.name) },
        (id) => this.#runState.set(id, shouldStart),
      ),
    );
    const { id } = definition;
    await claimId(this.#context, id);
    try {
      if (definition.restoreFrom !== undefined) {
        definition = await restoreData(definition, registry.clusterDir(id), this.#closing.signal);
        await writeDefinition(registry.clusterDir(id), definition);
      }
    } catch (error) {
      await this.#runState.set(id, false);
      await registry.delete(id, { deleteData: true });
      throw error;
    }
    if (settings.databasePassword !== undefined) {
      await profiles.keepDatabasePassword(id, settings.databasePassword);
    }
    const cluster = await this.open(definition);
    if (shouldStart && settings.restoreFrom !== undefined) await this.#startRestored(cluster);
    else if (shouldStart) await this.start(id);
    if (shouldStart && can(cluster.description, 'database')) await this.#verifyDatabase(cluster);
    return cluster.monitor.summary();
  }

  /** Removes a new cluster again if its nodes cannot start on the restored data, so that its name and ports are free. */
  async #startRestored(cluster: Cluster): Promise<void> {
    try {
      await this.start(cluster.id);
      await untilRestored(cluster.requireSupervisor(), this.#closing.signal);
    } catch (error) {
      // After a shutdown, the next start of the app completes the restore.
      if (!this.isClosing) await this.remove(cluster, true);
      throw error;
    }
  }

  /** Removes a new cluster again if its nodes cannot use their database. */
  async #verifyDatabase(cluster: Cluster): Promise<void> {
    try {
      await untilOnDatabase(cluster.requireSupervisor());
    } catch (error) {
      await this.remove(cluster, true);
      throw error;
    }
  }

  #reconfigure(id: string, change: () => Promise<void>): Promise<ClusterSummary> {
    return this.runTask(async () => {
      await change();
      this.#context.clusters.notify();
      return this.#context.clusters.get(id).monitor.summary();
    });
  }

  async #startNodes(id: string): Promise<void> {
    const supervisor = this.#supervisor(id);
    const { clusters } = this.#context;
    requirePortsNotShared(clusters.all(), portsOf(supervisor.definition), clusters.get(id));
    await this.#runState.set(id, true);
    const { restoreFrom } = supervisor.definition;
    await supervisor.start();
    if (restoreFrom !== undefined) await this.#clearCopies();
  }

  async #stopNodes(id: string): Promise<Withdrawal> {
    const supervisor = this.#supervisor(id);
    await this.#runState.set(id, false);
    await supervisor.stop();
    return findUntold(supervisor.clusterDir);
  }

  /** Deletes the snapshots that clones no longer need. It does nothing during a task, which may be writing one. */
  async #clearCopies(): Promise<void> {
    const { registry, logger } = this.#context;
    if (this.#tasks.size > 0 || registry.isShared) return;
    try {
      const { clusters, broken } = await registry.list();
      // A cluster with an unreadable definition may still need one of the snapshots.
      if (broken.length > 0 || this.#tasks.size > 0) return;
      const needed = clusters.map(({ restoreFrom }) => restoreFrom);
      await deleteUnusedSnapshots(registry.dataDir, needed);
    } catch (error) {
      logger.warn('cannot delete the snapshot of a cloned cluster', { error: errorMessage(error) });
    }
  }

  async #deleteTemporary(id: string): Promise<void> {
    await this.#context.storageIds.recordRemoval(id);
    await deleteClusterData(this.#context, id);
    await this.#context.registry.delete(id, { deleteData: true });
  }

  #supervisor(id: string): ClusterSupervisor {
    return this.#context.clusters.get(id).requireSupervisor();
  }

  #supervise(definition: ClusterDefinition, orphans: OrphanPolicy): Promise<ClusterSupervisor> {
    const { registry, profiles, launcher, logger, times } = this.#context;
    return ClusterSupervisor.open({
      definition,
      orphans,
      logger,
      ...times,
      clusterDir: registry.clusterDir(definition.id),
      end: this.#closing.signal,
      databasePassword: () => profiles.databasePassword(definition.id),
      ...(launcher === undefined ? {} : { launcher }),
    });
  }
}
