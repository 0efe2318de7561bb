import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';

/** Deletes one key, provided that it has not changed since it was shown. */
export class DeletePlan {
  readonly row: KeyRow;
  readonly call = new Call();
  /** The operation that undoes the deletion. */
  undoId: string | undefined;
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string, row: KeyRow) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.row = row;
  }

  /** Returns the revision of the deletion, or null if it failed. */
  async run(): Promise<number | null> {
    const { key, modRevision: expectModRevision } = this.row;
    const clusterId = this.#clusterId;
    const result = await this.call.write({ action: 'keys.delete', clusterId, subject: key }, () =>
      this.#client.call('keys.delete', {
        clusterId,
        keys: [key],
        expectModRevision,
        undoable: true,
      }),
    );
    if (!result.ok) return null;
    this.undoId = result.value.undoId;
    return result.value.revision;
  }
}
