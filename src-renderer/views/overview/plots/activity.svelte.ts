import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import type { ClusterSample } from '#contract/storage/view.ts';

/** Matches the number of samples that the main process keeps. */
const MAX_SAMPLES = 600;

/** Recent metric samples of a cluster, including those collected before this view was opened. */
export class Activity {
  samples = $state.raw<readonly ClusterSample[]>([]);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #isReading = false;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Fetches the samples that are newer than the last one. */
  async read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    // Untracked, so that new samples do not rerun the effect that called this method.
    const afterMs = untrack(() => this.samples.at(-1)?.atMs ?? 0);
    const input = { clusterId: this.#clusterId, afterMs };
    try {
      const newer = await this.#client.call('storage.samples', input);
      if (newer.length > 0) this.samples = [...this.samples, ...newer].slice(-MAX_SAMPLES);
    } catch {
      // The plots simply end at the last sample. The view reports cluster failures separately.
    } finally {
      this.#isReading = false;
    }
  }
}
