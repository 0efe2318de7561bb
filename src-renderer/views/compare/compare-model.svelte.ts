import type { ContractClient } from '#api/client.ts';
import { typedBytes } from '#lib/bytes.ts';
import { parseScope } from '#lib/scope-param.ts';
import { CompareResult, type ListState } from './compare-result.svelte.ts';
import { Marks } from './marks.ts';
import type { CompareRequest, SideForm } from './request.ts';

/** A larger result is kept only for the sake of the user's selection, because the main process holds it. */
const MAX_KEPT_DIFFERENCES = 10_000;

/** Runs the comparison that the route describes. It outlives the view, so that the user can return to a selection. */
export class CompareModel {
  result = $state.raw<CompareResult | null>(null);
  isCancelled = $state(false);
  /** The result is from an earlier visit to the view. */
  isKept = $state(false);
  /** The fields that the user ignores, until other sides are compared. */
  ignoredFields = $state.raw<string[]>([]);
  /** The comparison that will replace a kept result. */
  #update = $state.raw<CompareResult | null>(null);
  /** The replaced result whose selected keys the next one inherits. It stays open until that one is done. */
  #origin: CompareResult | null = null;
  readonly #client: ContractClient;
  #request: CompareRequest | null = null;
  #identity = '';
  #list: ListState = { only: 'all', text: '', marks: new Marks() };

  constructor(client: ContractClient) {
    this.#client = client;
  }

  get error(): unknown {
    return this.result?.error ?? null;
  }

  /** The time of the kept result while it is being updated, and otherwise null. */
  get updatingFromMs(): number | null {
    return this.#update === null ? null : (this.result?.startedAtMs ?? null);
  }

  /** `identity` names the stores and users of both sides. A result is never shown under another one. */
  show(request: CompareRequest, identity: string): void {
    if (identity !== this.#identity) {
      this.dispose();
      this.#list = { ...this.#list, marks: new Marks() };
    }
    this.#identity = identity;
    if (JSON.stringify(request) !== JSON.stringify(this.#request)) {
      this.dispose();
      this.#request = request;
      this.ignoredFields = [];
      this.#list = { only: request.only, text: '', marks: new Marks() };
    }
    if (!this.result?.isDone) this.refresh();
    else if (this.isKept && !this.result.isInUse) this.#startUpdate(this.result);
  }

  /** Stays with the kept result, because the user has started to act on it. */
  cancelUpdate(): void {
    this.#update?.dispose();
    this.#update = null;
  }

  /** Compares again, and keeps the filter and the selection. */
  refresh(): void {
    this.#putAside();
    this.isCancelled = false;
    if (!this.#request?.isReady) return;
    const { left, right, isKey, within } = this.#request;
    const { ignoredFields } = this;
    const sides = { left: sideOf(left), right: sideOf(right), isKey, within: parseScope(within) };
    const origin = this.#origin;
    const inherits = origin ? { id: origin.id, selection: origin.selection } : undefined;
    const result = new CompareResult(
      this.#client,
      { ...sides, ignoredFields, inherits },
      this.#list,
      () => {
        if (this.result === result && result.isDone) this.#closeOrigin();
      },
    );
    this.result = result;
  }

  ignore(field: string): void {
    this.ignoredFields = [...new Set([...this.ignoredFields, field])];
    this.refresh();
  }

  stopIgnoring(field: string): void {
    this.ignoredFields = this.ignoredFields.filter((one) => one !== field);
    this.refresh();
  }

  cancel(): void {
    this.#putAside();
    this.isCancelled = true;
  }

  /** Keeps a finished result. The next visit updates it, unless the user has selected or scrolled in it. */
  deactivateView(): void {
    this.cancelUpdate();
    const { result } = this;
    const isSmall = result?.isDone === true && result.total <= MAX_KEPT_DIFFERENCES;
    if (isSmall || result?.isInUse) this.isKept = true;
    else this.#putAside();
  }

  #startUpdate(kept: CompareResult): void {
    this.cancelUpdate();
    const update = new CompareResult(
      this.#client,
      { ...kept.sides, inherits: undefined },
      kept,
      () => {
        if (this.#update !== update) return;
        if (kept.isInUse) return this.cancelUpdate();
        this.#update = null;
        update.setFilter(kept);
        // The list stays mounted, and keeps recording its position in this object.
        update.scroll = kept.scroll;
        kept.dispose();
        this.result = update;
        this.isKept = false;
      },
    );
    this.#update = update;
  }

  dispose(): void {
    this.#putAside();
    this.#closeOrigin();
  }

  /** Removes the result, and keeps its filter and its selected keys for the next one. */
  #putAside(): void {
    this.cancelUpdate();
    const { result } = this;
    if (result === null) return;
    const { only, text, marks } = result;
    this.#list = { only, text, marks: marks.hasRules ? marks.inherited() : marks };
    if (marks.hasRules && result.progress?.isDone) {
      this.#closeOrigin();
      this.#origin = result;
    } else result.dispose();
    this.result = null;
    this.isKept = false;
  }

  #closeOrigin(): void {
    this.#origin?.dispose();
    this.#origin = null;
  }
}

function sideOf({ clusterId, prefix, revision }: SideForm) {
  return { clusterId, prefix: typedBytes(prefix), revision: Number(revision) || 0 };
}
