import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { TxnOutcome } from '#contract/keys/txn.ts';
import type { KeyOperation } from '#lib/code/actions.ts';
import type { TxnDraft } from './txn-draft.svelte.ts';
import type { RecentTxns } from './txn-recent.svelte.ts';

/** The outcome of a transaction, with the operations of the branch that ran. */
export interface TxnDone {
  outcome: TxnOutcome;
  operations: readonly KeyOperation[];
  tookMs: number;
}

/** Runs the drafted transaction, one request at a time. */
export class TxnRun extends ClusterModel {
  done = $state.raw<TxnDone | null>(null);
  readonly call = new Call();
  readonly #recent: RecentTxns;

  constructor(client: ContractClient, clusterId: string, recent: RecentTxns) {
    super(client, clusterId);
    this.#recent = recent;
  }

  async run(draft: TxnDraft): Promise<void> {
    const { transaction, text } = draft;
    if (transaction === null || this.call.isRunning) return;
    const { compare, success, failure } = transaction;
    const { clusterId } = this;
    const startedMs = performance.now();
    const result = await this.call.write({ action: 'keys.txn', clusterId }, () =>
      this.client.call('keys.txn', {
        clusterId,
        compare: [...compare],
        success: [...success],
        failure: [...failure],
        undoable: true,
      }),
    );
    this.done = null;
    if (!result.ok) return;
    const outcome = result.value;
    const operations = outcome.succeeded ? success : failure;
    this.done = { outcome, operations, tookMs: performance.now() - startedMs };
    this.#recent.add({ atMs: Date.now(), succeeded: outcome.succeeded, text });
  }
}
