import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyOrder, SearchHit, SearchProgress } from '#contract/keys/search.ts';
import { equalBytes } from '#lib/bytes.ts';
import type { Listed } from '../list/listed.ts';
import { foldsCase, type QueryOptions } from './query.ts';

/** `waiting` is a scan that is not started automatically. */
export type ScanState = 'idle' | 'waiting' | 'running' | 'done' | 'cancelled' | 'failed';

/** A search, a sort or both. Without `order`, there is at least one term. */
export interface ScanPlan extends QueryOptions {
  ranges: readonly [Listed, ...Listed[]];
  /** The number of keys in the ranges. */
  total: number;
  terms: readonly string[];
  /** The prefix whose keys are already listed. A sort includes them. */
  exceptPrefix: Uint8Array | undefined;
  order: KeyOrder | null;
}

/** The results of one scan of the cluster. Setting another plan discards them. */
export class KeyScan {
  state = $state<ScanState>('idle');
  plan = $state.raw<ScanPlan | null>(null);
  hits = $state.raw<readonly SearchHit[]>([]);
  /** The latest progress report, or null before the first one. */
  progress = $state.raw<Omit<SearchProgress, 'hits'> | null>(null);
  error = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream: StreamHandle | null = null;
  /** Resolves the promise of `run`. */
  #ended: () => void = () => {};

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Whether the hits are all the keys that match. */
  get isComplete(): boolean {
    return this.state === 'done' && this.progress?.isCapped === false;
  }

  /** Discards the results, and sets the scan that `run` starts. */
  reset(plan: ScanPlan | null = null): void {
    this.#stop();
    this.plan = plan;
    this.state = plan === null ? 'idle' : 'waiting';
    this.hits = [];
    this.progress = null;
    this.error = null;
  }

  /** Runs the plan until it ends or is stopped. With `keepsHits`, the old results stay until the new ones are complete. */
  run(revision: number | null, keepsHits = false): Promise<void> {
    const { plan, hits } = this;
    if (plan === null) return Promise.resolve();
    this.reset(plan);
    if (keepsHits) this.hits = hits;
    this.state = 'running';
    let found: readonly SearchHit[] = [];
    const handlers = {
      onItems: (items: readonly SearchProgress[]) => {
        const added = items.flatMap((item) => item.hits);
        if (added.length > 0) found = [...found, ...added];
        if (!keepsHits) this.hits = found;
        this.progress = items.at(-1) ?? this.progress;
      },
      onEnd: (error: unknown) => {
        this.#stream = null;
        this.hits = found;
        this.error = error;
        this.state = error === null ? 'done' : 'failed';
        this.#ended();
      },
    };
    const { ranges, terms, order, exceptPrefix, inValues } = plan;
    const [first, ...moreRanges] = ranges;
    const [text, ...also] = terms;
    const input = {
      clusterId: this.#clusterId,
      ...first,
      moreRanges,
      revision: revision ?? undefined,
      also,
      inValues,
      foldCase: foldsCase(plan, terms),
      mode: plan.isRegex ? ('regex' as const) : ('contains' as const),
    };
    return new Promise((resolve) => {
      this.#ended = resolve;
      this.#stream =
        order === null
          ? this.#client.open('keys.search', { ...input, text: text ?? '', exceptPrefix }, handlers)
          : this.#client.open('keys.sort', { ...input, text, order }, handlers);
    });
  }

  cancel(): void {
    if (this.state !== 'running') return;
    this.#stop();
    this.state = 'cancelled';
  }

  /** Removes deleted keys from the results. */
  forget(isGone: (key: Uint8Array) => boolean): void {
    this.hits = this.hits.filter((hit) => !isGone(hit.row.key));
  }

  /** Updates a match after its key was read again. An edit makes its excerpt obsolete. */
  renew({ key, createRevision, modRevision, version, lease, valueBytes }: KeyRow): void {
    const at = this.hits.findIndex((hit) => equalBytes(hit.row.key, key));
    const hit = this.hits[at];
    if (hit === undefined || hit.row.modRevision >= modRevision) return;
    const row = { key, createRevision, modRevision, version, lease, valueBytes };
    this.hits = this.hits.with(at, { ...hit, row, inValue: null });
  }

  #stop(): void {
    this.#stream?.close();
    this.#stream = null;
    this.#ended();
  }
}
