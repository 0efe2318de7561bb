import { SvelteMap } from 'svelte/reactivity';
import { asCallError } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { ChangeFilter } from '#common/changes/change-filter.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import type {
  HistoryEntry,
  HistoryFilter,
  KeyChange,
  OperationHistory,
  RevisionSpan,
} from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';
import { equalBytes } from '#lib/bytes.ts';
import { toHiddenKeys } from '#lib/hidden.ts';
import { parseSearchWords } from '#lib/text/search-words.ts';
import { EventLog, type NetPart, type PageReader } from './list/event-log.svelte.ts';
import {
  type HistoryRow,
  mergeRows,
  operationRow,
  revisionOf,
  serverEntries,
} from './list/rows.ts';
import { Summaries } from './list/summaries.svelte.ts';
import { AGES_MS, filterOf, type HistoryQuery } from './query.ts';

/** Each visible entry costs the server two reads, so a busy cluster is polled less often. */
const PAUSE_MS_PER_ENTRY = 50;
/** A search for words also reads the previous values of changes that it does not list. */
const SEARCH_PAUSE_MS = 3_000;
/** The start of a period such as "the last hour" moves in steps of this length. */
const PERIOD_STEP_MS = 30_000;

interface PeriodStart {
  revision: number;
  atMs: number | null;
  /** The period starts earlier, but its changes before this revision have no known time. */
  isPartial?: boolean;
}

interface StartOptions {
  nowMs: number;
  visit: RevisionAt | null;
  /** The revisions that were listed when the user left the view, if they are to be listed again. */
  span: RevisionSpan | null;
  /** The revision of the selected entry, or 0. */
  selected: number;
  /** The net changes of the previous list, which `span` continues. */
  net?: NetPart | null;
}

/** The rows for one query. Create another model for another query, or once this one is outdated. */
export class HistoryModel extends ClusterModel {
  readonly query: HistoryQuery;
  readonly filter: HistoryFilter;
  readonly words: string[];
  readonly operations: OperationsModel;
  /** The period starts after this revision. Null until it has been looked up. */
  since = $state.raw<PeriodStart | 'unknown' | null>(null);
  /** Null if only operations are listed, or while the period is unknown. */
  log = $state.raw<EventLog | null>(null);
  isStarting = $state(true);
  /** The list started before the newest revision. */
  isPast = $state(false);
  /** The user is being asked whether to replace the net changes with a replay. */
  isAskingToReplay = $state(false);
  readonly summaries: Summaries;
  /** The exact entries that replace net changes, by revision. */
  readonly #exact = new SvelteMap<number, HistoryEntry>();
  /** The rows of the previous visit, which are shown until the model has started. */
  #earlierRows = $state.raw<HistoryRow[] | null>(null);
  #error = $state.raw<unknown>(null);
  readonly #histories = new SvelteMap<string, OperationHistory>();
  /** The progress at which each operation's journal was last requested. */
  readonly #requested = new Map<string, number | 'running'>();
  readonly #abort = new AbortController();
  #polledRevision = 0;
  #nextPollAtMs = 0;
  #periodAtMs = 0;

  constructor(
    operations: OperationsModel,
    query: HistoryQuery,
    earlierRows: HistoryRow[] | null = null,
  ) {
    super(operations.client, operations.clusterId);
    this.operations = operations;
    this.query = query;
    this.filter = filterOf(query);
    this.words = parseSearchWords(query.words);
    this.#earlierRows = earlierRows;
    const { client, clusterId } = this;
    const { signal } = this.#abort;
    this.summaries = new Summaries(
      (changes) => client.call('history.summaries', { clusterId, changes }, { signal }),
      serverEntries(earlierRows ?? []),
    );
  }

  readonly #own: HistoryRow[] = $derived.by(() => {
    const isFiltered = this.filter.onlyDeletions || this.filter.prefix.length > 0;
    return (this.operations.all ?? [])
      .map((operation) => operationRow(operation, this.#histories.get(operation.id)))
      .filter(({ entry }) => !isFiltered || entry === null || keyCount(entry) > 0);
  });

