import type { ContractClient } from '#api/client.ts';
import type { HashComparison } from '#contract/storage/storage.ts';

/** Runs one HashKV comparison of the members at a time and keeps the last result. */
export class HashCheck {
  running = $state(false);
  result = $state.raw<HashComparison | null>(null);
  error = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  async run(): Promise<void> {
    if (this.running) return;
    this.running = true;
    this.error = null;
    try {
      this.result = await this.#client.call('storage.hashes', { clusterId: this.#clusterId });
    } catch (error) {
      this.result = null;
      this.error = error;
    } finally {
      this.running = false;
    }
  }
}
