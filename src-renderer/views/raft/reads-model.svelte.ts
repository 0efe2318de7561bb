import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { ConsistencyView, ReadView } from '#contract/raft/reads.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';

/** The default key to read and write. */
export const READS_KEY = 'raftdeck-reads';

export type Read = ReadView | { error: string } | null;

export function isResponse(read: Read): read is ReadView {
  return read !== null && !('error' in read);
}

/** Reads one key from every node, both serializably and linearizably. */
export class ReadsModel extends ClusterModel {
  readonly #task = new Task<'consistency.follow'>();
  readonly view = $derived(this.#task.latest);
  key = $state(READS_KEY);
  isNotNumber = $state(false);
  readonly writing = new Call();

  followReads(): void {
    this.#task.reset();
    if (this.key === '') return;
    const input = { clusterId: this.clusterId, key: utf8Encode(this.key) };
    this.#task.follow(this.client, 'consistency.follow', input);
  }

  choose(key: string): void {
    this.key = key;
    this.isNotNumber = false;
    this.followReads();
  }

  /** Increments the key. The user can choose any key, so other values are never overwritten. */
  async writeNext(): Promise<void> {
    if (this.key === '') return;
    const target = { clusterId: this.clusterId, key: utf8Encode(this.key) };
    const write = { action: 'keys.put', clusterId: this.clusterId, subject: target.key } as const;
    await this.writing.write(write, async () => {
      this.isNotNumber = false;
      const current = await this.client.call('keys.get', target);
      const text = current === null ? '0' : (utf8Decode(current.value) ?? '');
      this.isNotNumber = !/^-?\d+$/.test(text);
      if (this.isNotNumber) return;
      const value = utf8Encode(String(BigInt(text) + 1n));
      const expectModRevision = current?.modRevision ?? 0;
      await this.client.call('keys.put', { ...target, value, expectModRevision });
    });
  }

  dispose(): void {
    this.#task.cancel();
  }
}

/** Returns the highest mod revision that any node has returned. */
export function newestOf({ members }: ConsistencyView): number {
  const reads = members.flatMap((one) => [one.serializable, one.linearizable]);
  return Math.max(0, ...reads.map((read) => (isResponse(read) ? read.modRevision : 0)));
}

/** Returns the nodes whose serializable read is stale, and those whose linearizable read fails. */
export function findInconsistentNodes(view: ConsistencyView): {
  stale: string[];
  withoutQuorum: string[];
} {
  const newest = newestOf(view);
  const stale = view.members.filter(
    ({ serializable }) => isResponse(serializable) && serializable.modRevision < newest,
  );
  const withoutQuorum = view.members.filter(
    ({ linearizable, serializable }) =>
      isResponse(serializable) && linearizable !== null && !isResponse(linearizable),
  );
  return {
    stale: stale.map(({ name }) => name),
    withoutQuorum: withoutQuorum.map(({ name }) => name),
  };
}
