import { asCallError, type ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyOrder, SearchHit } from '#contract/keys/search.ts';
import { equalBytes, prefixRangeEnd, typedBytes } from '#lib/bytes.ts';
import { KeyPages } from '../key-pages.svelte.ts';
import { EVERY_KEY, isEveryKey, isListed, type Listed, oneKey } from '../list/listed.ts';
import { KeyScan, type ScanPlan } from './key-scan.svelte.ts';
import { parseQuery, type Query } from './query.ts';
import { TypingPause } from './typing-pause.svelte.ts';

/** The most keys that are scanned as the user types. A larger scan waits for Enter. */
export const AUTO_SCAN_KEYS = 20_000;
/** The same limit for a scan that reads the values. */
export const AUTO_SCAN_VALUES = 2_000;
/** How long the first rows of a typed text are shown before more keys are listed, counted, scanned or watched. */
export const ROWS_PAUSE_MS = 100;
/** The same pause for a text that lists no rows. It is shorter, because the user is waiting for the scan. */
export const SCAN_PAUSE_MS = 50;
/** The maximum number of remembered key counts. */
const MAX_COUNTS = 200;

/**
 * The rows for one query: first the keys that start with its text, which etcd lists directly, then the other matches,
 * which need a scan. A sort replaces both with its own results.
 */
export class KeyResults extends ClusterModel {
  readonly pages: KeyPages;
  readonly scan: KeyScan;
  readonly pause = new TypingPause();
  query = $state.raw<Query>(parseQuery('', { isRegex: false, inValues: false }, '/'));
  order = $state.raw<KeyOrder | null>(null);
  /** The folder that limits the search, as typed, or the empty string. */
  folder = $state('');
  /** True until it is known whether the query needs a scan. */
  isPlanning = $state(false);
  readonly #readable: () => readonly Listed[];
  readonly #readsLevels: () => boolean;
  /** Key counts by range, so that typing does not count a large cluster again and again. */
  readonly #counts = new Map<string, Promise<number>>();
  /** Identifies the current query. Steps of an earlier one stop when they see another. */
  #generation = 0;
  /** Whether the user has chosen an order while the scan was being planned. */
  #isSortPending = false;

  /** `readable` and `readsLevels` are those of BrowserHost. */
  constructor(
    client: ContractClient,
    clusterId: string,
    readable: () => readonly Listed[],
    readsLevels: () => boolean = () => false,
  ) {
    super(client, clusterId);
    this.#readsLevels = readsLevels;
    this.#readable = readable;
    this.pages = new KeyPages(client, clusterId);
    this.scan = new KeyScan(client, clusterId);
  }

  /** The number of keys that start with the text, or are in its range. */
  get prefixCount(): number {
    return this.pages.loaded && !this.query.isRegex ? this.pages.count : 0;
  }

  /** The number of leading rows that come from the listing. */
  readonly listedCount: number = $derived.by(() => {
    const { plan, state } = this.scan;
    return plan?.order != null && state !== 'waiting' && state !== 'cancelled'
      ? 0
      : this.prefixCount;
  });

  get count(): number {
    return this.listedCount + this.scan.hits.length;
  }

  /** Whether no further rows are expected: the keys are counted, and a search that has started has found them all. */
  get isComplete(): boolean {
    return !this.pages.isCounting && (this.scan.hits.length === 0 || this.scan.isComplete);
  }

  /** Whether the first row may still arrive. */
  get isAwaited(): boolean {
    return this.count === 0 && (this.isPlanning || this.scan.state === 'running');
  }

  /** Whether the text is shown as a search rather than as a prefix or range. */
  get isSearch(): boolean {
    const { isRegex, terms } = this.query;
    if (this.prefixCount > 0 || terms.length === 0) return false;
    return isRegex || terms.length > 1 || this.scan.hits.length > 0;
  }

  /** The prefix that the rows are known to share. */
  get prefix(): Uint8Array {
    return this.isSearch ? typedBytes(this.folder) : this.query.listed.prefix;
  }

  /**
   * The keys for an action on the entire list: those with the typed prefix or, for a search, exactly the matches that are
   * shown. It is null until the search has finished, and if nothing matches.
   */
  get scope(): BulkScope | null {
    if (!this.isSearch) return { kind: 'prefix', ...this.pages.listed };
    const { hits, state } = this.scan;
    if (state !== 'done' || hits.length === 0) return null;
    return { kind: 'keys', keys: hits.map(({ row }) => row.key) };
  }

  row(index: number): KeyRow | undefined {
    return index < this.listedCount ? this.pages.row(index) : this.hit(index)?.row;
  }

