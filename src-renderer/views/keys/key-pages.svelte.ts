import type { KeyPage, KeyRow } from '../../../src-main/contract/keys/rows.ts';
import { asCallError, type ContractClient } from '../../api/client.ts';
import { prefixRangeEnd } from '../../lib/bytes.ts';
import { EVERY_KEY, type Listed } from './list/listed.ts';

/** A listing of the present is begun anew so often, if its revision is compacted before the first page is whole. */
const RESTARTS = 2;
/** Rows in one cached page. */
export const PAGE_ROWS = 500;
/** As many as are seen at first: they need not wait for the others of their page. */
export const FIRST_ROWS = 60;
/** Pages kept; those farthest from what is in view go first. */
export const MAX_CACHED_PAGES = 120;

/**
 * The keys under a prefix at one revision, as a list that can be entered anywhere. Where a page
 * starts is remembered once it is known, the rows of most are not; main finds the start of others.
 */
export class KeyPages {
  /** Before the first answer `count` is 0 and `loaded` is false. */
  loaded = $state(false);
  loading = $state(false);
  /** While `isCounting`: those that are known so far. */
  count = $state(0);
  /** The first rows are there, and the cluster still counts the others. */
  isCounting = $state(false);
  /** Revision of the listing; 0 before the first answer. */
  revision = $state(0);
  /** What failed last, until an answer comes; the rows already read stay. */
  problem = $state.raw<unknown>(null);
  /** The first row of a far page that is being looked for; null when what is in view is there. */
  seekingTo = $state<number | null>(null);
  #version = $state(0);

  /** The listing is as of this revision; null: as of the newest one. */
  pinned: number | null = null;

  /** Settled once `count` is of all keys. */
  counted: Promise<void> = Promise.resolve();

