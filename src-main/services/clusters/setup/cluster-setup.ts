import type { DataJobResult } from '#base/data-jobs.ts';
import { CodedError, errorMessage, errorText } from '#base/errors.ts';
import { sizeOf } from '#base/fs/file-size.ts';
import { Message } from '#base/message.ts';
import { joinMessages } from '#common/diagnosis/step.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { ConfiguredCluster } from '#contract/clusters/local.ts';
import { setupMessage } from '#messages/setup.ts';
import { isSecure, markSecured, wasSecured } from '#supervisor/certificates.ts';
import { type ClusterDefinition, portsOf } from '#supervisor/definition.ts';
import { nodePaths } from '#supervisor/layout.ts';
import { fittingQuota } from '#supervisor/limits.ts';
import { deleteReplacedData, withNewData } from '#supervisor/node-data.ts';
import { checkPorts } from '#supervisor/ports/ports.ts';
import { runDataJob } from '#supervisor/restore/data-job.ts';
import { restoreData } from '#supervisor/restore/restore.ts';
import {
  newRootPassword,
  stageRootPassword,
  storedRootPassword,
} from '#supervisor/root-password.ts';
import { recordServedRevision } from '#supervisor/served-revision.ts';
import { hasSameSetup, type SetupChange, withSetup } from '#supervisor/setup.ts';
import { newSnapshotPath } from '#supervisor/snapshot-copies.ts';
import { failure } from '../../shared/errors.ts';
import { isEnabled } from '../../users/users.ts';
import type { Cluster } from '../cluster.ts';
import { type ClusterContext, requireRemovable } from '../cluster-context.ts';
import { requirePortsNotShared } from '../taken-ports.ts';
import { requireAllowedFlags, tryFlags } from './flag-trial.ts';
import { disarmAfterRaise, recordRaisedQuota } from './raised-quota.ts';
import { requireOwnData, snapshotOfSeed } from './seed-snapshot.ts';
import { type TrialSite, untilListening } from './trial-node.ts';

/** Grace period per node. etcd waits several seconds for connected clients, which are disconnected anyway. */
const STOP_WITHIN_MS = 1_000;

interface NewData {
  /** Undefined for no keys. */
  snapshot: string | undefined;
  raiseRevision: boolean;
  /** Set if the data must have authentication enabled. */
  rootPassword: string | undefined;
}

interface PreparedData {
  definition: ClusterDefinition;
  acceptsPassword: boolean;
  hasDisabledAuth: boolean;
}

/**
 * Changes the settings of a local cluster, or replaces its data. Everything that can be checked is checked while the
 * nodes still run. New data is complete before one write of the definition makes the change.
 */
export class ClusterSetup {
  readonly #context: ClusterContext;
  readonly #site: TrialSite;
  readonly #busy = new Set<Cluster>();

  constructor(context: ClusterContext, site: TrialSite) {
    this.#context = context;
    this.#site = site;
  }

