import { asCallError, type ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';

/** The state of an operation. `cutOff` means that it was interrupted by an error or by the app exiting. */
export type OperationState =
  | 'running'
  | 'done'
  | 'cancelled'
  | 'cutOff'
  | 'undone'
  | 'undoneInPart'
  | 'unreadable';

/** The operations of one cluster, and the actions on them. */
export class OperationsModel {
  /** The error from the last action, and its operation. */
  actionError = $state.raw<{ id: string; error: unknown } | null>(null);
  readonly client: ContractClient;
  readonly clusterId: string;
  readonly #list = new Task<'keys.operations'>();
  readonly #resumed = new Task<'keys.goOn'>();
  readonly #hasOperations: boolean;

  /** `onended` is called when the last running operation stops, so that the caller can reload the keys. */
  constructor(
    client: ContractClient,
    clusterId: string,
    onended: () => void,
    hasOperations = true,
  ) {
    this.client = client;
    this.clusterId = clusterId;
    this.#hasOperations = hasOperations;
    let hadRunning = false;
    const onLatest = (all: readonly KeyOperation[]) => {
      const hasRunning = all.some(({ isRunning }) => isRunning);
      if (hadRunning && !hasRunning) onended();
      hadRunning = hasRunning;
    };
    if (hasOperations) this.#list.follow(client, 'keys.operations', { clusterId }, { onLatest });
  }

  /** The operations, newest first, or null until the list has loaded. */
  get all(): readonly KeyOperation[] | null {
    return this.#hasOperations ? this.#list.latest : [];
  }

  /** Why the list cannot be read, or null. */
  get error(): unknown {
    return this.#list.error;
  }

  /**
   * The operation to announce in the Keys view: a running one, or else one that was interrupted after changing keys.
   */
  readonly announced: KeyOperation | null = $derived.by(() => {
    const all = this.all ?? [];
    const isInPart = (one: KeyOperation) => one.progress.canUndo && this.stateOf(one) === 'cutOff';
    // The undo of an edit is over before a notice could be read.
    return all.find(({ isRunning, edit }) => isRunning && !edit) ?? all.find(isInPart) ?? null;
  });

  stateOf({ id, kind, isRunning, progress }: KeyOperation): OperationState {
    if (kind === 'unreadable') return 'unreadable';
    if (isRunning) return 'running';
    const undoing = this.all?.find(({ undoes }) => undoes === id);
    if (undoing !== undefined) return undoing.progress.ended === 'done' ? 'undone' : 'undoneInPart';
    const { ended } = progress;
    return ended === 'done' || ended === 'cancelled' ? ended : 'cutOff';
  }

  /** Returns the progress of an operation in keys. */
  progressOf({ looked, total, undoes, writesPerKey }: KeyOperation): {
    looked: number;
    total: number;
  } {
    // An undo counts writes instead of keys.
    const each = undoes === null ? 1 : writesPerKey;
    return { looked: looked / each, total: total / each };
  }

  /** Once the operation runs, its progress and errors arrive through the list. */
  resume(id: string): void {
    this.actionError = null;
    const onEnd = (error: unknown) => {
      if (this.#resumed.latest === null) this.#recordError(id, error);
    };
    const input = { clusterId: this.clusterId, id, stays: true };
    this.#resumed.run(this.client, 'keys.goOn', input, { onEnd });
  }

  cancel(id: string): Promise<void> {
    return this.#call('keys.bulkCancel', id);
  }

  forget(id: string): Promise<void> {
    return this.#call('keys.putAway', id);
  }

  dispose(): void {
    this.#list.cancel();
    this.#resumed.cancel();
  }

  async #call(name: 'keys.bulkCancel' | 'keys.putAway', id: string): Promise<void> {
    this.actionError = null;
    try {
      await this.client.call(name, { clusterId: this.clusterId, id });
    } catch (error) {
      this.#recordError(id, error);
    }
  }

  /** Records an error, unless the user cancelled the confirmation prompt of a guarded cluster. */
  #recordError(id: string, error: unknown): void {
    if (error !== null && asCallError(error).code !== 'Cancelled') this.actionError = { id, error };
  }
}
