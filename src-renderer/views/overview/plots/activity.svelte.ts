import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { ClusterSample } from '#contract/storage/view.ts';

/** Matches the number of samples that the main process keeps. */
const MAX_SAMPLES = 600;

/** Recent metric samples of a cluster, including those collected before this view was opened. */
export class Activity extends ClusterModel {
  samples = $state.raw<readonly ClusterSample[]>([]);
  readonly #reading = new Call();

  /** Fetches the samples that are newer than the last one. */
  async read(): Promise<void> {
    // Untracked, so that the read and its samples do not rerun the effect that called this method.
    if (untrack(() => this.#reading.isRunning)) return;
    const afterMs = untrack(() => this.samples.at(-1)?.atMs ?? 0);
    const input = { clusterId: this.clusterId, afterMs };
    const result = await this.#reading.read(() => this.client.call('storage.samples', input));
    // After a failure the plots end at the last sample. The view reports cluster failures separately.
    if (!result.ok || result.value.length === 0) return;
    this.samples = [...this.samples, ...result.value].slice(-MAX_SAMPLES);
  }
}
