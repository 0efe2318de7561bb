import { untrack } from 'svelte';
import { storeIdOf } from '#common/clusters/store-id.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { useKept, useScroll } from '#lib/workspace/view-state.svelte.ts';
import { HistoryModel } from './history-model.svelte.ts';
import type { HistoryRow } from './list/rows.ts';
import type { HistoryQuery } from './query.ts';
import { Selection } from './selection/selection.svelte.ts';
import type { Visits } from './visits.ts';

/** The functions are read reactively. */
interface SessionInputs {
  operations: OperationsModel;
  visits: Visits;
  /** Null until the user's permissions are known. */
  query(): HistoryQuery | null;
  user(): string | undefined;
  cluster(): ClusterSummary;
  revision(): number | null | undefined;
  selectedId(): string;
  nowMs(): number;
}

/** Owns History's model and every reason to replace or update it. Create it during component initialisation. */
export class HistorySession {
  model = $state.raw<HistoryModel | null>(null);
  readonly scroll = useScroll('list');
  readonly selection = useKept('selection', () => new Selection());
  readonly #inputs: SessionInputs;
  /** What was listed last. `span` is set while the user holds the list. */
  readonly #kept = useKept('list', () => ({ source: '', span: null as RevisionSpan | null }));
  readonly #last: { atMs: number; content: ListedRows } | null;

  /** Identifies the rows: another source needs another model. */
  readonly #source: string = $derived.by(() => {
    const { query, cluster, user } = this.#inputs;
    return JSON.stringify([query(), storeIdOf(cluster()), user()]);
  });
  readonly #health: ClusterSummary['health'] = $derived.by(() => this.#inputs.cluster().health);

  constructor(inputs: SessionInputs) {
    this.#inputs = inputs;
    this.#last = useLastContent('rows', inputs.cluster, () => this.#rowsToKeep());
    // The model is replaced before the view renders, so that no row of the previous one is drawn for the new query.
    $effect.pre(() => {
      void this.#source;
      untrack(() => this.#open());
    });
    $effect.pre(() => {
      if (!this.model?.isOutdated) return;
      untrack(() => {
        this.selection.clear();
        this.showNewest();
      });
    });
    // The history and the saved times become available when the cluster responds.
    $effect.pre(() => {
      if (this.#health !== 'healthy' && this.#health !== 'degraded') return;
      untrack(() => {
        if (this.model?.error || this.model?.since === 'unknown') this.retry();
      });
    });
    $effect(() => this.model?.describe(inputs.operations.all ?? []));
    // The clock limits the polls to one a second.
    $effect(() => {
      const atMs = Math.round(inputs.nowMs());
      untrack(() => this.#tick(atMs));
    });
    $effect(() => () => this.model?.dispose());
  }

  /** When the listed rows were read, if they are still those of the previous visit. */
  get earlierAtMs(): number | null {
    return this.model?.showsEarlierRows ? (this.#last?.atMs ?? null) : null;
  }

  /** False between a change of the query and the replacement of the model. */
  get isCurrent(): boolean {
    return this.model !== null && this.#kept.source === this.#source;
  }

  /** Records the revisions to list again on the next visit, or null for the newest ones. */
  hold(span: RevisionSpan | null): void {
    this.#kept.span = span;
  }

  retry(): void {
    this.#load(this.#kept.span);
  }

  showNewest(): void {
    this.#load(null);
  }

  /** Replaces a full list with the entries before it. */
  showOlder(upTo: number): void {
    this.scroll.topPx = 0;
    this.#load({ after: upTo, upTo });
  }

  get #isInUse(): boolean {
    return this.#inputs.selectedId() !== '' || this.scroll.topPx > 0 || !this.selection.isEmpty;
  }

  /** Only a return to the same list keeps its place. A new search starts at the newest revision. */
  #open(): void {
    const keepsPlace = this.#source === this.#kept.source && this.#isInUse;
    this.#load(
      keepsPlace ? this.#kept.span : null,
      this.model === null ? this.#earlierRows() : null,
    );
  }

  #load(span: RevisionSpan | null, earlier: HistoryRow[] | null = null): void {
    const { operations, visits, selectedId } = this.#inputs;
    const query = this.#inputs.query();
    if (query === null) return;
    if (span === null) this.scroll.topPx = 0;
    this.selection.follow(this.#source);
    this.#kept.source = this.#source;
    this.#kept.span = span;
    const net = span === null ? null : (this.model?.log?.net ?? null);
    this.model?.dispose();
    this.model = new HistoryModel(operations, query, earlier);
    const nowMs = this.#inputs.nowMs();
    const selected = Number.parseInt(selectedId(), 10) || 0;
    void this.model.start({ nowMs, visit: visits.previous(nowMs), span, selected, net });
  }

  #tick(atMs: number): void {
    const { model } = this;
    if (!this.#isInUse) void model?.movePeriod(atMs);
    const revision = this.#inputs.revision();
    if (!revision) return;
    void model?.poll(revision, atMs);
    if (model?.log?.shown) this.#inputs.visits.record({ atMs, revision: model.log.shown.upTo });
  }

  /** Returns the rows of the previous visit, if they are for the same query and have the selected entry. */
  #earlierRows(): HistoryRow[] | null {
    if (this.#last?.content.source !== this.#source) return null;
    const { rows } = this.#last.content;
    const selectedId = this.#inputs.selectedId();
    return selectedId === '' || rows.some(({ id }) => id === selectedId) ? rows : null;
  }

  #rowsToKeep(): ListedRows | null | undefined {
    const { model } = this;
    if (model === null || model.isStarting) return undefined;
    // Own operations are listed without a request.
    const isWorthKeeping = model.rows.length > 0 && model.query.only !== 'own';
    return isWorthKeeping && model.error === null
      ? { source: this.#kept.source, rows: model.rows }
      : null;
  }
}

interface ListedRows {
  source: string;
  rows: HistoryRow[];
}