  /** Throws InvalidArgument, PortInUse, FailedPrecondition. */
  configure(
    cluster: Cluster,
    change: SetupChange,
  ): Promise<Pick<ConfiguredCluster, 'ignoredFlags' | 'fullAlarm'>> {
    return this.#exclusively(cluster, async (before) => {
      await requireAllowedFlags(this.#site, { ...before, secure: isSecure(before) }, change.flags);
      const after = withSetup(before, change);
      if (hasSameSetup(before, after)) {
        return { ignoredFlags: await tryFlags(this.#site, undefined, change.flags) };
      }
      if (isRunning(cluster)) {
        requirePortsNotShared(this.#context.clusters.all(), portsOf(after), cluster);
        await checkPorts(after, after.nodes, portsOf(before));
      }
      const ignoredFlags = change.flags && (await tryFlags(this.#site, after, change.flags));
      await recordRaisedQuota(cluster.requireSupervisor().clusterDir, before, after);
      await this.#replace(cluster, async (definition) => withSetup(definition, change));
      return { ignoredFlags, fullAlarm: await disarmAfterRaise(cluster) };
    });
  }

  /** Throws NotFound, InvalidArgument, FailedPrecondition. */
  reset(
    cluster: Cluster,
    { from, raiseRevision = false }: CallParsed<'clusters.reset'>,
  ): Promise<Pick<ConfiguredCluster, 'loadedSeed' | 'hasDisabledAuth'>> {
    return this.#exclusively(cluster, async ({ engine }) => {
      requireOwnData(engine);
      const seed = from === null ? undefined : await snapshotOfSeed(this.#site, engine, from);
      await requireRemovable(this.#context, cluster.id);
      const data = { snapshot: seed?.restoreFrom, raiseRevision };
      const hasDisabledAuth = await this.#replaceData(cluster, data);
      // Without a certificate, the old data needed the login until now. A snapshot may have the same users.
      if (from === null) await this.#context.logins.forget(cluster.id);
      return { loadedSeed: seed?.loadedSeed, ...(hasDisabledAuth && { hasDisabledAuth }) };
    });
  }

  /**
   * Returns whether it has disabled authentication. After a kill at any point, the stored password and login open
   * whichever data the definition names.
   */
  async #replaceData(cluster: Cluster, data: Omit<NewData, 'rootPassword'>): Promise<boolean> {
    const { logins, profiles } = this.#context;
    const { clusterDir, definition: before } = cluster.requireSupervisor();
    const isSecured = await this.#hasTlsAndAuth(cluster);
    if (isSecured) await markSecured(clusterDir);
    const oldPassword = await storedRootPassword(clusterDir);
    const oldLogin = isSecure(before) ? profiles.localSettings(cluster.id).user : undefined;
    const rootPassword = isSecured ? (oldPassword ?? newRootPassword()) : undefined;
    let hasDisabledAuth = false;
    const change = async (current: ClusterDefinition) => {
      const prepared = await this.#prepare(current, clusterDir, { ...data, rootPassword });
      const { definition, acceptsPassword } = prepared;
      hasDisabledAuth = prepared.hasDisabledAuth;
      if (isSecured)
        await stageRootPassword(clusterDir, definition, acceptsPassword ? rootPassword : undefined);
      // The root certificate opens both the old and the new data.
      if (isSecure(before)) await logins.forget(cluster.id);
      return definition;
    };
    await this.#replace(cluster, change, async () => {
      if (isSecured) await stageRootPassword(clusterDir, before, oldPassword);
      if (oldLogin !== undefined) await logins.switchTo(cluster.id, oldLogin);
    });
    return hasDisabledAuth;
  }

  /** Builds the new data next to that of the stopped nodes, and returns the definition that uses it. */
  async #prepare(
    before: ClusterDefinition,
    clusterDir: string,
    { snapshot, raiseRevision, rootPassword }: NewData,
  ): Promise<PreparedData> {
    const { dataDir, signal } = this.#site;
    const old = await this.#recordOldData(before, clusterDir).catch((error: unknown) => {
      if (signal.aborted) throw error;
      // A plain reset is the way out for damaged data.
      if (raiseRevision) throw withPlainResetHint(error);
      return undefined;
    });
    const above = raiseRevision ? old?.revision : undefined;
    const to = newSnapshotPath(dataDir);
    const needsEdit = raiseRevision || rootPassword !== undefined;
    const { acceptsPassword = false, revision } = needsEdit
      ? await runDataJob({ kind: 'edit', snapshot, to, above, rootPassword }, signal)
      : {};
    const restoreFrom = needsEdit ? to : snapshot;
    const snapshotBytes = restoreFrom === undefined ? 0 : await sizeOf(restoreFrom);
    const quotaBytes = fittingQuota(snapshotBytes, before.quotaBytes);
    const planned = { ...withNewData(before), quotaBytes, restoreFrom };
    const definition = await restoreData(planned, clusterDir, signal).catch((error: unknown) => {
      const isOnlyForRevision = snapshot === undefined && rootPassword === undefined;
      throw raiseRevision && isOnlyForRevision ? withPlainResetHint(error) : error;
    });
    // The next reset may find this data damaged.
    if (revision !== undefined) await recordServedRevision(clusterDir, revision);
    const mayDisableAuth = old?.isAuthEnabled === true && rootPassword === undefined;
    const hasDisabledAuth =
      mayDisableAuth && !(await this.#inspect(definition, clusterDir)).isAuthEnabled;
    return { definition, acceptsPassword, hasDisabledAuth };
  }

  /** The returned revision is the highest that the cluster has served, also with earlier data. */
  async #recordOldData(before: ClusterDefinition, clusterDir: string): Promise<DataJobResult> {
    const { revision = 0, isAuthEnabled } = await this.#inspect(before, clusterDir);
    return { revision: await recordServedRevision(clusterDir, revision), isAuthEnabled };
  }

  #inspect({ nodes }: ClusterDefinition, clusterDir: string): Promise<DataJobResult> {
    const dataDirs = nodes.map((node) => nodePaths(clusterDir, node).dataDir);
    return runDataJob({ kind: 'inspect', dataDirs }, this.#site.signal);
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

  /**
   * Stops the nodes, calls `change`, and restarts a running cluster with its result, or after `undo` with the previous
   * definition if anything fails.
   */
  async #replace(
    cluster: Cluster,
    change: (definition: ClusterDefinition) => Promise<ClusterDefinition>,
    undo?: () => Promise<void>,
  ): Promise<void> {
    await cluster.membersIdle();
    const supervisor = cluster.requireSupervisor();
    const { definition: before, clusterDir } = supervisor;
    const { signal } = this.#site;
    const shouldRun = isRunning(cluster);
    const switchTo = async (next: () => Promise<ClusterDefinition>): Promise<void> => {
      await supervisor.stop(STOP_WITHIN_MS);
      // The cluster may be renamed while its data is prepared.
      await supervisor.redefine({ ...(await next()), name: supervisor.definition.name });
      cluster.followNodes();
      if (shouldRun) await supervisor.start();
    };
    try {
      await switchTo(() => change(before));
      await untilListening(supervisor, signal);
    } catch (error) {
      // After a shutdown, the next start uses whichever definition has been stored.
      signal.throwIfAborted();
      const reason = supervisor.definition === before ? 'notPrepared' : 'rolledBack';
      await switchTo(async () => {
        await undo?.();
        return before;
      });
      const message = setupMessage(reason, { cause: errorMessage(error) });
      const hint = error instanceof CodedError ? error.hintText : undefined;
      throw failure('FailedPrecondition', message, hint);
    } finally {
      await deleteReplacedData(clusterDir, supervisor.definition);
    }
  }
}

function withPlainResetHint(error: unknown): Error {
  const first = error instanceof CodedError ? error.hintText : undefined;
  const plain = setupMessage('plainResetHint');
  const hint = first instanceof Message ? joinMessages(first, plain) : plain;
  return failure('FailedPrecondition', errorText(error), hint);
}

function isRunning(cluster: Cluster): boolean {
  return cluster.requireSupervisor().isRunning;
}
