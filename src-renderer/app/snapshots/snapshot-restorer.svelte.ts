import { asCallError, type ContractClient } from '#api/client.ts';
import type { LostSnapshot } from '#contract/snapshots/info.ts';

/** Reopens the snapshots of the last run, and lists those that could not be reopened. */
export class SnapshotRestorer {
  isRunning = $state(true);
  lost = $state.raw<readonly LostSnapshot[]>([]);
  #openedIds: readonly string[] = [];
  readonly #client: ContractClient;
  readonly #onError: (error: unknown) => void;

  constructor(client: ContractClient, onError: (error: unknown) => void) {
    this.#client = client;
    this.#onError = onError;
  }

  /** Call it after every connection, because the main process may have been restarted. */
  async run(): Promise<void> {
    this.isRunning = true;
    try {
      const { clusterIds, lost } = await this.#client.call('snapshots.reopen', {});
      this.#openedIds = clusterIds;
      this.lost = [...this.lost, ...lost];
    } catch (error) {
      if (asCallError(error).code !== 'Unavailable') this.#onError(error);
    } finally {
      this.isRunning = false;
    }
  }

  /** Returns whether a cluster that is not listed may still appear. The list can arrive after the response. */
  mayOpen(clusterId: string): boolean {
    return this.isRunning || this.#openedIds.includes(clusterId);
  }
}
