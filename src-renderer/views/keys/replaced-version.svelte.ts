import { asCallError, type ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { equalBytes } from '#lib/bytes.ts';

/** How often a write is repeated because another client was faster. */
export const MAX_REPLACE_ATTEMPTS = 10;

/** The version of a key that a deletion or a restore replaces. Null stands for a key that does not exist. */
export class ReplacedVersion extends ClusterModel {
  /** The version that the user saw first. Undefined until it has been read, or if it is compacted. */
  first = $state.raw<KeyDetail | null>();
  /** Undefined until it has been read. */
  newest = $state.raw<KeyDetail | null>();
  /** Why the last read failed. */
  error = $state.raw<unknown>(null);
  readonly key: Uint8Array;
  #firstRevision: number | undefined;
  #reads = 0;
  #shownRead = 0;

  /** Without `modRevision`, the first read decides which version the user has seen. */
  constructor(client: ContractClient, clusterId: string, key: Uint8Array, modRevision?: number) {
    super(client, clusterId);
    this.key = key;
    this.#firstRevision = modRevision;
  }

  /** The values are compared too, because a restored cluster can reuse a revision. */
  get hasChanged(): boolean {
    const { first, newest } = this;
    if (newest === undefined) return false;
    if (first && newest && !equalBytes(first.value, newest.value)) return true;
    return (newest?.modRevision ?? 0) !== this.#firstRevision;
  }

  /** Reads the newest version, and returns whether that succeeded. */
  async read(): Promise<boolean> {
    const at = ++this.#reads;
    try {
      const newest = await this.#get();
      const revision = newest?.modRevision ?? 0;
      this.#firstRevision ??= revision;
      if (this.first === undefined) {
        this.first =
          revision === this.#firstRevision
            ? newest
            : await this.#get(this.#firstRevision).catch(() => undefined);
      }
      if (at > this.#shownRead) [this.newest, this.#shownRead] = [newest, at];
      this.error = null;
    } catch (error) {
      this.error = error;
    }
    return this.error === null;
  }

  /**
   * Runs a conditional write on the newest version, again after each conflict. The condition remains necessary, because
   * it proves which version the undo must restore.
   */
  async replaceNewest<T>(
    write: (newest: KeyDetail | null, isRetry: boolean) => Promise<T>,
  ): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await write(this.newest ?? null, attempt > 1);
      } catch (error) {
        const canRetry = asCallError(error).code === 'Conflict' && attempt < MAX_REPLACE_ATTEMPTS;
        if (!canRetry || !(await this.read())) throw error;
      }
    }
  }

  #get(revision?: number): Promise<KeyDetail | null> {
    const { clusterId, key } = this;
    return this.client.call('keys.get', { clusterId, key, revision });
  }
}
