import type { ContractClient } from '#api/client.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import type { Handlers } from '#components/operations/change-run.svelte.ts';
import type { HistoryFilter, RevertCheck } from '#contract/history/history.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';

/** A revision is reverted from the server's history, and an operation is undone from its journal. */
export type RevertTarget =
  | { revision: number; filter: HistoryFilter }
  | { operation: KeyOperation; title: string };

/** Previews and runs the revert of an entry, and can undo it again. */
export class RevertRun extends CallCheckedRun<RevertCheck> {
  includesLeased = $state(false);
  readonly #target: RevertTarget;

  constructor(client: ContractClient, clusterId: string, target: RevertTarget) {
    super(client, clusterId);
    this.#target = target;
  }

  override get writesPerKey(): number {
    return 'operation' in this.#target ? this.#target.operation.writesPerKey : 1;
  }

  includeLeased(isOn: boolean): void {
    this.includesLeased = isOn;
    this.startCheck();
  }

  protected get writes(): number {
    const { check } = this;
    return check === null
      ? 0
      : (check.restores + check.deletes + check.uncertain) * this.writesPerKey;
  }

  protected async readPreview(signal: AbortSignal): Promise<RevertCheck> {
    const { client, clusterId, includesLeased } = this;
    const target = this.#target;
    if ('revision' in target) {
      return client.call(
        'history.revertCheck',
        { clusterId, includesLeased, ...target },
        { signal },
      );
    }
    const check = await client.call(
      'keys.undoCheck',
      { clusterId, id: target.operation.id },
      { signal },
    );
    return { ...check, same: 0, leased: 0, checkedAt: 0, digest: '' };
  }

  protected openRun(_revision: number, handlers: Handlers<BulkProgress>): void {
    const { client, clusterId, includesLeased, check } = this;
    const target = this.#target;
    if ('operation' in target) {
      this.task.run(
        client,
        'keys.bulkUndo',
        { clusterId, id: target.operation.id, stays: true },
        handlers,
      );
    } else if (check !== null) {
      const { checkedAt, digest } = check;
      const input = { clusterId, includesLeased, ...target, checkedAt, digest, stays: true };
      this.task.run(client, 'history.revert', input, handlers);
    }
  }
}
