import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { LostSnapshot } from '#contract/snapshots/info.ts';

/** Reopens the snapshots of the last run, and lists those that could not be reopened. */
export class SnapshotRestorer {
  lost = $state.raw<readonly LostSnapshot[]>([]);
  readonly #call = new Call();
  #hasRun = $state(false);
  #openedIds: readonly string[] = [];
  readonly #client: ContractClient;
  readonly #onError: (error: unknown) => void;

  constructor(client: ContractClient, onError: (error: unknown) => void) {
    this.#client = client;
    this.#onError = onError;
  }

  /** Also true before the first run. */
  get isRunning(): boolean {
    return !this.#hasRun || this.#call.isRunning;
  }

  /** Call it after every connection, because the main process may have been restarted. */
  async run(): Promise<void> {
    const result = await this.#call.read(async () => {
      const { clusterIds, lost } = await this.#client.call('snapshots.reopen', {});
      this.#openedIds = clusterIds;
      this.lost = [...this.lost, ...lost];
    });
    this.#hasRun = true;
    if (!result.ok && result.error && result.error.code !== 'Unavailable')
      this.#onError(result.error);
  }

  /** Returns whether a cluster that is not listed may still appear. The list can arrive after the response. */
  mayOpen(clusterId: string): boolean {
    return this.isRunning || this.#openedIds.includes(clusterId);
  }
}
