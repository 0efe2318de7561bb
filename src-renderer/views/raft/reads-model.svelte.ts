import type { ConsistencyView, ReadView } from '../../../src-main/contract/raft/reads.ts';
import type { ContractClient, StreamHandle } from '../../api/client.ts';
import { followNewest } from '../../api/follow.ts';
import { utf8Decode, utf8Encode } from '../../lib/bytes.ts';

/** The default key to read and write. */
export const READS_KEY = 'raftdeck-reads';

export type Read = ReadView | { error: string } | null;

export function isResponse(read: Read): read is ReadView {
  return read !== null && !('error' in read);
}

/** Reads one key from every node, both serializably and linearizably. */
export class ReadsModel {
  view = $state.raw<ConsistencyView | null>(null);
  key = $state(READS_KEY);
  isWriting = $state(false);
  writeError = $state.raw<unknown>(null);

  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  follow(): void {
    this.dispose();
    if (this.key === '') return;
    const input = { clusterId: this.#clusterId, key: utf8Encode(this.key) };
    this.#stream = followNewest(this.#client, 'consistency.follow', input, {
      onState: (view) => {
        this.view = view;
      },
    });
  }

  choose(key: string): void {
    this.key = key;
    this.view = null;
    this.follow();
  }

  /** Writes the highest number that any node has returned, plus one. */
  async writeNext(): Promise<void> {
    if (this.isWriting || this.key === '') return;
    this.isWriting = true;
    this.writeError = null;
    const next = 1 + Math.max(0, ...numbersIn(this.view));
    const value = utf8Encode(String(next));
    try {
      const key = utf8Encode(this.key);
      await this.#client.call('keys.put', { clusterId: this.#clusterId, key, value });
    } catch (error) {
      this.writeError = error;
    } finally {
      this.isWriting = false;
    }
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}

function numbersIn(view: ConsistencyView | null): number[] {
  const reads = view?.members.flatMap((one) => [one.serializable, one.linearizable]) ?? [];
  return reads
    .map((read) => (isResponse(read) && read.value !== null ? utf8Decode(read.value) : null))
    .map(Number)
    .filter(Number.isSafeInteger);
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
