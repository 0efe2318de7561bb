import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { HashComparison } from '#contract/storage/storage.ts';

/** Runs one HashKV comparison of the members at a time and keeps the last result. */
export class HashCheck {
  readonly call = new Call();
  result = $state.raw<HashComparison | null>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  async run(): Promise<void> {
    if (this.call.isRunning) return;
    const input = { clusterId: this.#clusterId };
    const result = await this.call.read(() => this.#client.call('storage.hashes', input));
    this.result = result.ok ? result.value : null;
  }
}
