import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { DatabaseNodeView, DatabaseSample } from '#contract/database/database.ts';

/** Matches the number of samples that the main process keeps. */
const MAX_SAMPLES = 600;

/** Current and recent activity of a cluster whose nodes store their keys in a database. */
export class DatabaseModel {
  readonly #task = new Task<'database.follow'>();
  readonly view = $derived(this.#task.latest);
  samples = $state.raw<readonly DatabaseSample[]>([]);
  /** The error that stopped the updates. */
  readonly problem = $derived(this.#task.error);
  /** The node whose removal is waiting for confirmation. */
  pendingRemoval = $state.raw<DatabaseNodeView | null>(null);
  busy = $state<'add' | 'remove' | null>(null);
  /** The error from the last attempt to add or remove a node. */
  actionError = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  follow(): void {
    const input = { clusterId: this.#clusterId };
    this.#task.follow(this.#client, 'database.follow', input, {
      onLatest: () => void this.#readSamples(),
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
    this.#task.cancel();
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
