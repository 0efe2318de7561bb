import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';

/** Checks all leases to find those without keys. */
export class OrphanSearch extends Task<'leases.orphans'> {
  /** When the last check completed, in Unix milliseconds, or null if none has. */
  doneAtMs = $state<number | null>(null);

  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #nowMs: () => number;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number) {
    super();
    this.#client = client;
    this.#clusterId = clusterId;
    this.#nowMs = nowMs;
  }

  start(): void {
    if (this.isRunning) return;
    const input = { clusterId: this.#clusterId };
    this.run(this.#client, 'leases.orphans', input, {
      onEnd: (error) => {
        if (error === null) this.doneAtMs = this.#nowMs();
      },
    });
  }
}
