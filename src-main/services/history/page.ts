/** Pages backwards through the history. etcd replays it only forwards, so a page is read in growing windows. */
import type { CallParsed } from '#contract/calls.ts';
import type { HistoryPage } from '#contract/history/history.ts';
import { requestBounds } from '../keys/revisions/history-bounds.ts';
import { CHEAP_REVISIONS, QUICK_REVISIONS } from '../keys/revisions/replay-cost.ts';
import {
  estimateReplay,
  isLongReplay,
  refusalOf,
  refusalOfLong,
} from '../keys/revisions/replay-guard.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { EMPTY_REVISION } from './entry.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { type KeyRanges, listedRanges } from './listed-ranges.ts';
import type { RecentGrowth } from './recent-growth.ts';
import { readSummaries } from './summaries.ts';
import { WindowSearch } from './window-search.ts';

export const PAGE_ENTRIES = 100;
/** The number of revisions in each window. A page ends after the last window, even if it is not full. */
const WINDOWS = [PAGE_ENTRIES, 2_000, 10_000, 40_000];
/** With `mayEndEarly`, a page that has entries reads no further window after this time. */
const EARLY_END_MS = 500;
/** A page's values are not limited in size, so only a few are read at a time. */
const CONCURRENT_SUMMARIES = 8;

export interface PageSource extends HistorySource {
  values: ValueDecoder;
  growth: RecentGrowth;
}

export async function readPage(
  source: PageSource,
  input: CallParsed<'history.page'>,
  signal: AbortSignal,
  policy: ReplayPolicy = {},
): Promise<HistoryPage> {
  const ranges = await listedRanges(source, input.filter);
  const bounds = requestBounds(source.etcd, input.compactedAt, { signal }, ranges[0].key);
  // A replay reports a compaction itself, so it does not wait for the compact revision.
  const [read, compactedAt] = await Promise.all([
    bounds.newest.then((newest) =>
      readWindows(source, { ...input, ranges }, newest, signal, policy),
    ),
    bounds.compactedAt,
  ]);
  const page = withoutCompacted(read, compactedAt);
  if (input.omitsSummaries) return page;
  const changes = page.entries.flatMap((entry) => entry.changes.slice(0, 1));
  const summaries = await readSummaries(source, changes, CONCURRENT_SUMMARIES, signal);
  const entries = page.entries.map(({ valueBytes: _, ...entry }, i) => ({
    ...entry,
    summary: summaries[i] ?? null,
  }));
  return { ...page, entries };
}

/** A window that starts exactly at the compact revision is replayed without an error. */
function withoutCompacted(page: HistoryPage, compactedAt: number): HistoryPage {
  if (compactedAt <= page.compactedAt) return page;
  const entries = page.entries.filter(({ revision }) => revision > compactedAt);
  const after = Math.min(page.upTo, Math.max(page.after, compactedAt));
  return { ...page, compactedAt, after, entries };
}

async function readWindows(
  source: PageSource,
  {
    filter,
    ranges,
    search = { words: [] },
    compactedAt,
    mayEndEarly,
    refusesLong,
    ...wanted
  }: CallParsed<'history.page'> & { ranges: KeyRanges },
  newest: number,
  signal: AbortSignal,
  policy: ReplayPolicy,
): Promise<HistoryPage> {
  const { clock } = source.times;
  const endsAtMs = mayEndEarly ? clock.nowMs() + EARLY_END_MS : Number.POSITIVE_INFINITY;
  const upTo = Math.min(wanted.upTo ?? newest, newest);
  const span = { after: upTo, upTo };
  const page: HistoryPage = { compactedAt, newest, ...span, entries: [], isConfirmed: true };
  const [{ key }] = ranges;
  const estimate = (after: number) =>
    estimateReplay(source.etcd, { key, from: after + 1, newest }, { signal });
  const changeFilter = await source.values.createFilter(search);
  let cheapStart: number | undefined;
  const sizes = [...WINDOWS];
  for (let size = sizes[0]; size !== undefined; size = sizes[0]) {
    // The events of the compact revision are left out: their previous values are gone, and so may be its deletions.
    let after = Math.max(page.after - size, wanted.after, page.compactedAt, EMPTY_REVISION);
    if (after >= page.after || page.entries.length === PAGE_ENTRIES) break;
    if (page.entries.length > 0 && clock.nowMs() > endsAtMs) break;
    const wantedAfter = after;
    if (policy.refuses && newest - after > CHEAP_REVISIONS) {
      cheapStart ??= await source.growth.findCheapStart(source.etcd, signal);
      const cost = after < cheapStart ? await estimate(after) : null;
      const isLong = refusesLong && (await isLongReplay(source.etcd, { from: after + 1, newest }));
      const start = Math.max(cost ? cheapStart : after, isLong ? newest - QUICK_REVISIONS : after);
      if (start < page.after) after = start;
      else if (page.after < upTo) return { ...page, isBeforeExpensive: true };
      else {
        // A user who agrees may then read any older page, so the estimate covers all of them.
        const total = (await estimate(wanted.after)) ?? cost;
        throw total === null
          ? refusalOfLong(newest - Math.max(wanted.after, page.compactedAt))
          : refusalOf(total);
      }
    }
    const found = new WindowSearch(changeFilter, PAGE_ENTRIES - page.entries.length);
    const query = {
      filter,
      ranges,
      after,
      upTo: page.after,
      policy,
      accepts: ['quiet', 'compacted'] as const,
    };
    const end = await replayChanges(source, query, found, signal);
    // A window that a compaction has shortened is read again.
    if (end.kind !== 'compacted' || end.revision <= page.compactedAt) sizes.shift();
    if (end.kind === 'compacted') {
      page.compactedAt = end.revision;
      continue;
    }
    const { entries, lastDropped, unsearched } = await found.finish(source, signal);
    page.entries.push(...entries);
    page.after = lastDropped ?? after;
    if (unsearched > 0) page.unsearched = (page.unsearched ?? 0) + unsearched;
    page.isConfirmed &&= end.kind === 'done';
    if (lastDropped !== undefined) break;
    if (after > wantedAfter) return { ...page, isBeforeExpensive: true };
  }
  return page;
}