  readonly #client: ContractClient;
  readonly #clusterId: string;
  #listed = $state.raw<Listed>(EVERY_KEY);
  #pages = new Map<number, readonly KeyRow[]>();
  /** Rows of the listing before, which are shown until the new ones are there. */
  #stale = new Map<number, readonly KeyRow[]>();
  /** The key after which a page begins, where it is known. */
  #starts = new Map<number, Uint8Array>();
  /** Settled once the page that is being read is there, or failed. */
  #reading: Promise<void> = Promise.resolve();
  #first = 0;
  #last = 0;
  #abort: AbortController | null = null;
  /** The listing begins anew with its first page, at whatever revision is the newest then. */
  #wantsNewest = true;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  get listed(): Listed {
    return this.#listed;
  }

  get prefix(): Uint8Array {
    return this.#listed.prefix;
  }

  /** The row at an index, or undefined while it is not loaded. */
  row(index: number): KeyRow | undefined {
    void this.#version;
    const page = Math.floor(index / PAGE_ROWS);
    const rows = this.#pages.get(page) ?? this.#stale.get(page);
    return rows?.[index - page * PAGE_ROWS];
  }

  /** Where a key stands among the rows at hand, or -1. */
  indexOf(matches: (key: Uint8Array) => boolean): number {
    for (const [page, rows] of this.#pages) {
      const index = rows.findIndex((row) => matches(row.key));
      if (index >= 0) return page * PAGE_ROWS + index;
    }
    return -1;
  }

  /** Lists other keys, from the first row. What was under way is cancelled. */
  open(listed: Listed): Promise<void> {
    this.#listed = listed;
    this.#first = 0;
    this.#last = 0;
    this.problem = null;
    this.loaded = false;
    return this.#restart();
  }

  /** Reads the same keys again, at the newest revision unless it is pinned; the rows stay until then. */
  refresh(): Promise<void> {
    return this.#restart();
  }

  /** Goes on after a failure, at the same revision if the listing had begun. */
  retry(): Promise<void> {
    return this.loaded ? this.#pump() : this.#restart();
  }

  /** Tells which rows are in view; loads them and the page after. */
  show(firstIndex: number, lastIndex: number): void {
    this.#first = Math.max(0, Math.floor(firstIndex / PAGE_ROWS));
    this.#last = Math.max(this.#first, Math.floor(lastIndex / PAGE_ROWS));
    if (this.loaded && !this.loading && this.problem === null) void this.#pump();
  }

  dispose(): void {
    this.#abort?.abort();
    this.#abort = null;
  }

  #restart(restarts = RESTARTS): Promise<void> {
    this.#abort?.abort();
    this.#abort = new AbortController();
    for (const [page, rows] of this.#pages) this.#stale.set(page, rows);
    this.#pages = new Map();
    this.#starts = new Map();
    this.#wantsNewest = true;
    this.loading = false;
    return this.#pump(restarts);
  }

  /**
   * Loads until all that is wanted is there; one request at a time, the newest wish decides which.
   */
  async #pump(restarts = 0): Promise<void> {
    const abort = this.#abort;
    if (abort === null || this.loading) return;
    this.loading = true;
    try {
      for (let page = this.#missing(); page !== null; page = this.#missing()) {
        const loading = this.#load(page, abort.signal);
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
    this.seekingTo = null;
  }

  /** The first page in view (or just after) that is not loaded. */
  #missing(): number | null {
    if (this.#wantsNewest) return 0;
    const end = Math.ceil(this.count / PAGE_ROWS);
    for (let page = this.#first; page <= Math.min(this.#last + 1, end - 1); page++) {
      if (!this.#pages.has(page)) return page;
    }
    return null;
  }

  async #load(page: number, signal: AbortSignal): Promise<void> {
    const start = this.#starts.get(page);
    const isFar = page > 0 && start === undefined;
    if (isFar) this.seekingTo = page * PAGE_ROWS;
    const rows: KeyRow[] = [];
    let revision = this.#wantsNewest ? (this.pinned ?? 0) : this.revision;
    let after = start;
    let ended = false;
    const hasFirst = this.loaded || page > 0;
    // A server may cut a page short (by bytes); a page here is always full, or the last.
    while (!ended && rows.length < PAGE_ROWS) {
      const answer: KeyPage = await this.#client.call(
        'keys.list',
        {
          clusterId: this.#clusterId,
          ...this.#listed,
          limit: hasFirst || rows.length > 0 ? PAGE_ROWS - rows.length : FIRST_ROWS,
          after,
          skip: isFar && rows.length === 0 ? page * PAGE_ROWS : 0,
          revision,
          mayCountLater: page === 0,
        },
        { signal },
      );
      if (signal.aborted) return;
      // Only the first answer of a listing tells how many there are in all.
      if (page === 0 && rows.length === 0) this.#takeCount(answer, signal);
      for (const row of answer.rows) rows.push(row);
      revision = answer.revision;
      ended = answer.next === null || answer.rows.length === 0;
      after = answer.next ?? undefined;
      if (!hasFirst) this.#showFirst(rows, revision);
    }
    // The listing ends here: the count is what was read, whatever was told before.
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
    // They are of other keys.
    this.#stale = new Map();
    this.#pages.set(0, rows);
    this.revision = revision;
    this.loaded = true;
    this.#version++;
  }

  /** A refresh keeps the old count until the new one is there, or the list would jump. */
  #takeCount({ count, rows, revision }: KeyPage, signal: AbortSignal): void {
    this.isCounting = count === null;
    if (count !== null) {
      this.count = count;
      return;
    }
    this.count = Math.max(this.loaded ? this.count : 0, rows.length);
    const { prefix, rangeEnd = prefixRangeEnd(prefix) } = this.#listed;
    const range = { clusterId: this.#clusterId, key: prefix, rangeEnd, revision };
    const countRest = () => this.#client.call('keys.count', range, { signal });
    // To count very many keys keeps a cluster busy: the rows come first.
    this.counted = this.#reading.then(countRest).then(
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
