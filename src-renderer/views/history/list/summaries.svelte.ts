import { SvelteMap } from 'svelte/reactivity';
import type { HistoryEntry, KeyChange, ValueSummary } from '#contract/history/history.ts';
import { equalBytes } from '#lib/bytes.ts';
import { MAX_SUMMARIES } from '#lib/limits.ts';
import { MAX_ENTRIES } from './event-log.svelte.ts';

/** A summary costs a read of two values, so a call covers only a few large ones. */
export const MAX_BATCH_BYTES = 1024 * 1024;
const MAX_CACHED = 2 * MAX_ENTRIES;

type Change = Pick<KeyChange, 'key' | 'revision'>;
type ReadSummaries = (changes: Change[]) => Promise<(ValueSummary | null)[]>;

/** The summaries of the listed entries, which are read after the rows are shown. */
export class Summaries {
  /** Why the last read failed. The next `load` tries again. */
  error = $state.raw<unknown>(null);
  isReading = $state(false);
  readonly #read: ReadSummaries;
  readonly #byRevision = new SvelteMap<number, ValueSummary | null>();
  readonly #earlier: ReadonlyMap<number, HistoryEntry>;
  #wanted: readonly HistoryEntry[] = [];

  /** The summaries of `earlier` entries are shown until they have been read again. */
  constructor(read: ReadSummaries, earlier: readonly HistoryEntry[] = []) {
    this.#read = read;
    this.#earlier = new Map(earlier.map((entry) => [entry.revision, entry]));
  }

  /** Returns the entry with its summary, if that is known. */
  addTo(entry: HistoryEntry): HistoryEntry {
    const read = this.#byRevision.get(entry.revision);
    const summary = read === undefined ? this.#earlierOf(entry) : read;
    return summary === null ? entry : { ...entry, summary };
  }

  /** Reads what is missing for these entries, instead of the previous ones. A call in progress finishes first. */
  async load(entries: readonly HistoryEntry[]): Promise<void> {
    this.#wanted = entries;
    if (this.isReading) return;
    try {
      for (let batch = this.#nextBatch(); batch.length > 0; batch = this.#nextBatch()) {
        this.isReading = true;
        const summaries = await this.#read(batch);
        for (const [i, { revision }] of batch.entries()) {
          this.#byRevision.set(revision, summaries[i] ?? null);
        }
        this.#evict();
      }
      this.error = null;
    } catch (error) {
      this.error = error;
    }
    this.isReading = false;
  }

  #earlierOf({ revision, changes }: HistoryEntry): ValueSummary | null {
    const earlier = this.#earlier.get(revision);
    if (earlier === undefined) return null;
    const [before, now] = [earlier.changes[0]?.key, changes[0]?.key];
    return before && now && equalBytes(before, now) ? earlier.summary : null;
  }

  #nextBatch(): Change[] {
    const batch: Change[] = [];
    let bytes = 0;
    for (const { changes, revision, valueBytes = 0 } of this.#wanted) {
      const key = changes[0]?.key;
      if (key === undefined || this.#byRevision.has(revision)) continue;
      bytes += valueBytes;
      if (batch.length === MAX_SUMMARIES || (batch.length > 0 && bytes > MAX_BATCH_BYTES)) break;
      batch.push({ key, revision });
    }
    return batch;
  }

  /** Drops the summaries that were read first, except those that are still wanted. */
  #evict(): void {
    const wanted = new Set(this.#wanted.map(({ revision }) => revision));
    for (const revision of this.#byRevision.keys()) {
      if (this.#byRevision.size <= MAX_CACHED) return;
      if (!wanted.has(revision)) this.#byRevision.delete(revision);
    }
  }
}
