import type { ContractClient } from '#api/client.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';
import { typedBytes } from '#lib/bytes.ts';
import { parseScope } from '#lib/scope-param.ts';
import { DiffResult } from './diff-result.svelte.ts';
import type { DiffRequest, SideForm } from './request.ts';
import { type History, type Start, startOf } from './since.ts';

/** Starts the comparison that the route describes. For Changes, it first finds the revision to start from. */
export class DiffModel {
  result = $state.raw<DiffResult | null>(null);
  /** Set for Changes only. */
  past = $state.raw<{ history: History; start: Start } | null>(null);
  isCancelled = $state(false);
  #error = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #recordVisit: (now: RevisionAt) => RevisionAt | null;
  readonly #nowMs: () => number;
  #request: DiffRequest | null = null;
  #preparing = new AbortController();

  constructor(
    client: ContractClient,
    recordVisit: (now: RevisionAt) => RevisionAt | null,
    nowMs: () => number,
  ) {
    this.#client = client;
    this.#recordVisit = recordVisit;
    this.#nowMs = nowMs;
  }

  get error(): unknown {
    return this.#error ?? this.result?.error ?? null;
  }

  start(request: DiffRequest): Promise<void> {
    this.#request = request;
    return this.#run(request, { only: request.only, text: '' });
  }

  /** Compares again, and keeps the filter. */
  async refresh(): Promise<void> {
    if (this.#request === null) return;
    const { only = this.#request.only, text = '' } = this.result ?? {};
    await this.#run(this.#request, { only, text });
  }

  cancel(): void {
    this.dispose();
    this.result = null;
    this.isCancelled = true;
  }

  dispose(): void {
    this.#preparing.abort();
    this.result?.dispose();
  }

  async #run(request: DiffRequest, filter: Pick<DiffResult, 'only' | 'text'>): Promise<void> {
    this.cancel();
    this.isCancelled = false;
    this.past = null;
    this.#error = null;
    if (!request.isReady) return;
    this.#preparing = new AbortController();
    const { signal } = this.#preparing;
    const sides = {
      left: sideOf(request.left),
      right: sideOf(request.right),
      isKey: request.isKey,
      within: parseScope(request.within),
    };
    try {
      if (request.mode === 'changes') {
        const history = await this.#history(sides.left, signal);
        if (signal.aborted) return;
        this.past = { history, start: startOf(request.since, history, this.#nowMs()) };
        sides.left.revision = this.past.start.revision;
      }
      this.result = new DiffResult(this.#client, sides, filter);
    } catch (error) {
      if (!signal.aborted) this.#error = error;
    }
  }

  async #history(
    { clusterId, prefix }: { clusterId: string; prefix: Uint8Array },
    signal: AbortSignal,
  ): Promise<History> {
    // Without samples, the changes are still shown by revision. They are read first, so that none is newer than the bounds.
    const samples = await this.#client
      .call('storage.timeline', { clusterId }, { signal })
      .catch(() => []);
    const bounds = await this.#client.call('keys.bounds', { clusterId, prefix }, { signal });
    const now = { atMs: Math.round(this.#nowMs()), revision: bounds.newest };
    return { bounds, timeline: [...samples, now], visit: this.#recordVisit(now) };
  }
}

function sideOf({ clusterId, prefix, revision }: SideForm) {
  return { clusterId, prefix: typedBytes(prefix), revision: Number(revision) || 0 };
}
