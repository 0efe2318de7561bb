import { setImmediate as nextTick } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import type { Settings } from '#contract/app/app.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { DEFAULT_NODES } from '#supervisor/limits.ts';
import { toContractError } from '../shared/errors.ts';
import { type ClusterContext, claimId } from './cluster-context.ts';
import type { LocalClusters } from './local-clusters.ts';
import type { RunState } from './run-state.ts';

/** Starts local clusters with the app, and retries those that failed once the secrets are unlocked. */
export class ClusterStartup {
  readonly #context: ClusterContext;
  readonly #local: LocalClusters;
  readonly #runState: RunState;

  constructor(context: ClusterContext, local: LocalClusters, runState: RunState) {
    this.#context = context;
    this.#local = local;
    this.#runState = runState;
  }

  /**
   * Creates the three-node cluster "dev" if no cluster or connection is saved, then starts the clusters that `which` selects.
   * Nodes that are already running are never stopped.
   */
  startDefault(which: Settings['startClusters']): Promise<void> {
    return this.#local.runTask(async () => {
      await this.#createDefault();
      if (which === 'none') return;
      for (const { id, description } of this.#context.clusters.all()) {
        const isSelected = which === 'all' || this.#runState.shouldRun(id);
        if (isSelected && can(description, 'processes')) await this.#tryStart(id);
      }
    });
  }

  /** Unlocks the secrets and reconnects every cluster with them. Throws Unauthenticated. */
  async unlockSecrets(passphrase: string): Promise<void> {
    const { clusters, profiles, logins } = this.#context;
    await profiles.secrets.unlock(passphrase);
    for (const one of clusters.connections()) {
      if (can(one.description, 'etcd')) logins.reconnect(one.id);
      else one.replaceCredentials(profiles.settings(one.id));
    }
    // These clusters may have failed because their database password was locked.
    for (const id of [...this.#runState.failures.keys()]) {
      void this.#local.runTask(() => this.#tryStart(id)).catch(() => {});
    }
    // Streams flush at the end of the tick, so the client gets the updated cluster list before this call returns.
    await nextTick();
  }

  async #createDefault(): Promise<void> {
    const { registry, engine, profiles } = this.#context;
    const { clusters, broken } = await registry.list();
    if (clusters.length + broken.length + profiles.list().length > 0) return;
    // The launcher kills an app whose window fails to load. A saved cluster must then start with the browser's app.
    const markRunning = (id: string): Promise<void> => this.#runState.set(id, true);
    const definition =
      engine === undefined
        ? await registry.createDefault(markRunning)
        : await registry.create({ name: 'dev', nodes: DEFAULT_NODES, engine }, markRunning);
    if (definition === null) return;
    await claimId(this.#context, definition.id);
    await this.#local.open(definition);
  }

  /** Records a failure instead of throwing, because one cluster with a port conflict must not block the app. */
  async #tryStart(id: string): Promise<void> {
    const { clusters, logger } = this.#context;
    try {
      await this.#local.start(id);
    } catch (error) {
      if (this.#local.isClosing) return;
      logger.error('cannot start a cluster', { id, error: errorMessage(error) });
      this.#runState.failures.set(id, toContractError(error, logger));
      clusters.changed(clusters.get(id));
    }
  }
}
