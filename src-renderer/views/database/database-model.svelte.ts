import type { ContractClient, StreamHandle } from '#api/client.ts';
import { followNewest } from '#api/follow.ts';
import type {
  DatabaseNodeView,
  DatabaseSample,
  DatabaseView,
} from '#contract/database/database.ts';

/** Matches the number of samples that the main process keeps. */
const MAX_SAMPLES = 600;

/** Current and recent activity of a cluster whose nodes store their keys in a database. */
export class DatabaseModel {
  view = $state.raw<DatabaseView | null>(null);
  samples = $state.raw<readonly DatabaseSample[]>([]);
  /** The error that stopped the updates. */
  problem = $state.raw<unknown>(null);
  /** The node whose removal is waiting for confirmation. */
  pendingRemoval = $state.raw<DatabaseNodeView | null>(null);
  busy = $state<'add' | 'remove' | null>(null);
  /** The error from the last attempt to add or remove a node. */
  actionError = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  follow(): void {
    this.#stream?.close();
    const input = { clusterId: this.#clusterId };
    this.#stream = followNewest(this.#client, 'database.follow', input, {
      onState: (view) => {
        this.view = view;
        this.problem = null;
        void this.#readSamples();
      },
      onEnd: (error) => {
        this.problem = error ?? new Error('the stream ended');
      },
    });
  }

  /** Starts another node. Only local clusters support this. */
  addNode(): Promise<void> {
    return this.#change('add', () =>
      this.#client.call('members.add', { clusterId: this.#clusterId }),
    );
  }

  confirmRemoval(): Promise<void> {
    const id = this.pendingRemoval?.ownId ?? '';
    this.pendingRemoval = null;
    return this.#change('remove', () =>
      this.#client.call('members.remove', { clusterId: this.#clusterId, id }),
    );
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }

  async #change(kind: 'add' | 'remove', change: () => Promise<unknown>): Promise<void> {
    if (this.busy !== null) return;
    this.busy = kind;
    this.actionError = null;
    try {
      await change();
    } catch (error) {
      this.actionError = error;
    } finally {
      this.busy = null;
    }
  }

  /** Appends the samples taken since the last read. */
  async #readSamples(): Promise<void> {
    const afterMs = this.samples.at(-1)?.atMs ?? 0;
    const input = { clusterId: this.#clusterId, afterMs };
    try {
      const newer = await this.#client.call('database.samples', input);
      // A concurrent read may already have appended some of these samples.
      const fresh = newer.filter(({ atMs }) => atMs > (this.samples.at(-1)?.atMs ?? 0));
      if (fresh.length > 0) this.samples = [...this.samples, ...fresh].slice(-MAX_SAMPLES);
    } catch {
      // The plots end at the last known sample. The stream reports the error.
    }
  }
}
