import { asCallError, type ContractClient, type StreamHandle } from '#api/client.ts';
import { followNewest } from '#api/follow.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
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
  /** The operations, newest first, or null until the list has loaded. */
  all = $state.raw<readonly KeyOperation[] | null>(null);
  /** The error from the last action. */
  actionError = $state.raw<unknown>(null);
  readonly client: ContractClient;
  readonly clusterId: string;
  readonly #list: StreamHandle;
  readonly #begun = new Set<StreamHandle>();
  #chosenId = $state<string | null>(null);

  /** `onended` is called when the last running operation stops, so that the caller can reload the keys. */
  constructor(
    client: ContractClient,
    clusterId: string,
    onended: () => void,
    hasOperations = true,
  ) {
    this.client = client;
    this.clusterId = clusterId;
    const onState = (all: readonly KeyOperation[]) => {
      const hadRunning = this.all?.some(({ isRunning }) => isRunning) ?? false;
      this.all = all;
      if (hadRunning && !all.some(({ isRunning }) => isRunning)) onended();
    };
    this.#list = hasOperations
      ? followNewest(client, 'keys.operations', { clusterId }, { onState })
      : { close: () => {} };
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

  readonly chosen: KeyOperation | null = $derived(
    this.all?.find(({ id }) => id === this.#chosenId) ?? this.announced ?? this.all?.[0] ?? null,
  );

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

  choose(id: string | null): void {
    this.#chosenId = id;
    this.actionError = null;
  }

  resume(id: string): void {
    this.#begin('keys.goOn', id);
  }

  undo(id: string): void {
    this.#begin('keys.bulkUndo', id);
  }

  cancel(id: string): Promise<void> {
    return this.#call('keys.bulkCancel', id);
  }

  forget(id: string): Promise<void> {
    return this.#call('keys.putAway', id);
  }

  dispose(): void {
    this.#list.close();
    for (const stream of this.#begun) stream.close();
  }

  /** Starts a resume or an undo. Progress arrives through the operations list. */
  #begin(name: 'keys.goOn' | 'keys.bulkUndo', id: string): void {
    this.choose(id);
    let hasBegun = false;
    const stream = this.client.open(
      name,
      { clusterId: this.clusterId, id, stays: true },
      {
        onItems: ([first]: BulkProgress[]) => {
          // An undo is a separate operation with its own ID.
          if (!hasBegun && first !== undefined) this.choose(first.id);
          hasBegun = true;
        },
        onEnd: (error) => {
          this.#begun.delete(stream);
          if (!hasBegun) this.#recordError(error);
        },
      },
    );
    this.#begun.add(stream);
  }

  async #call(name: 'keys.bulkCancel' | 'keys.putAway', id: string): Promise<void> {
    this.actionError = null;
    try {
      await this.client.call(name, { clusterId: this.clusterId, id });
    } catch (error) {
      this.#recordError(error);
    }
  }

  /** Records an error, unless the user cancelled the confirmation prompt of a guarded cluster. */
  #recordError(error: unknown): void {
    if (error !== null && asCallError(error).code !== 'Cancelled') this.actionError = error;
  }
}
