import type { ContractClient } from '#api/client.ts';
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
export class TxnRun {
  done = $state.raw<TxnDone | null>(null);
  error = $state.raw<unknown>(null);
  isRunning = $state(false);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #recent: RecentTxns;
  readonly #abort = new AbortController();

  constructor(client: ContractClient, clusterId: string, recent: RecentTxns) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#recent = recent;
  }

  async run(draft: TxnDraft): Promise<void> {
    const { transaction, text } = draft;
    if (transaction === null || this.isRunning) return;
    this.isRunning = true;
    this.error = null;
    const startedMs = performance.now();
    try {
      const { compare, success, failure } = transaction;
      const outcome = await this.#client.call(
        'keys.txn',
        {
          clusterId: this.#clusterId,
          compare: [...compare],
          success: [...success],
          failure: [...failure],
          undoable: true,
        },
        { signal: this.#abort.signal },
      );
      const operations = outcome.succeeded ? transaction.success : transaction.failure;
      this.done = { outcome, operations, tookMs: performance.now() - startedMs };
      this.#recent.add({ atMs: Date.now(), succeeded: outcome.succeeded, text });
    } catch (error) {
      this.done = null;
      this.error = error;
    } finally {
      this.isRunning = false;
    }
  }

  dispose(): void {
    this.#abort.abort();
  }
}
