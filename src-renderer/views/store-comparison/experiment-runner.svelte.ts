import { SvelteMap } from 'svelte/reactivity';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ComparisonExperiment } from '#contract/store-comparison/topics.ts';
import { ExperimentRun } from './experiment-run.svelte.ts';

/** Tracks the latest run of each experiment while the view is open, and the cluster to run on. */
export class ExperimentRunner {
  /** The selected cluster. If it is not usable, the first usable cluster is used instead. */
  chosenId = $state<string | null>(null);
  readonly #runs = new SvelteMap<string, ExperimentRun>();
  readonly #client: Pick<ContractClient, 'open'>;
  readonly #following = new Task<'clusters.follow'>();
  readonly clusters = $derived(this.#following.latest ?? []);

  /** Local clusters that accept writes. Experiments never write to a remote cluster. */
  readonly usable: readonly ClusterSummary[] = $derived.by(() =>
    this.clusters.filter(
      (cluster) =>
        can(cluster, 'processes') &&
        (cluster.health === 'healthy' || cluster.health === 'degraded'),
    ),
  );
  readonly cluster: ClusterSummary | null = $derived.by(
    () => this.usable.find(({ id }) => id === this.chosenId) ?? this.usable[0] ?? null,
  );

  constructor(client: Pick<ContractClient, 'open'>, currentId: string | null) {
    this.#client = client;
    this.chosenId = currentId;
    this.#following.follow(client, 'clusters.follow', {});
  }

  runOf(experiment: string): ExperimentRun | null {
    return this.#runs.get(experiment) ?? null;
  }

  /** Starts a run. An experiment with `isAlone` creates a temporary cluster and needs no existing one. */
  start({ id, isAlone }: Pick<ComparisonExperiment, 'id' | 'isAlone'>): void {
    const { cluster } = this;
    if ((cluster === null && !isAlone) || this.runOf(id)?.state === 'running') return;
    const run = new ExperimentRun(this.#client, id);
    this.#runs.set(id, run);
    run.start(isAlone ? undefined : cluster?.id);
  }

  /** Stops all runs when the view closes. The main process cleans up after them. */
  dispose(): void {
    for (const run of this.#runs.values()) run.stop();
    this.#following.cancel();
  }
}