  /** The operations that have the words, in the server's history or in their journal. They are never hidden. */
  readonly #matchingOwn: HistoryRow[] = $derived.by(() => {
    const filter = new ChangeFilter({ words: this.words, decodesKeys: true });
    const found = this.log?.shown?.entries ?? [];
    const isFound = ({ after, upTo }: RevisionSpan) =>
      found.some(({ revision }) => after < revision && revision <= upTo);
    return this.#own.filter(({ entry, spans }) => {
      const keys = entry?.changes.map(({ key }) => key) ?? [];
      return filter.hasWords(keys, entry?.summary ?? null) || spans.some(isFound);
    });
  });

  readonly rows: HistoryRow[] = $derived.by(() => {
    const { since, log } = this;
    if (this.#earlierRows !== null) return this.#earlierRows;
    if (since === null || since === 'unknown') return [];
    if (this.query.only === 'own') {
      return this.#matchingOwn.filter(
        (row) => since.revision === 0 || revisionOf(row) > since.revision,
      );
    }
    if (!log?.shown) return [];
    // Journals reach back further than a compacted history.
    const after = log.end === 'unread' ? log.shown.after : since.revision;
    const entries = log.shown.entries
      .filter(({ revision }) => revision > since.revision)
      .map((entry) => this.summaries.addTo(this.#exactOf(entry)));
    return mergeRows(entries, this.#matchingOwn, { after, upTo: log.shown.upTo });
  });

  get showsEarlierRows(): boolean {
    return this.#earlierRows !== null;
  }

  /** Whether words or hidden keys leave out changes that pass the filter. */
  get isSearch(): boolean {
    return this.words.length > 0 || this.query.hidden.length > 0;
  }

  /** The last known compact revision. */
  get compactedAt(): number {
    return Math.max(this.log?.shown?.compactedAt ?? 0, this.log?.held?.compactedAt ?? 0);
  }

  /** There are no rows to show yet. */
  get isLoading(): boolean {
    if (this.showsEarlierRows) return false;
    return this.isStarting || (this.query.only === 'own' && this.operations.all === null);
  }

  get error(): unknown {
    return this.log?.error ?? this.#error ?? this.operations.error ?? this.summaries.error;
  }

  get hasNewer(): boolean {
    return Boolean(this.log?.hasGap || this.log?.held?.entries.length);
  }

  /** True if the cluster was replaced, or if a removed operation stood for revisions that the log may have skipped. */
  get isOutdated(): boolean {
    if (this.log === null) return false;
    const isRemoved = (id: string) => !this.operations.all?.some((one) => one.id === id);
    return (
      this.log.isReplaced ||
      [...this.#histories].some(([id, { spans }]) => isRemoved(id) && spans.some(isLong))
    );
  }

  async start(options: StartOptions): Promise<void> {
    this.#periodAtMs = options.nowMs;
    try {
      // Without an await, the first page is requested before the view is rendered.
      const since = this.#givenStart ?? (await this.#findStart(options));
      this.since = since;
      if (since === 'unknown' || this.query.only === 'own') this.log = null;
      else if (this.log !== null) this.log.since = since.revision;
      else await this.#openLog(since.revision, options);
    } catch (error) {
      this.#error = error;
    }
    this.isStarting = false;
    this.#earlierRows = null;
    if (this.log?.isCutShort && this.log.error === null) await this.readOlder();
  }

  /** Returns the listed changes of other clients, newest first. */
  sample(): KeyChange[] {
    return serverEntries(this.rows).flatMap(({ changes }) => changes);
  }

  /** Reads the summaries that these rows lack. */
  summarise(rows: readonly HistoryRow[]): void {
    void this.summaries.load(serverEntries(rows));
  }

  /** Replaces a net change with all keys that its revision changed. */
  async makeExact(
    { isNet, hidesEarlier: _, ...listed }: HistoryEntry,
    signal: AbortSignal,
  ): Promise<void> {
    const [named] = listed.changes;
    if (!isNet || named === undefined) return;
    const { clusterId, filter } = this;
    const { revision, atMs } = listed;
    const exact = await this.client.call(
      'history.entry',
      { clusterId, filter, revision },
      { signal },
    );
    // The first change names the row, and is the one that a search has found.
    const others = exact.changes.filter(({ key }) => !equalBytes(key, named.key));
    const changes = [named, ...others].slice(0, exact.changes.length);
    this.#exact.set(revision, { ...listed, ...exact, changes, atMs });
  }

  /** Whether earlier changes are hidden depends on the list, which a replay changes. */
  #exactOf(entry: HistoryEntry): HistoryEntry {
    const exact = this.#exact.get(entry.revision);
    return exact && entry.hidesEarlier ? { ...exact, hidesEarlier: true } : (exact ?? entry);
  }

  /** Reads the journals of new operations. A running one is read again only when it stops, because that is slow. */
  describe(operations: readonly KeyOperation[]): void {
    const { clusterId, filter } = this;
    for (const { id, kind, isRunning, progress } of operations) {
      const state = isRunning ? 'running' : progress.transactions;
      if (kind === 'unreadable' || this.#requested.get(id) === state) continue;
      this.#requested.set(id, state);
      this.client
        .call('history.operation', { clusterId, filter, id }, { signal: this.#abort.signal })
        .then(
          (history) => {
            if (this.#requested.get(id) === state) this.#histories.set(id, history);
          },
          (error: unknown) => {
            // Another user's operation is of no concern in a list of the keys that this user can read.
            const isForeign =
              this.query.only !== 'own' && asCallError(error).code === 'PermissionDenied';
            const isListed = this.operations.all?.some((one) => one.id === id);
            if (isListed && !isForeign) this.#error = error;
          },
        );
    }
  }

  /** Reads new entries if the cluster has moved on to another revision. */
  async poll(revision: number, nowMs: number): Promise<void> {
    const { log } = this;
    if (!log?.shown || log.isReadingNewer || this.isStarting) return;
    if (this.hasNewer || nowMs < this.#nextPollAtMs) return;
    // The transactions of a running operation would be listed one by one.
    if (this.operations.all?.some(({ isRunning }) => isRunning)) return;
    if (revision === (log.held ?? log.shown).upTo || revision === this.#polledRevision) return;
    this.#polledRevision = revision;
    const pauseMs = (await log.readNewer()) * PAUSE_MS_PER_ENTRY;
    this.#nextPollAtMs = nowMs + Math.max(pauseMs, this.words.length > 0 ? SEARCH_PAUSE_MS : 0);
  }

  /** Moves the start of a period that ends now, which removes the entries that have become too old. */
  async movePeriod(nowMs: number): Promise<void> {
    if (AGES_MS[this.query.since] === undefined || this.isStarting) return;
    if (nowMs - this.#periodAtMs < PERIOD_STEP_MS) return;
    await this.start({ nowMs, visit: null, span: null, selected: 0 });
  }

  async readOlder(): Promise<void> {
    await this.log?.readOlder(this.#longOwnSpans);
  }

  /** Returns whether the list now reaches further back. */
  async readFurther(): Promise<boolean> {
    return (await this.log?.readFurther(this.#longOwnSpans)) ?? false;
  }

  async rereadNet(folder: Uint8Array, span: RevisionSpan, signal: AbortSignal): Promise<void> {
    await this.log?.rereadNet({ ...this.filter, prefix: new Uint8Array(folder) }, span, signal);
  }

  async replayAll(): Promise<void> {
    this.isAskingToReplay = false;
    await this.log?.replayAll(this.#longOwnSpans);
  }

  dispose(): void {
    this.#abort.abort();
  }

  /** The start of a period that needs no lookup. */
  get #givenStart(): PeriodStart | null {
    const { since } = this.query;
    return since === 'visit' || since in AGES_MS ? null : { revision: Number(since), atMs: null };
  }

  get #longOwnSpans(): RevisionSpan[] {
    return this.#matchingOwn.flatMap(({ spans }) => spans).filter(isLong);
  }

  async #openLog(since: number, { span, selected, net }: StartOptions): Promise<void> {
    this.isStarting = true;
    const log = new EventLog(this.#createReader(), since, net);
    this.log = log;
    await log.open(span?.upTo);
    const lacks = (revision: number) =>
      log.error === null && log.end === 'unread' && revision <= (log.shown?.after ?? 0);
    while (span !== null && lacks(span.after + 1) && !log.isFull) await this.readOlder();
    if (selected > Math.max(since, log.shown?.compactedAt ?? 0) && lacks(selected))
      await log.open(selected);
    this.isPast = log.shown !== null && log.shown.upTo < log.shown.newest;
  }

  #createReader(): PageReader {
    const { client, clusterId, filter } = this;
    const search = { words: this.words, decodesKeys: true, ...toHiddenKeys(this.query.hidden) };
    return (part, stop) => {
      const signal = AbortSignal.any([this.#abort.signal, ...(stop ? [stop] : [])]);
      return client.call('history.page', { clusterId, filter, search, ...part }, { signal });
    };
  }

  async #findStart({
    nowMs,
    visit,
  }: Pick<StartOptions, 'nowMs' | 'visit'>): Promise<NonNullable<HistoryModel['since']>> {
    const { clusterId, query, filter } = this;
    if (query.since === 'visit') {
      const { newest } = await this.client.call('keys.bounds', {
        clusterId,
        prefix: filter.prefix,
      });
      // A visit with a later revision was to a cluster that has been replaced since.
      return visit !== null && visit.revision <= newest ? visit : 'unknown';
    }
    const atMs = nowMs - (AGES_MS[query.since] ?? 0);
    const [revision = null] = await this.client.call('history.revisions', {
      clusterId,
      timesMs: [atMs],
    });
    return revision === null ? this.#findKnownPart(atMs) : { revision, atMs };
  }

  /** Returns the first observation of the cluster after a time. */
  async #findKnownPart(afterMs: number): Promise<PeriodStart | 'unknown'> {
    const input = { clusterId: this.clusterId, acceptsLater: true };
    const [revision = null] = await this.client.call('history.revisions', {
      ...input,
      timesMs: [afterMs],
    });
    if (revision === null) return 'unknown';
    const [atMs = null] = await this.client.call('history.times', {
      ...input,
      revisions: [revision],
    });
    return atMs === null ? 'unknown' : { revision, atMs, isPartial: true };
  }
}

function isLong({ after, upTo }: RevisionSpan): boolean {
  return upTo - after > 1;
}
