import { ClusterModel } from '#api/cluster-model.ts';
import { Task, type TaskState } from '#api/task.svelte.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyOrder, SearchHit, SearchProgress } from '#contract/keys/search.ts';
import { equalBytes } from '#lib/bytes.ts';
import type { Listed } from '../list/listed.ts';
import { foldsCase, type QueryOptions } from './query.ts';

/** `waiting` is a scan that is not started automatically. */
export type ScanState = TaskState | 'waiting';

/** A search, a sort or both. With neither, it lists the keys of several ranges. */
export interface ScanPlan extends QueryOptions {
  ranges: readonly [Listed, ...Listed[]];
  /** The number of keys in the ranges. */
  total: number;
  terms: readonly string[];
  /** The prefix whose keys are already listed. A sort includes them. */
  exceptPrefix: Uint8Array | undefined;
  order: KeyOrder | null;
}

/** The same array each time, so that clearing an empty result does not render the rows again. */
const NO_HITS: readonly SearchHit[] = [];

/** The results of one scan of the cluster. Setting another plan discards them. */
export class KeyScan extends ClusterModel {
  plan = $state.raw<ScanPlan | null>(null);
  hits = $state.raw(NO_HITS);
  readonly #task = new Task<'keys.search' | 'keys.sort'>();
  readonly #foundAt = new WeakMap<KeyRow, number>();
  /** Resolves the promise of `run`. */
  #ended: () => void = () => {};

  get state(): ScanState {
    const { state } = this.#task;
    return state === 'idle' && this.plan !== null ? 'waiting' : state;
  }

  /** The latest progress report, or null before the first one. */
  get progress(): Omit<SearchProgress, 'hits'> | null {
    return this.#task.latest;
  }

  get error(): unknown {
    return this.#task.error;
  }

  /** Whether the hits are all the keys that match. */
  get isComplete(): boolean {
    return this.state === 'done' && this.progress?.isCapped === false;
  }

  /** Returns the revision at which the row of a hit was found, also after the scan has been repeated. */
  foundAt(row: KeyRow): number | undefined {
    return this.#foundAt.get(row);
  }

  /** Discards the results, and sets the scan that `run` starts. */
  reset(plan: ScanPlan | null = null): void {
    this.#task.reset();
    this.#ended();
    this.plan = plan;
    this.hits = NO_HITS;
  }

  /** Runs the plan until it ends or is stopped. With `keepsHits`, the old results stay until the new ones are complete. */
  run(revision: number | null, keepsHits = false): Promise<void> {
    const { plan, hits } = this;
    if (plan === null) return Promise.resolve();
    this.reset(plan);
    if (keepsHits) this.hits = hits;
    let found: readonly SearchHit[] = [];
    let startedAt: number | undefined;
    const handlers = {
      onItems: (items: readonly SearchProgress[]) => {
        const added = items.flatMap((item) => item.hits);
        // A compaction moves a scan to a later revision, but a sort does not report which hits that affects.
        startedAt ??= items[0]?.revision;
        for (const { row } of added) this.#foundAt.set(row, startedAt ?? 0);
        if (added.length > 0) found = [...found, ...added];
        if (!keepsHits) this.hits = found;
      },
      onEnd: () => {
        this.hits = found;
        this.#ended();
      },
    };
    const { ranges, terms, order, exceptPrefix, inValues } = plan;
    const [first, ...moreRanges] = ranges;
    const [text, ...also] = terms;
    const input = {
      clusterId: this.clusterId,
      ...first,
      moreRanges,
      revision: revision ?? undefined,
      also,
      inValues,
      isForList: true,
      decodesKeys: true,
      foldCase: foldsCase(plan, terms),
      mode: plan.isRegex ? ('regex' as const) : ('contains' as const),
    };
    return new Promise((resolve) => {
      this.#ended = resolve;
      if (order === null) {
        const search = { ...input, text, exceptPrefix };
        this.#task.run(this.client, 'keys.search', search, handlers);
      } else this.#task.run(this.client, 'keys.sort', { ...input, text, order }, handlers);
    });
  }

  cancel(): void {
    this.#task.cancel();
    this.#ended();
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
    this.#foundAt.set(row, this.foundAt(hit.row) ?? 0);
    this.hits = this.hits.with(at, { ...hit, row, inValue: null });
  }
}
