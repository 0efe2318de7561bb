import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { DatabaseNodeView, DatabaseSample } from '#contract/database/database.ts';

/** Matches the number of samples that the main process keeps. */
const MAX_SAMPLES = 600;

/** Current and recent activity of a cluster whose nodes store their keys in a database. */
export class DatabaseModel extends ClusterModel {
  readonly #task = new Task<'database.follow'>();
  readonly view = $derived(this.#task.latest);
  samples = $state.raw<readonly DatabaseSample[]>([]);
  /** The error that stopped the updates. */
  readonly problem = $derived(this.#task.error);
  /** The node whose removal is waiting for confirmation. */
  pendingRemoval = $state.raw<DatabaseNodeView | null>(null);
  /** Adds or removes a node. */
  readonly call = new Call();
  #doing = $state<'add' | 'remove'>('add');
  readonly #reading = new Call();

  get busy(): 'add' | 'remove' | null {
    return this.call.isRunning ? this.#doing : null;
  }

  followDatabase(): void {
    const input = { clusterId: this.clusterId };
    this.#task.follow(this.client, 'database.follow', input, {
      onLatest: () => void this.#readSamples(),
    });
  }

  /** Starts another node. Only local clusters support this. */
  addNode(): Promise<void> {
    return this.#change('add', () =>
      this.client.call('members.add', { clusterId: this.clusterId }),
    );
  }

  confirmRemoval(): Promise<void> {
    const id = this.pendingRemoval?.ownId ?? '';
    this.pendingRemoval = null;
    return this.#change('remove', () =>
      this.client.call('members.remove', { clusterId: this.clusterId, id }),
    );
  }

  dispose(): void {
    this.#task.cancel();
  }

  async #change(kind: 'add' | 'remove', change: () => Promise<unknown>): Promise<void> {
    if (this.call.isRunning) return;
    this.#doing = kind;
    await this.call.write({ action: `members.${kind}`, clusterId: this.clusterId }, change);
  }

  /** Appends the samples taken since the last read. */
  async #readSamples(): Promise<void> {
    const input = { clusterId: this.clusterId, afterMs: this.samples.at(-1)?.atMs ?? 0 };
    const result = await this.#reading.poll(() => this.client.call('database.samples', input));
    // After a failure the plots end at the last known sample. The stream reports the error.
    if (!result.ok || result.value.length === 0) return;
    this.samples = [...this.samples, ...result.value].slice(-MAX_SAMPLES);
  }
}
