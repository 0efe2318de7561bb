import { errorMessage } from '#base/errors.ts';
import { sizeOf } from '#base/fs/log-rotation.ts';
import type { SeedFile } from '#contract/clusters/setup.ts';
import { setupMessage } from '#messages/setup.ts';
import { isSecure, wasSecured } from '#supervisor/certificates.ts';
import { type ClusterDefinition, portsOf } from '#supervisor/definition.ts';
import { restoreWithEtcd } from '#supervisor/etcd-restore.ts';
import { fittingQuota } from '#supervisor/limits.ts';
import { deleteReplacedData, withNewData } from '#supervisor/node-data.ts';
import { checkPorts } from '#supervisor/ports/ports.ts';
import { hasSameSetup, type SetupChange, withSetup } from '#supervisor/setup.ts';
import { failure } from '../../shared/errors.ts';
import { isEnabled } from '../../users/users.ts';
import type { Cluster } from '../cluster.ts';
import { type ClusterContext, requireRemovable } from '../cluster-context.ts';
import { requirePortsNotShared } from '../taken-ports.ts';
import { requireOwnData, snapshotOfSeed } from './seed-snapshot.ts';
import { type TrialSite, tryFlags, untilListening } from './trial-node.ts';

/** Grace period per node. etcd waits several seconds for connected clients, which are disconnected anyway. */
const STOP_WITHIN_MS = 1_000;

/**
 * Changes the settings of a local cluster, or replaces its data. Everything that can be checked is checked while the
 * nodes still run, and the change itself is one write of the definition.
 */
export class ClusterSetup {
  readonly #context: ClusterContext;
  readonly #site: TrialSite;
  readonly #busy = new Set<Cluster>();

  constructor(context: ClusterContext, site: TrialSite) {
    this.#context = context;
    this.#site = site;
  }

  /** Returns the flags that have no effect. Throws InvalidArgument, PortInUse, FailedPrecondition. */
  configure(cluster: Cluster, change: SetupChange): Promise<Record<string, string> | undefined> {
    return this.#exclusively(cluster, async (before) => {
      const after = withSetup(before, change);
      if (hasSameSetup(before, after)) return undefined;
      if (isRunning(cluster)) {
        requirePortsNotShared(this.#context.clusters.all(), portsOf(after), cluster);
        await checkPorts(after, after.nodes, portsOf(before));
      }
      const ignored = change.flags && (await tryFlags(this.#site, after));
      await this.#replace(cluster, (definition) => withSetup(definition, change));
      return ignored;
    });
  }

  /** Throws NotFound, InvalidArgument, FailedPrecondition. */
  reset(cluster: Cluster, from: SeedFile | null): Promise<void> {
    return this.#exclusively(cluster, async ({ engine }) => {
      const supervisor = cluster.requireSupervisor();
      requireOwnData(engine);
      const snapshot = from === null ? undefined : await snapshotOfSeed(this.#site, engine, from);
      const snapshotBytes = snapshot === undefined ? 0 : await sizeOf(snapshot);
      await requireRemovable(this.#context, cluster.id);
      const isSecured = await this.#hasTlsAndAuth(cluster);
      await this.#replace(cluster, (definition) => ({
        ...withNewData(definition, snapshot),
        quotaBytes: fittingQuota(snapshotBytes, definition.quotaBytes),
        // Authentication is part of the data, so a secured cluster must enable it again.
        securing: isSecured ? 'on' : undefined,
      }));
      // A snapshot may have the same users, but the root certificate works in any case.
      if (from === null || isSecure(supervisor.definition))
        await this.#context.logins.forget(cluster.id);
    });
  }

  /**
   * A cluster that cannot respond counts as secured if Raftdeck has secured it, or has a login for it. Enabling
   * authentication under Users saves a login, and so does changing root's password.
   */
  async #hasTlsAndAuth(cluster: Cluster): Promise<boolean> {
    const { definition, clusterDir } = cluster.requireSupervisor();
    if (!isSecure(definition)) return false;
    const hasLogin = this.#context.profiles.localSettings(cluster.id).user !== undefined;
    const isRecorded = hasLogin || definition.securing === 'on' || wasSecured(clusterDir);
    return isRunning(cluster) ? isEnabled(cluster.etcd).catch(() => isRecorded) : isRecorded;
  }

  async #exclusively<T>(
    cluster: Cluster,
    work: (definition: ClusterDefinition) => Promise<T>,
  ): Promise<T> {
    const { definition } = cluster.requireSupervisor();
    const isSecuring = definition.securing !== undefined && isRunning(cluster);
    if (isSecuring || this.#busy.has(cluster))
      throw failure('FailedPrecondition', setupMessage('busy'));
    this.#busy.add(cluster);
    return work(definition).finally(() => this.#busy.delete(cluster));
  }

  /** Restarts a running cluster with a changed definition, or with the previous one if that fails. */
  async #replace(
    cluster: Cluster,
    change: (definition: ClusterDefinition) => ClusterDefinition,
  ): Promise<void> {
    await cluster.members.idle;
    const supervisor = cluster.requireSupervisor();
    const { definition: before, clusterDir } = supervisor;
    const { signal } = this.#site;
    const after = change(before);
    const shouldRun = isRunning(cluster);
    const switchTo = async (definition: ClusterDefinition): Promise<void> => {
      await supervisor.stop(STOP_WITHIN_MS);
      await supervisor.redefine(definition);
      cluster.followNodes();
      await restoreWithEtcd(definition, clusterDir, signal);
      if (shouldRun) await supervisor.start();
    };
    try {
      await switchTo(after);
      await untilListening(supervisor, signal);
    } catch (error) {
      // After a shutdown, the next start completes the change.
      signal.throwIfAborted();
      await switchTo(before);
      throw failure(
        'FailedPrecondition',
        setupMessage('rolledBack', { cause: errorMessage(error) }),
      );
    } finally {
      await deleteReplacedData(clusterDir, supervisor.definition);
    }
    const { nodes } = supervisor.snapshot();
    if (nodes.every(({ state }) => state === 'running')) await supervisor.forgetSnapshot();
  }
}

function isRunning(cluster: Cluster): boolean {
  return cluster.requireSupervisor().isRunning;
}
