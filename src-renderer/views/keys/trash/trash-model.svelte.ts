import type { ContractClient } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { DeletedKey, KeyTrash } from '#contract/keys/trash.ts';

export type Last =
  | { kind: 'none' }
  | { kind: 'loading' }
  | { kind: 'ready'; detail: KeyDetail }
  | { kind: 'failed'; error: unknown };

/** Lists deleted keys, shows their last values and restores them. */
export class TrashModel {
  found = $state.raw<KeyTrash | null>(null);
  error = $state.raw<unknown>(null);
  isReading = $state(false);
  chosen = $state.raw<DeletedKey | null>(null);
  last = $state.raw<Last>({ kind: 'none' });
  isRestoring = $state(false);
  restoreError = $state.raw<unknown>(null);
  /** The operation that undoes the last restore. */
  undoId: string | undefined;
  readonly client: ContractClient;
  readonly clusterId: string;
  #prefix: Uint8Array = new Uint8Array();
  #abort = new AbortController();
  #valueAbort = new AbortController();

  constructor(client: ContractClient, clusterId: string) {
    this.client = client;
    this.clusterId = clusterId;
  }

  /** Loads the deleted keys under a prefix. */
  async read(prefix: Uint8Array): Promise<void> {
    this.#abort.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    this.#prefix = prefix;
    this.isReading = true;
    this.error = null;
    try {
      const input = { clusterId: this.clusterId, prefix };
      const found = await this.client.call('keys.trash', input, { signal });
      if (!signal.aborted) this.found = found;
    } catch (error) {
      if (!signal.aborted) this.error = error;
    } finally {
      if (!signal.aborted) this.isReading = false;
    }
  }

  cancel(): void {
    this.#abort.abort();
    this.isReading = false;
  }

  /** Selects a key and loads its value from just before the deletion. */
  async choose(one: DeletedKey): Promise<void> {
    this.#valueAbort.abort();
    this.#valueAbort = new AbortController();
    const { signal } = this.#valueAbort;
    this.chosen = one;
    this.restoreError = null;
    this.last = { kind: 'loading' };
    try {
      const { key, deletedRevision } = one;
      const input = { clusterId: this.clusterId, key, revision: deletedRevision - 1 };
      const detail = await this.client.call('keys.get', input, { signal });
      if (signal.aborted) return;
      this.last =
        detail === null
          ? { kind: 'failed', error: new Error('the key did not exist at that revision') }
          : { kind: 'ready', detail };
    } catch (error) {
      if (!signal.aborted) this.last = { kind: 'failed', error };
    }
  }

  /** Restores the selected key and returns whether that succeeded. It never overwrites a key that exists again. */
  async restore(): Promise<boolean> {
    const { chosen, last } = this;
    if (chosen === null || last.kind !== 'ready' || this.isRestoring) return false;
    this.isRestoring = true;
    this.restoreError = null;
    try {
      const written = await this.client.call('keys.put', {
        clusterId: this.clusterId,
        key: chosen.key,
        value: last.detail.value,
        expectModRevision: 0,
        undoable: true,
      });
      this.undoId = written.undoId;
      this.#forget(chosen);
      return true;
    } catch (error) {
      this.restoreError = error;
      return false;
    } finally {
      this.isRestoring = false;
    }
  }

  readAgain(): Promise<void> {
    return this.read(this.#prefix);
  }

  dispose(): void {
    this.#abort.abort();
    this.#valueAbort.abort();
  }

  #forget(one: DeletedKey): void {
    if (this.found !== null) {
      this.found = { ...this.found, keys: this.found.keys.filter((other) => other !== one) };
    }
    this.chosen = null;
    this.last = { kind: 'none' };
  }
}
