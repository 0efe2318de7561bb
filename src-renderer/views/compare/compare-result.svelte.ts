import { SvelteMap } from 'svelte/reactivity';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { NO_SUMMARY } from '#common/values/summary-sizes.ts';
import { RowRequests } from '#components/values/row-requests.ts';
import type {
  CompareEntry,
  CompareFilter,
  ComparePage,
  CompareProgress,
  CompareSelection,
  CompareSide,
  CompareSummary,
  SelectionStep,
  SideName,
} from '#contract/compare/compare.ts';
import {
  COMPARE_KINDS,
  COMPARE_PAGE_ROWS,
  type CompareKind,
  MAX_COMPARE_MARKS,
} from '#contract/compare/kinds.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { parseSearchWords } from '#lib/text/search-words.ts';
import { Marks } from './marks.ts';

const MAX_PAGES_KEPT = 50;
/** The first rows of a screen appear before its last ones are parsed. */
const SUMMARIES_PER_CALL = 8;

export type CompareRow = ComparePage['rows'][number];
export type Sides = Record<SideName, CompareSide> & {
  isKey: boolean;
  within?: BulkScope | undefined;
  ignoredFields?: string[];
  inherits?: { id: string; selection: CompareSelection } | undefined;
};
/** The user's filter and selection, which a new comparison of the same sides takes over. */
export type ListState = Pick<CompareResult, 'only' | 'text' | 'marks'>;

/** One comparison in the main process: its progress, the visible pages of its list, and the user's selection. */
export class CompareResult {
  readonly sides: Sides;
  readonly startedAtMs = Date.now();
  only = $state<CompareKind | 'all'>('all');
  text = $state('');
  /** Null until the first page for the current filter has arrived. */
  rowCount = $state<number | null>(null);
  /** The number of keys that the current filter lists. */
  keyCount = $state(0);
  opened = $state.raw<CompareEntry | null>(null);
  /** The row of the opened entry. */
  openedAt = $state(-1);
  scroll = { topPx: 0 };
  marks = $state.raw(new Marks());
  /** The number of selected keys, and how many of them the filter hides. Null while they are counted, or if there are none. */
  marked = $state.raw<{ keys: number; hidden: number } | null>(null);
  readonly client: ContractClient;
  /** Loads the summaries that a page has deferred, by the indexes of their entries. */
  readonly summaries = new RowRequests<number, CompareSummary>(
    (indexes) => this.client.call('compare.summaries', { id: this.id, indexes }),
    () => NO_SUMMARY,
    SUMMARIES_PER_CALL,
  );
  readonly #scan = new Task<'compare.run'>();
  #callError = $state.raw<unknown>(null);
  /** An empty page is being loaded. */
  readonly #pages = new SvelteMap<number, readonly CompareRow[]>();
  /** The earlier steps of the selection when the filter was set. All pages of one list are read with the same. */
  #listedWith: SelectionStep[];
  #listing = new AbortController();
  #counting = new AbortController();