  hit(index: number): SearchHit | undefined {
    return this.scan.hits[index - this.listedCount];
  }

  /** Returns the index of the first matching key among the loaded rows, or -1. */
  indexOf(matches: (key: Uint8Array) => boolean): number {
    const listed = this.listedCount > 0 ? this.pages.indexOf(matches) : -1;
    if (listed >= 0) return listed;
    const found = this.scan.hits.findIndex((hit) => matches(hit.row.key));
    return found < 0 ? -1 : this.listedCount + found;
  }

  /** Returns whether a key belongs to the rows, loaded or not. It is unknown while they are being listed or searched. */
  includes(key: Uint8Array): boolean | 'unknown' {
    if (this.prefixCount > 0 && isListed(key, this.pages.listed)) return true;
    if (this.isPlanning || this.scan.state === 'running') return 'unknown';
    return this.scan.hits.some(({ row }) => equalBytes(row.key, key));
  }

  /** Stops the work for the current query and discards its matches. */
  abandon(): void {
    this.#generation++;
    this.#isSortPending = false;
    this.scan.reset();
  }

  /** Requests the first rows of a query that is about to be shown. Resolves once `show` need not wait for them. */
  prefetch(query: Query): Promise<void> {
    return this.#isUnlisted(query) ? Promise.resolve() : this.pages.prefetch(query.listed);
  }

