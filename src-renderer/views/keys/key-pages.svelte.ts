import { asCallError } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { CallInput } from '#contract/calls.ts';
import type { KeyPage, KeyRow } from '#contract/keys/rows.ts';
import { prefixRangeEnd, typedBytes } from '#lib/bytes.ts';
import { EVERY_KEY, type Listed, sameListed } from './list/listed.ts';

/**
 * How often a listing of the latest revision restarts if that revision is compacted before the first page is complete.
 */
const RESTARTS = 2;
/** Rows in one cached page. */
export const PAGE_ROWS = 500;
/** The size of the first request: about one screen, which is shown before the rest of the page arrives. */
export const FIRST_ROWS = 60;
/** The page cache size. The pages farthest from the viewport are evicted first. */
export const MAX_CACHED_PAGES = 120;

type PageRequest = Omit<CallInput<'keys.list'>, 'clusterId' | keyof Listed>;

/** The first request of a listing that is about to be opened. */
interface Prefetched {
  listed: Listed;
  pinned: number | null;
  abort: AbortController;
  reading: Promise<KeyPage>;
  response?: KeyPage;
}

/**
 * The keys under a prefix at one revision, as a random-access list. Page start keys are remembered even after their
 * rows are evicted. The main process finds the start of a page that has not been visited.
 */
export class KeyPages extends ClusterModel {
  /** False until the first response arrives. */
  loaded = $state(false);
  loading = $state(false);
  /** The number of keys. While `isCounting` is true, this is only a lower bound. */
  count = $state(0);
  /** Whether the first rows have arrived but the total is still being counted. */
  isCounting = $state(false);
  /** The revision of the listing, or 0 before the first response. */
  revision = $state(0);
  /** The last error, cleared by the next successful response. Loaded rows are kept. */
  problem = $state.raw<unknown>(null);
  #version = $state(0);

  /** The revision to list, or null for the latest. */
  pinned: number | null = null;

  /**
   * Finds out only whether the prefix has keys, so `count` is 0 or 1 and there are no rows. The tree needs no more, and
   * ZooKeeper can list or count keys only by reading every node.
   */
  isUnlisted = $state(false);

  /** The rows after the first screen wait for this, so that they do not delay the values of that screen. */
  whenFirstShown: () => Promise<void> = () => Promise.resolve();

  /** Resolves when `count` is the full total. */
  counted: Promise<void> = Promise.resolve();

  #listed = $state.raw<Listed>(EVERY_KEY);
  #pages = new Map<number, readonly KeyRow[]>();
  /** The rows of the previous listing, shown until the new rows arrive. */
  #stale = new Map<number, readonly KeyRow[]>();
  /** The key that precedes each page, where known. */
  #starts = new Map<number, Uint8Array>();
  /** Resolves when the current page request succeeds or fails. */
  #reading: Promise<void> = Promise.resolve();
  #first = 0;
  #last = 0;
  #abort: AbortController | null = null;
  #prefetched: Prefetched | null = null;
  /** Whether the listing must restart from its first page, at the pinned or latest revision. */
  #wantsNewest = true;

  get listed(): Listed {
    return this.#listed;
  }

  get prefix(): Uint8Array {
    return this.#listed.prefix;
  }

  /** Returns the row at an index, or undefined if it has not loaded. */
  row(index: number): KeyRow | undefined {
    void this.#version;
    const page = Math.floor(index / PAGE_ROWS);
    const rows = this.#pages.get(page) ?? this.#stale.get(page);
    return rows?.[index - page * PAGE_ROWS];
  }

  /** Returns the index of the first matching key among the loaded rows, or -1. */
  indexOf(matches: (key: Uint8Array) => boolean): number {
    for (const [page, rows] of this.#pages) {
      const index = rows.findIndex((row) => matches(row.key));
      if (index >= 0) return page * PAGE_ROWS + index;
    }
    return -1;
  }

  /** Sends the first request of a listing, and leaves the current one unchanged. The next `open` takes or cancels it. */
  async prefetch(listed: Listed): Promise<void> {
    this.#prefetched?.abort.abort();
    const { pinned } = this;
    const abort = new AbortController();
    const first = { limit: FIRST_ROWS, skip: 0, revision: pinned ?? 0, mayCountLater: true };
    const reading = this.#list(listed, first, abort.signal);
    const prefetched: Prefetched = { listed, pinned, abort, reading };
    this.#prefetched = prefetched;
    // The listing that takes the request reports its error.
    await reading.then((response) => (prefetched.response = response)).catch(() => {});
  }

