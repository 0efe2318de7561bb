/** Pages backwards through the history. etcd replays it only forwards, so a page is read in growing windows. */
import type { CallParsed } from '#contract/calls.ts';
import type { HistoryEntry, HistoryPage, KeyChange } from '#contract/history/history.ts';
import type { HistoryBounds } from '#contract/keys/past.ts';
import { summaryOf } from '#contract/values/summary.ts';
import { inParallel } from '../shared/parallel.ts';
import { addChange, emptyEntry, isCompacted, readValues } from './entry.ts';
import { type HistorySource, replayChanges } from './events.ts';

export const PAGE_ENTRIES = 100;
/** The number of revisions in each window. A page ends after the last window, even if it is not full. */
const WINDOWS = [PAGE_ENTRIES, 2_000, 10_000, 40_000];
const CONCURRENT_SUMMARIES = 8;
/** The revision of an empty store, which has no event. */
const EMPTY_REVISION = 1;

export async function readPage(
  source: HistorySource,
  { filter, ...wanted }: CallParsed<'history.page'>,
  bounds: HistoryBounds,
  signal: AbortSignal,
): Promise<HistoryPage> {
  const upTo = Math.min(wanted.upTo ?? bounds.newest, bounds.newest);
  const page: HistoryPage = { ...bounds, after: upTo, upTo, entries: [], isConfirmed: true };
  for (const size of WINDOWS) {
    // The events of the compact revision are left out: their previous values are gone, and so may be its deletions.
    const after = Math.max(page.after - size, wanted.after, page.compactedAt, EMPTY_REVISION);
    if (after >= page.after || page.entries.length === PAGE_ENTRIES) break;
    const newest = new NewestEntries(PAGE_ENTRIES - page.entries.length);
    const end = await replayChanges(source, { filter, after, upTo: page.after }, newest, signal);
    if (end.kind === 'compacted') {
      page.compactedAt = end.revision;
      continue;
    }
    page.entries.push(...newest.entries.reverse());
    page.after = newest.lastDropped ?? after;
    page.isConfirmed &&= end.kind === 'done';
  }
  await inParallel(page.entries, CONCURRENT_SUMMARIES, (entry) =>
    addSummary(source, entry, signal),
  );
  return page;
}

async function addSummary(
  { etcd, values }: HistorySource,
  entry: HistoryEntry,
  signal: AbortSignal,
): Promise<void> {
  const [first] = entry.changes;
  if (first === undefined) return;
  try {
    entry.summary = await summaryOf(values, first.key, await readValues(etcd, first, signal));
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
}

/** Groups changes by revision, and keeps only the newest entries. */
class NewestEntries {
  /** Oldest first. */
  entries: HistoryEntry[] = [];
  /** The revision of the newest entry that did not fit. */
  lastDropped: number | undefined;
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  reset(): void {
    this.entries = [];
    this.lastDropped = undefined;
  }

  add(change: KeyChange): void {
    let entry = this.entries.at(-1);
    if (entry?.revision !== change.revision) {
      entry = emptyEntry();
      this.entries.push(entry);
    }
    addChange(entry, change);
    if (this.entries.length > this.#limit) this.lastDropped = this.entries.shift()?.revision;
  }
}
