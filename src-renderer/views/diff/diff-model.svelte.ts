import type { ContractClient } from '#api/client.ts';
import { typedBytes } from '#lib/bytes.ts';
import { parseScope } from '#lib/scope-param.ts';
import { DiffResult } from './diff-result.svelte.ts';
import type { DiffRequest, SideForm } from './request.ts';

/** Runs the comparison that the route describes. It outlives the view, because a selection belongs to one result. */
export class DiffModel {
  result = $state.raw<DiffResult | null>(null);
  isCancelled = $state(false);
  /** The result is from an earlier visit to the view. */
  isKept = $state(false);
  readonly #client: ContractClient;
  #request: DiffRequest | null = null;
  #filter: Pick<DiffResult, 'only' | 'text'> = { only: 'all', text: '' };

  constructor(client: ContractClient) {
    this.#client = client;
  }

  get error(): unknown {
    return this.result?.error ?? null;
  }

  show(request: DiffRequest): void {
    if (JSON.stringify(request) !== JSON.stringify(this.#request)) {
      this.dispose();
      this.#request = request;
      this.#filter = { only: request.only, text: '' };
    }
    if (!this.result?.isDone) this.refresh();
  }

  /** Compares again, and keeps the filter. */
  refresh(): void {
    this.dispose();
    this.isCancelled = false;
    if (!this.#request?.isReady) return;
    const { left, right, isKey, within } = this.#request;
    const sides = { left: sideOf(left), right: sideOf(right), isKey, within: parseScope(within) };
    this.result = new DiffResult(this.#client, sides, this.#filter);
  }

  cancel(): void {
    this.dispose();
    this.isCancelled = true;
  }

  /** Keeps the result only if the user has a place in it. Otherwise the next visit compares again. */
  deactivateView(): void {
    if (this.result?.hasPlace) this.isKept = true;
    else this.dispose();
  }

  dispose(): void {
    if (this.result === null) return;
    this.#filter = { only: this.result.only, text: this.result.text };
    this.result.dispose();
    this.result = null;
    this.isKept = false;
  }
}

function sideOf({ clusterId, prefix, revision }: SideForm) {
  return { clusterId, prefix: typedBytes(prefix), revision: Number(revision) || 0 };
}
