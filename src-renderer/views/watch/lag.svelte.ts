/** An event that arrives longer than this after its write is late. */
const LATE_MS = 2_000;
/** A shorter run of late events is not reported. */
const HICCUP_MS = 500;
/** A watch has caught up after this long without events. A busy renderer can take over a second per batch. */
const QUIET_MS = 3_000;

/** The recent revisions of the store and the times at which they were observed. */
export class ObservedRevisions {
  /** The first entry is the latest one older than `LATE_MS`. All others are newer. */
  #seen: { atMs: number; revision: number }[] = [];

  get newest(): number {
    return this.#seen.at(-1)?.revision ?? 0;
  }

  observe(nowMs: number, revision: number): void {
    // The store was restored to an earlier state.
    if (revision < this.newest) this.#seen = [];
    if (revision !== this.newest) this.#seen.push({ atMs: nowMs, revision });
  }

  /** Returns the revision that a watch must have reached by now to count as live. */
  due(nowMs: number): number {
    while ((this.#seen[1]?.atMs ?? nowMs) <= nowMs - LATE_MS) this.#seen.shift();
    const [oldest] = this.#seen;
    return oldest !== undefined && oldest.atMs <= nowMs - LATE_MS ? oldest.revision : 0;
  }
}

/**
 * Detects a lagging watch from the revisions of its events. Silence proves nothing, because a watch without events may
 * be lagging or may simply have no matching writes.
 */
export class Lag {
  /** The revisions of the watch and of the store, or null if the watch is live. */
  behind = $state.raw<{ at: number; of: number } | null>(null);
  readonly #store: ObservedRevisions;
  /** The store's revision when the stream opened. */
  #opened = 0;
  #at = 0;
  #sinceMs: number | null = null;
  #lastMs = 0;

  constructor(store: ObservedRevisions) {
    this.#store = store;
  }

  /** Whether the last events were late, so that more may follow. */
  get isLate(): boolean {
    return this.#sinceMs !== null;
  }

  opened(revision: number): void {
    this.#opened = revision;
  }

  /** Records that events up to this revision arrived. Returns whether they are late. */
  arrived(nowMs: number, revision: number): boolean {
    this.#at = revision;
    if (revision >= Math.max(this.#opened, this.#store.due(nowMs))) {
      this.#sinceMs = null;
      return false;
    }
    this.#sinceMs ??= nowMs;
    this.#lastMs = nowMs;
    return true;
  }

  tick(nowMs: number): void {
    if (nowMs - this.#lastMs > QUIET_MS) this.#sinceMs = null;
    const isLong = this.#sinceMs !== null && this.#lastMs - this.#sinceMs >= HICCUP_MS;
    const of = Math.max(this.#opened, this.#store.newest);
    this.behind = isLong ? { at: this.#at, of } : null;
  }
}
