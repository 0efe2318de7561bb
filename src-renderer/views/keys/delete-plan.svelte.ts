import type { ContractClient } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';

/** Deletes one key, provided that it has not changed since it was shown. */
export class DeletePlan {
  readonly row: KeyRow;
  isRunning = $state(false);
  error = $state.raw<unknown>(null);
  /** The operation that undoes the deletion. */
  undoId: string | undefined;
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string, row: KeyRow) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.row = row;
  }

  /** Returns the revision of the deletion. On failure, sets `error` and returns null. */
  async run(): Promise<number | null> {
    if (this.isRunning) return null;
    this.isRunning = true;
    this.error = null;
    try {
      const { key, modRevision } = this.row;
      const input = { clusterId: this.#clusterId, keys: [key], expectModRevision: modRevision };
      const deleted = await this.#client.call('keys.delete', { ...input, undoable: true });
      this.undoId = deleted.undoId;
      return deleted.revision;
    } catch (error) {
      this.error = error;
      return null;
    } finally {
      this.isRunning = false;
    }
  }
}
