import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { OrphanCheck } from '#contract/leases/leases.ts';

/** Checks all leases to find those without keys. */
export class OrphanSearch {
  progress = $state.raw<OrphanCheck | null>(null);
  running = $state(false);
  /** When the last check completed, in Unix milliseconds, or null if none has. */
  doneAtMs = $state<number | null>(null);
  problem = $state.raw<unknown>(null);

  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #nowMs: () => number;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#nowMs = nowMs;
  }

  start(): void {
    if (this.running) return;
    this.running = true;
    this.progress = null;
    this.problem = null;
    this.#stream = this.#client.open(
      'leases.orphans',
      { clusterId: this.#clusterId },
      {
        onItems: (items) => {
          this.progress = items[items.length - 1] ?? this.progress;
        },
        onEnd: (error) => {
          this.running = false;
          this.#stream = null;
          this.problem = error;
          if (error === null) this.doneAtMs = this.#nowMs();
        },
      },
    );
  }

  /** Stops the check and keeps the results so far. */
  stop(): void {
    this.#stream?.close();
    this.#stream = null;
    this.running = false;
  }
}
