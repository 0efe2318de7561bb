import { Call } from '#api/call.svelte.ts';
import { type ContractCallError, type ContractClient, isDeclined } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';

/** The operations of one cluster, and the actions on them. */
export class OperationsModel extends ClusterModel {
  /** The operation that the last action concerned. */
  actionId = $state<string | null>(null);
  readonly #list = new Task<'keys.operations'>();
  readonly #resumed = new Task<'keys.resume'>();
  readonly #action = new Call();
  readonly #hasOperations: boolean;

  /** `onended` is called when the last running operation stops, so that the caller can reload the keys. */
  constructor(
    client: ContractClient,
    clusterId: string,
    onended: () => void,
    hasOperations = true,
  ) {
    super(client, clusterId);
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
   * Why the last action failed. A resumed operation that has started reports its errors through the list, and a
   * cancelled confirmation prompt is not an error.
   */
  get actionError(): ContractCallError | null {
    const error =
      this.#action.error ?? (this.#resumed.latest === null ? this.#resumed.error : null);
    return error === null || isDeclined(error) ? null : error;
  }

  /** Attach it to the element that displays the operation `actionId`. */
  readonly shown = (): (() => void) => {
    const releases = [this.#action.shown(), this.#resumed.shown()];
    return () => {
      for (const release of releases) release();
    };
  };

  /**
   * The operation to announce in the Keys view: a running one, or else one that was interrupted after changing keys.
   */
  readonly announced: KeyOperation | null = $derived.by(() => {
    const all = this.all ?? [];
    const isInPart = (one: KeyOperation) => one.progress.canUndo && one.state === 'interrupted';
    // The undo of an edit is over before a notice could be read.
    return all.find(({ isRunning, edit }) => isRunning && !edit) ?? all.find(isInPart) ?? null;
  });

  /** Returns whether an unfinished undo needs the journal of this operation. */
  isNeeded({ id }: KeyOperation): boolean {
    const undos = this.all?.filter(({ undoes }) => undoes === id) ?? [];
    return undos.some(
      ({ isRunning, canResume, progress }) => isRunning || (canResume && progress.canUndo),
    );
  }

  /** Returns the progress of an operation in keys. */
  progressOf({ scanned, total, undoes, writesPerKey }: KeyOperation): {
    scanned: number;
    total: number;
  } {
    // An undo counts writes instead of keys.
    const each = undoes === null ? 1 : writesPerKey;
    return { scanned: scanned / each, total: total / each };
  }

  resume(id: string): void {
    const { clusterId } = this;
    this.actionId = id;
    this.#action.reset();
    const write = { action: 'keys.resume', clusterId } as const;
    this.#resumed.run(
      this.client,
      'keys.resume',
      { clusterId, id, stays: true, ifExpensive: 'skip' },
      { write },
    );
  }

  cancel(id: string): Promise<void> {
    return this.#call('keys.bulkCancel', id);
  }

  forget(id: string): Promise<void> {
    return this.#call('keys.forget', id);
  }

  dispose(): void {
    this.#list.cancel();
    this.#resumed.cancelUnlessWriting();
  }

  async #call(action: 'keys.bulkCancel' | 'keys.forget', id: string): Promise<void> {
    const { clusterId } = this;
    this.actionId = id;
    this.#action.reset();
    if (!this.#resumed.isRunning) this.#resumed.reset();
    await this.#action.write({ action, clusterId }, () =>
      this.client.call(action, { clusterId, id }),
    );
  }
}