  /** Lists another prefix or range from its first row, and cancels requests in flight. */
  open(listed: Listed): Promise<void> {
    this.#listed = listed;
    this.#first = 0;
    this.#last = 0;
    this.problem = null;
    this.loaded = false;
    const prefetched = this.#prefetched;
    const isWanted = prefetched?.pinned === this.pinned && sameListed(prefetched.listed, listed);
    this.#prefetched = null;
    if (!isWanted) prefetched?.abort.abort();
    return this.#restart(RESTARTS, isWanted ? prefetched : undefined);
  }

  /** Reloads the listing at the pinned or latest revision. The old rows stay until the new rows arrive. */
  refresh(): Promise<void> {
    return this.#restart();
  }

  /**
   * Reads the latest revision into another listing, and leaves this one unchanged. It loads `rows` rows from the index
   * that `anchor` has there, or would have if it still existed.
   */
  async reread(
    anchor: Uint8Array | undefined,
    rows: number,
    signal: AbortSignal,
  ): Promise<{ pages: KeyPages; index: number | undefined }> {
    const pages = new KeyPages(this.client, this.clusterId);
    const stop = () => pages.dispose();
    signal.addEventListener('abort', stop);
    try {
      await pages.open(this.#listed);
      await pages.counted;
      const index = anchor && (await pages.#countBefore(anchor, signal));
      const first = index ?? this.#first * PAGE_ROWS;
      pages.show(first, first + rows);
      while (pages.loading && !signal.aborted) await pages.#reading;
      signal.throwIfAborted();
      if (pages.problem !== null) throw pages.problem;
      return { pages, index };
    } finally {
      signal.removeEventListener('abort', stop);
    }
  }

  /** Takes over the rows of a listing that `reread` returned. */
  adopt(other: KeyPages): void {
    this.#abort?.abort();
    this.#abort = other.#abort;
    this.#pages = other.#pages;
    this.#starts = other.#starts;
    this.#stale = new Map();
    this.#wantsNewest = false;
    this.count = other.count;
    this.isCounting = false;
    this.revision = other.revision;
    this.problem = null;
    this.#version++;
  }

  async #countBefore(rangeEnd: Uint8Array, signal: AbortSignal): Promise<number> {
    const { prefix: key, revision } = this;
    const range = { clusterId: this.clusterId, key, rangeEnd, revision };
    return (await this.client.call('keys.count', range, { signal })).count;
  }

  /** Retries after an error, at the same revision if the listing has started. */
  retry(): Promise<void> {
    return this.loaded ? this.#pump() : this.#restart();
  }

  /** Sets the visible rows, and loads their pages and the following page. */
  show(firstIndex: number, lastIndex: number): void {
    this.#first = Math.max(0, Math.floor(firstIndex / PAGE_ROWS));
    this.#last = Math.max(this.#first, Math.floor(lastIndex / PAGE_ROWS));
    if (this.loaded && !this.loading && this.problem === null) void this.#pump();
  }

  dispose(): void {
    this.#prefetched?.abort.abort();
    this.#prefetched = null;
    this.#abort?.abort();
    this.#abort = null;
  }

  #restart(restarts = RESTARTS, prefetched?: Prefetched): Promise<void> {
    this.#abort?.abort();
    this.#abort = prefetched?.abort ?? new AbortController();
    for (const [page, rows] of this.#pages) this.#stale.set(page, rows);
    this.#pages = new Map();
    this.#starts = new Map();
    this.#wantsNewest = true;
    this.loading = false;
    return this.#pump(restarts, prefetched);
  }

  /** Loads missing pages one at a time, choosing each from the current viewport. */
  async #pump(restarts = 0, prefetched?: Prefetched): Promise<void> {
    const abort = this.#abort;
    if (abort === null || this.loading) return;
    this.loading = true;
    try {
      for (let page = this.#missing(); page !== null; page = this.#missing()) {
        const loading = this.isUnlisted
          ? this.#probe(abort.signal)
          : this.#load(page, abort.signal, this.#wantsNewest ? prefetched : undefined);
        this.#reading = loading.catch(() => {});
        await loading;
        if (abort.signal.aborted) return;
        this.problem = null;
        this.#wantsNewest = false;
      }
      if (abort.signal.aborted) return;
      this.#stale = new Map();
    } catch (error) {
      if (abort.signal.aborted) return;
      const isOvertaken =
        this.#wantsNewest && this.pinned === null && asCallError(error).code === 'Compacted';
      if (isOvertaken && restarts > 0) return this.#restart(restarts - 1);
      this.problem = error;
    }
    if (abort.signal.aborted) return;
    this.loading = false;
  }

