import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { ChangedValues } from '#contract/history/history.ts';

/** Reads the values for the rows of a key's history, one row at a time, so that scrolling cannot flood the cluster. */
export class VersionValues extends ClusterModel {
  readonly key: Uint8Array;
  #queue: Promise<unknown> = Promise.resolve();
  /** The last value that was read. The previous value of one row is the new value of the next. */
  #last: { modRevision: number; value: Uint8Array } | null = null;

  constructor(client: ContractClient, clusterId: string, key: Uint8Array) {
    super(client, clusterId);
    this.key = key;
  }

  /** Returns the values around the write at `revision`. A value is null if it is absent, compacted or unreadable. */
  read(revision: number, signal: AbortSignal): Promise<ChangedValues> {
    const pair = this.#queue.then(async () => ({
      after: await this.#readAt(revision, signal).catch(() => null),
      before: await this.#readAt(revision - 1, signal).catch(() => null),
    }));
    this.#queue = pair;
    return pair;
  }

  async #readAt(revision: number, signal: AbortSignal): Promise<Uint8Array | null> {
    signal.throwIfAborted();
    if (this.#last?.modRevision !== revision) {
      const input = { clusterId: this.clusterId, key: this.key, revision, mayBeCompacted: true };
      this.#last = await this.client.call('keys.get', input, { signal });
    }
    return this.#last?.value ?? null;
  }
}