  /** `onsettled` is called when the first page has arrived, or the comparison has failed. */
  constructor(
    client: ContractClient,
    sides: Sides,
    state: ListState,
    onsettled: () => void = () => {},
  ) {
    this.client = client;
    this.sides = sides;
    this.only = state.only;
    this.text = state.text;
    this.marks = state.marks.afterLeaving(this.filter);
    this.#listedWith = this.marks.earlier;
    this.#scan.run(client, 'compare.run', sides, {
      onLatest: ({ isDone }) => {
        if (!isDone) return;
        this.#countMarks(this.marks);
        void this.#load(0).then(onsettled);
      },
      onEnd: onsettled,
    });
  }

  get progress(): CompareProgress | null {
    return this.#scan.latest;
  }

  get error(): unknown {
    return this.#scan.error ?? this.#callError;
  }

  /** The user has selected, opened or scrolled to a difference. The only key of a comparison opens automatically. */
  get isInUse(): boolean {
    return (
      !this.marks.isEmpty || (this.opened !== null && !this.sides.isKey) || this.scroll.topPx > 0
    );
  }

  get id(): string {
    return this.progress?.id ?? '';
  }

  get isDone(): boolean {
    return this.progress?.isDone === true && this.error === null;
  }

  get total(): number {
    return COMPARE_KINDS.reduce((sum, kind) => sum + (this.progress?.counts[kind] ?? 0), 0);
  }

  get filter(): CompareFilter {
    return {
      kinds: this.only === 'all' ? [...COMPARE_KINDS] : [this.only],
      text: '',
      words: parseSearchWords(this.text),
      decodesKeys: true,
    };
  }

  /** The marked differences or, without marks, all that are listed. */
  get selection(): CompareSelection {
    return (this.marks.isEmpty ? new Marks({ isAll: true }) : this.marks).selection(this.filter);
  }

  keyOf(side: SideName, name: Uint8Array): Uint8Array {
    const { prefix } = this.sides[side];
    const key = new Uint8Array(prefix.length + name.length);
    key.set(prefix);
    key.set(name, prefix.length);
    return key;
  }

  rowAt(index: number): CompareRow | undefined {
    return this.#pages.get(Math.floor(index / COMPARE_PAGE_ROWS))?.[index % COMPARE_PAGE_ROWS];
  }

  /** Loads the pages of these rows. */
  show(from: number, to: number): void {
    for (let page = Math.floor(from / COMPARE_PAGE_ROWS); page * COMPARE_PAGE_ROWS <= to; page++) {
      void this.#load(page);
    }
  }

  /** Keeps the selection. The bar counts the selected keys that the new filter hides. */
  setFilter({
    only = this.only,
    text = this.text,
  }: Partial<Pick<CompareResult, 'only' | 'text'>>): void {
    if (only === this.only && text === this.text) return;
    const marks = this.marks.afterLeaving(this.filter);
    this.only = only;
    this.text = text;
    this.#listing.abort();
    this.#listing = new AbortController();
    this.#pages.clear();
    this.rowCount = null;
    this.scroll.topPx = 0;
    this.opened = null;
    this.#listedWith = marks.earlier;
    this.#countMarks(marks);
    if (this.isDone) void this.#load(0);
  }

  /** Takes the user's change. If it leaves no key selected, the buttons apply to all listed keys again. */
  setMarks(marks: Marks): void {
    this.#countMarks(marks, () => (this.marks = new Marks()));
  }

  /** A selection whose keys no longer differ stays, so that a refresh does not turn it into "all". */
  #countMarks(marks: Marks, onEmpty?: () => void): void {
    this.marks = marks;
    this.marked = null;
    this.#counting.abort();
    if (marks.isEmpty) return;
    this.#counting = new AbortController();
    const { signal } = this.#counting;
    const hidden = marks.earlier.length === 0 ? 0 : this.#count(marks.withAll(false), signal);
    Promise.all([this.#count(marks, signal), hidden]).then(
      ([keys, hidden]) => {
        if (signal.aborted) return;
        if (keys === 0 && onEmpty) onEmpty();
        else this.marked = { keys, hidden };
      },
      (error: unknown) => this.#fail(error, signal),
    );
  }

  async #count(marks: Marks, signal: AbortSignal): Promise<number> {
    const input = { id: this.id, selection: marks.selection(this.filter), limit: 0 };
    const preview = await this.client.call('compare.preview', input, { signal });
    return COMPARE_KINDS.reduce((sum, kind) => sum + preview[kind].keys, 0);
  }

  /** Returns the selected keys that exist on the left side, or null if there are too many to name. */
  async selectedKeys(): Promise<Uint8Array[] | null> {
    const input = { id: this.id, selection: this.selection, limit: MAX_COMPARE_MARKS };
    const { left, changed } = await this.client.call('compare.preview', input);
    const named = [...left.names, ...changed.names];
    if (named.length < left.keys + changed.keys) return null;
    return named.map((name) => this.keyOf('left', name));
  }

  dispose(): void {
    this.#listing.abort();
    this.#counting.abort();
    this.#scan.cancel();
  }

  async #load(page: number): Promise<void> {
    if (this.#pages.has(page)) return;
    this.#pages.set(page, []);
    const { signal } = this.#listing;
    try {
      const input = {
        id: this.id,
        filter: this.filter,
        earlier: this.#listedWith,
        page,
      };
      const { rows, rowCount, keyCount } = await this.client.call('compare.page', input, {
        signal,
      });
      if (signal.aborted) return;
      this.#pages.set(page, rows);
      this.rowCount = rowCount;
      this.keyCount = keyCount;
      if (this.sides.isKey) this.opened ??= rows.find((row) => row.kind !== 'folder') ?? null;
      for (const other of [...this.#pages.keys()]) {
        if (Math.abs(other - page) > MAX_PAGES_KEPT / 2) this.#pages.delete(other);
      }
    } catch (error) {
      this.#fail(error, signal);
    }
  }

  #fail(error: unknown, signal: AbortSignal): void {
    if (!signal.aborted) this.#callError = error;
  }
}