  #isUnlisted(query: Query): boolean {
    return this.#readsLevels() && isPath(query) && this.order === null;
  }

  /** Lists the keys of a query, then plans its scan. With `isRequested`, the scan starts regardless of its size. */
  async show(query: Query, isRequested = false): Promise<void> {
    this.abandon();
    const generation = this.#generation;
    const { pages } = this;
    const { listed } = query;
    this.query = query;
    this.folder = '';
    this.isPlanning = true;
    pages.isUnlisted = this.#isUnlisted(query) && !isRequested;
    await pages.open(listed);
    const isPrefix = listed.prefix.length > 0 && listed.rangeEnd === undefined;
    if (generation === this.#generation && isDenied(pages.problem) && isPrefix) {
      // A user with permission for only this exact key cannot list it as a prefix.
      await pages.open(oneKey(listed.prefix));
    }
    if (generation === this.#generation) await this.whenPaused();
    if (generation === this.#generation) void this.#start(isRequested);
  }

  /** Resolves when no letter has followed the first rows for a moment, or immediately if the text was not typed. */
  whenPaused(): Promise<void> {
    return this.pause.whenOver(this.prefixCount > 0 ? ROWS_PAUSE_MS : SCAN_PAUSE_MS);
  }

  /** Sorts the rows, or restores the key order. */
  async sort(order: KeyOrder | null): Promise<void> {
    const { plan, state } = this.scan;
    this.order = order;
    if (this.pages.isUnlisted) return this.show(this.query, true);
    this.#isSortPending = this.isPlanning;
    if (this.isPlanning) return;
    const hasSearched = plan !== null && plan.terms.length > 0 && state !== 'waiting';
    this.abandon();
    await this.#start(hasSearched || order !== null, hasSearched);
  }

  /** Starts a scan that is waiting, or repeats one. */
  runScan(): Promise<void> {
    if (this.pages.isUnlisted) return this.show(this.query, true);
    return this.scan.run(this.pages.pinned);
  }

  /** Reads the rows again. A large scan is repeated only with `isRequested`. */
  async refresh(isRequested: boolean): Promise<void> {
    const generation = this.#generation;
    const { plan, state } = this.scan;
    const isCheap = plan !== null && isSmall(plan);
    const repeats = state !== 'waiting' && (isCheap || isRequested);
    if (isRequested) this.#counts.clear();
    const scanning = repeats ? this.scan.run(this.pages.pinned, isCheap) : undefined;
    await this.pages.refresh();
    if (isCheap) await scanning;
    // The query has no plan if its listing failed.
    const isUnplanned = plan === null && !this.isPlanning && generation === this.#generation;
    if (isUnplanned) await this.#start(false);
    // A folder that has lost its last key is no longer browsed.
    else if (
      isCheap &&
      this.scan.plan === plan &&
      this.scan.state === 'waiting' &&
      this.count === 0
    ) {
      await this.runScan();
    }
  }

  /** Also cancels the requests of the listing. Its rows stay until the next `show` or `refresh`. */
  stop(): void {
    this.abandon();
    this.pages.dispose();
    this.pause.end();
  }

  async #start(isRequested: boolean, widens = isRequested && this.order === null): Promise<void> {
    const generation = this.#generation;
    this.isPlanning = true;
    // The matches follow the listed rows, so those must be counted first.
    if (this.pages.isCounting && (this.query.terms.length > 0 || this.order !== null)) {
      await this.pages.counted;
    }
    const planned = generation === this.#generation ? await this.#plan(widens) : null;
    if (generation !== this.#generation) return;
    if (this.#isSortPending) {
      this.#isSortPending = false;
      return this.#start(isRequested || this.order !== null, widens);
    }
    this.isPlanning = false;
    if (planned === null) return;
    const { plan, folder } = planned;
    this.folder = folder;
    this.scan.reset(plan);
    // A folder with keys is browsed, so matches elsewhere are offered but not searched for.
    const isBrowsed = this.query.isFolder && this.prefixCount > 0 && plan.order === null;
    if (isRequested || (isSmall(plan) && (!isBrowsed || plan.inValues))) await this.runScan();
  }

  async #plan(widens: boolean): Promise<{ plan: ScanPlan; folder: string } | null> {
    const { query, order, prefixCount, pages } = this;
    const { isRegex, within } = query;
    if (!pages.loaded && !isDenied(pages.problem)) return null;
    const ofListing: ScanPlan = {
      ranges: [pages.listed],
      total: prefixCount,
      terms: [],
      exceptPrefix: undefined,
      isRegex,
      inValues: false,
      order,
    };
    const sorted = order === null || prefixCount === 0 ? null : { plan: ofListing, folder: '' };
    const isOneKey = prefixCount > 0 && pages.listed.rangeEnd !== undefined;
    // etcd lists only one range, so the keys that a restricted user can read are scanned.
    const isAllReadable = !pages.loaded && isEveryKey(query.listed) && this.#readable().length > 0;
    if ((query.terms.length === 0 && !isAllReadable) || isOneKey) return sorted;

    if (pages.isUnlisted && prefixCount > 0) {
      // Counting would read the entire tree, so the search waits for the user.
      const plan: ScanPlan = { ...ofListing, terms: query.terms, total: Number.NaN };
      return { plan, folder: '' };
    }
    // The listing is complete if it is empty.
    pages.isUnlisted = false;

    let folder = '';
    let { terms } = query;
    let [first = EVERY_KEY, ...others] = this.#readable();
    const inFolder = { prefix: typedBytes(within?.folder ?? '') };
    if (
      within !== null &&
      within.terms.length > 0 &&
      (await this.#count(inFolder).catch(() => 0)) > 0
    ) {
      ({ folder, terms } = within);
      [first, others] = [inFolder, []];
    }
    const ranges = [first, ...others] as const;
    // If counting fails, the scan waits for the user, and then reports the error itself.
    const counts = ranges.map((range) => this.#count(range).catch(() => Number.NaN));
    const total = (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
    const hasListing = pages.loaded && pages.listed === query.listed && !isRegex;
    const exceptPrefix = hasListing ? pages.prefix : undefined;
    const plan = { ranges, total, terms, exceptPrefix, isRegex, inValues: query.inValues, order };
    // Sorting covers the rows that the list would show without it.
    const isSearched = widens || (isSmall({ ...plan, order: null }) && !query.isFolder);
    return sorted !== null && !isSearched ? sorted : { plan, folder };
  }

  #count({ prefix, rangeEnd = prefixRangeEnd(prefix) }: Listed): Promise<number> {
    const name = `${prefix.toHex()} ${rangeEnd.toHex()}`;
    let count = this.#counts.get(name);
    if (count === undefined) {
      if (this.#counts.size >= MAX_COUNTS) this.#counts.clear();
      const range = { key: prefix, rangeEnd, revision: this.pages.pinned ?? undefined };
      const counting = this.client.call('keys.count', { clusterId: this.clusterId, ...range });
      count = counting.then((counted) => counted.count);
      this.#counts.set(name, count);
      // A small range is cheap to count, and may grow.
      const forget = () => this.#counts.delete(name);
      count.then((keys) => keys > AUTO_SCAN_KEYS || forget(), forget);
    }
    return count;
  }
}

/** Returns whether the text names a place in a tree, rather than a range or something to search for. */
function isPath({ text, listed, isRegex, inValues }: Query): boolean {
  return /^(\/\S*)?$/.test(text) && listed.rangeEnd === undefined && !isRegex && !inValues;
}

function isSmall({ total, inValues, order }: ScanPlan): boolean {
  return total <= (inValues || order?.by === 'size' ? AUTO_SCAN_VALUES : AUTO_SCAN_KEYS);
}

export function isDenied(problem: unknown): boolean {
  return problem !== null && asCallError(problem).code === 'PermissionDenied';
}
