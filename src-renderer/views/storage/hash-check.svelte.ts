import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { HashComparison } from '#contract/storage/storage.ts';

/** Runs one HashKV comparison of the members at a time and keeps the last result. */
export class HashCheck extends ClusterModel {
  readonly call = new Call();
  result = $state.raw<HashComparison | null>(null);

  async run(): Promise<void> {
    if (this.call.isRunning) return;
    const input = { clusterId: this.clusterId };
    const result = await this.call.read(() => this.client.call('storage.hashes', input));
    this.result = result.ok ? result.value : null;
  }
}
