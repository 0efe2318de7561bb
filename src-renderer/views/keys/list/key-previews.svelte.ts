import { tick, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import { Scheduler } from '#lib/scheduler.ts';

/** Rows that replace others within this time wait for a pause, so that scrolling or typing past them reads none. */
export const DELAY_MS = 100;
/** The number of keys per call. */
export const BATCH_KEYS = 40;
const MAX_CACHED = 2_000;
/** A preview costs a read of the complete value, so large values are read at no more than about 4 MB a second. */
const BYTES_PER_MS = 4_000;

interface Cached {
  modRevision: number | null;
  value: KeyPreview | null;
  isSkipped?: true;
}

interface Read {
  abort: AbortController;
  /** The keys in hex, and the text of the search that listed them. */
  names: ReadonlySet<string>;
  search: string;
}

/** The value previews and sizes of the visible rows. */
export class KeyPreviews extends ClusterModel {
  readonly #cache = new SvelteMap<string, Cached>();
  /** Whether a read may stop after a few large values. */
  #mayStop = true;
  #clears = $state(0);
  /** The rows for the next read, or null if `load` was not called since the last one started. */
  #wanted: readonly KeyRow[] | null = null;
  #revision: number | null = null;
  #search = '';
  /** Whether the wanted rows are consecutive keys of the cluster. */
  #areAdjacent = false;
  readonly #reading = new Scheduler(() => {
    this.#lastRead = this.#read();
  }, DELAY_MS);
  #lastRead: Promise<void> = Promise.resolve();
  #inProgress: Read | undefined;
  #nextAtMs = 0;

  /** Returns the preview that was read last, so that a cell does not flicker when its key changes. */
  of(row: KeyRow): KeyPreview | null {
    return this.#cache.get(row.key.toHex())?.value ?? null;
  }

  /** Returns whether the preview belongs to this version of the key. */
  isCurrent(row: KeyRow): boolean {
    return this.#cache.get(row.key.toHex())?.modRevision === row.modRevision;
  }

  /** Returns whether the value was not read because the values before it were large. */
  isSkipped(row: KeyRow): boolean {
    return this.#cache.get(row.key.toHex())?.isSkipped === true;
  }

  /** Has the skipped values read, and skips no more until `clear`. */
  readSkipped(): void {
    this.#mayStop = false;
    for (const [name, { isSkipped }] of this.#cache) if (isSkipped) this.#cache.delete(name);
    this.#clears++;
  }

  /** Reads what is missing for these rows, instead of the previous ones. An effect that calls it reruns after `clear` and `expire`. */
  load(
    rows: readonly KeyRow[],
    revision: number | null,
    search: string,
    areAdjacent = false,
  ): void {
    void this.#clears;
    if (revision !== this.#revision) {
      this.dispose();
      this.#cache.clear();
    }
    this.#revision = revision;
    this.#search = search;
    this.#wanted = rows;
    this.#areAdjacent = areAdjacent;
    if (this.#isSupersededBy(rows)) this.dispose();
    untrack(() => this.#schedule());
  }

  /**
   * Returns whether the read in progress belongs to an earlier search, and has none of these rows. A cancelled read
   * escapes `BYTES_PER_MS`, so a read of the current search, or one without a size limit, always finishes.
   */
  #isSupersededBy(rows: readonly KeyRow[]): boolean {
    const read = this.#inProgress;
    if (read === undefined || read.search === this.#search || !this.#mayStop) return false;
    return rows.length > 0 && !rows.some(({ key }) => read.names.has(key.toHex()));
  }

  /** Resolves when the values of the rows that are being rendered have arrived, but waits for at most `DELAY_MS`. */
  async whenRead(): Promise<void> {
    await tick();
    await new Promise<void>((resolve) => {
      const giveUp = new Scheduler(resolve, DELAY_MS);
      giveUp.schedule();
      void this.#lastRead.then(resolve).then(() => giveUp.cancel());
    });
  }

  /** Has every preview read again, but keeps showing it until then. */
  expire(): void {
    this.dispose();
    for (const [name, { value }] of this.#cache)
      this.#cache.set(name, { modRevision: null, value });
    this.#clears++;
  }

  clear(): void {
    this.dispose();
    this.#cache.clear();
    this.#mayStop = true;
    this.#clears++;
  }

  dispose(): void {
    this.#reading.cancel();
    this.#inProgress?.abort.abort();
    this.#inProgress = undefined;
  }

  /** A read in progress finishes first. If it were cancelled, keys that keep changing would never get a value. */
  #schedule(minWaitMs = 0): void {
    if (this.#inProgress !== undefined) return;
    if (!this.#wanted?.some((row) => !this.isCurrent(row))) return;
    const waitMs = Math.max(minWaitMs, this.#nextAtMs - performance.now());
    if (waitMs > 0) this.#reading.schedule(Math.max(DELAY_MS, waitMs));
    else this.#reading.runOrDebounce();
  }

  async #read(): Promise<void> {
    const rows = this.#wanted ?? [];
    this.#wanted = null;
    this.#nextAtMs = performance.now();
    if (this.#cache.size > MAX_CACHED) this.#cache.clear();
    const missing = rows.filter((row) => !this.isCurrent(row));
    // A range with gaps would read the values of the other rows again.
    const first = rows.findIndex((row) => !this.isCurrent(row));
    const areAdjacent = this.#areAdjacent && missing.every((row, i) => row === rows[first + i]);
    const abort = new AbortController();
    const { signal } = abort;
    const names = new Set(missing.map(({ key }) => key.toHex()));
    this.#inProgress = { abort, names, search: this.#search };
    while (missing.length > 0) {
      const unread = await this.#readBatch(missing.splice(0, BATCH_KEYS), areAdjacent, signal);
      if (signal.aborted) return;
      if (unread.length === 0) continue;
      if (!this.#mayStop) missing.unshift(...unread);
      else this.#skip([...unread, ...missing.splice(0)]);
    }
    this.#inProgress = undefined;
    // The rows that were wanted meanwhile may only be passing by.
    this.#schedule(DELAY_MS);
  }

  #skip(rows: readonly KeyRow[]): void {
    for (const { key, modRevision } of rows) {
      this.#cache.set(key.toHex(), { modRevision, value: null, isSkipped: true });
    }
  }

  /** Returns the rows before which the read has stopped. */
  async #readBatch(
    rows: readonly KeyRow[],
    areAdjacent: boolean,
    signal: AbortSignal,
  ): Promise<KeyRow[]> {
    const keys = rows.map(({ key }) => key);
    const revision = this.#revision ?? undefined;
    const input = {
      clusterId: this.clusterId,
      keys,
      revision,
      mayStop: this.#mayStop,
      areAdjacent,
    };
    try {
      const { previews } = await this.client.call('keys.previews', input, { signal });
      for (const [i, { key, modRevision }] of rows.slice(0, previews.length).entries()) {
        const value = previews[i] ?? null;
        this.#cache.set(key.toHex(), { modRevision, value });
        this.#nextAtMs += (value?.valueBytes ?? 0) / BYTES_PER_MS;
      }
      return rows.slice(previews.length);
    } catch {
      // The cells are left empty. Scrolling or refreshing retries, and opening a key shows the error.
      for (const key of keys) this.#cache.delete(key.toHex());
      return [];
    }
  }
}