  /** Returns the first unloaded page in or just after the viewport, or null. */
  #missing(): number | null {
    if (this.#wantsNewest) return 0;
    const end = Math.ceil(this.count / PAGE_ROWS);
    for (let page = this.#first; page <= Math.min(this.#last + 1, end - 1); page++) {
      if (!this.#pages.has(page)) return page;
    }
    return null;
  }

  async #probe(signal: AbortSignal): Promise<void> {
    const { entries, revision } = await this.client.call(
      'keys.level',
      { clusterId: this.clusterId, prefix: this.prefix, separator: typedBytes('/'), limit: 1 },
      { signal },
    );
    if (signal.aborted) return;
    this.count = entries.length;
    this.isCounting = false;
    this.#showFirst([], revision);
  }

  #list(listed: Listed, page: PageRequest, signal: AbortSignal): Promise<KeyPage> {
    const input = { clusterId: this.clusterId, ...listed, ...page };
    return this.client.call('keys.list', input, { signal });
  }

  async #load(page: number, signal: AbortSignal, prefetched?: Prefetched): Promise<void> {
    const start = this.#starts.get(page);
    const isFar = page > 0 && start === undefined;
    const rows: KeyRow[] = [];
    let revision = this.#wantsNewest ? (this.pinned ?? 0) : this.revision;
    let after = start;
    let ended = false;
    const hasFirst = this.loaded || page > 0;
    // A response can be cut short by its size limit, so repeat until the page is full or the listing ends.
    while (!ended && rows.length < PAGE_ROWS) {
      const request = {
        limit: hasFirst || rows.length > 0 ? PAGE_ROWS - rows.length : FIRST_ROWS,
        after,
        skip: isFar && rows.length === 0 ? page * PAGE_ROWS : 0,
        revision,
        mayCountLater: page === 0,
      };
      // A response that has arrived is taken synchronously, so that no empty list is rendered.
      const early = rows.length === 0 ? prefetched : undefined;
      const response: KeyPage =
        early?.response ?? (await (early?.reading ?? this.#list(this.#listed, request, signal)));
      if (signal.aborted) return;
      // Only the first response of a listing contains the total.
      if (page === 0 && rows.length === 0) this.#takeCount(response, signal);
      for (const row of response.rows) rows.push(row);
      revision = response.revision;
      ended = response.next === null || response.rows.length === 0;
      after = response.next ?? undefined;
      if (hasFirst) continue;
      this.#showFirst(rows, revision);
      if (!ended && rows.length <= FIRST_ROWS) await this.whenFirstShown();
      if (signal.aborted) return;
    }
    // At the end of the listing, the rows read override any earlier count.
    if (ended) {
      this.count = page * PAGE_ROWS + rows.length;
      this.isCounting = false;
    }
    if (this.isCounting) this.count = Math.max(this.count, rows.length);
    this.#keep(page, rows);
    this.revision = revision;
    this.loaded = true;
    this.#version++;
  }

  #showFirst(rows: readonly KeyRow[], revision: number): void {
    // The stale rows belong to a different prefix.
    this.#stale = new Map();
    this.#pages.set(0, rows);
    this.revision = revision;
    this.loaded = true;
    this.#version++;
  }

  /**
   * Sets or requests the total. A refresh keeps the old count until the new one arrives, so that the list does not
   * jump.
   */
  #takeCount({ count, rows, revision }: KeyPage, signal: AbortSignal): void {
    this.isCounting = count === null;
    if (count !== null) {
      this.count = count;
      return;
    }
    this.count = Math.max(this.loaded ? this.count : 0, rows.length);
    const { prefix, rangeEnd = prefixRangeEnd(prefix) } = this.#listed;
    const range = { clusterId: this.clusterId, key: prefix, rangeEnd, revision };
    const countRest = () => this.client.call('keys.count', range, { signal });
    // Counting many keys is expensive for the cluster, so load the rows first.
    // A prefetched response gets here before `#reading` is set.
    const rowsRead = Promise.resolve().then(() => this.#reading);
    this.counted = rowsRead.then(countRest).then(
      (counted) => {
        if (signal.aborted) return;
        this.count = counted.count;
        this.isCounting = false;
        void this.#pump();
      },
      (error) => {
        if (signal.aborted) return;
        this.isCounting = false;
        this.problem = error;
      },
    );
  }

  #keep(page: number, rows: readonly KeyRow[]): void {
    this.#pages.set(page, rows);
    const last = rows.at(-1);
    if (last !== undefined && rows.length === PAGE_ROWS) this.#starts.set(page + 1, last.key);
    while (this.#pages.size > MAX_CACHED_PAGES) {
      let farthest = page;
      for (const other of this.#pages.keys()) {
        if (Math.abs(other - page) > Math.abs(farthest - page)) farthest = other;
      }
      this.#pages.delete(farthest);
    }
  }
}
