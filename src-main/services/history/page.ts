/** Pages backwards through the history. */
import type { HistoryPage } from '#contract/history/history.ts';
import { requestBounds } from '../keys/revisions/history-bounds.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { AllChanges } from './all-changes.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { listedRanges } from './listed-ranges.ts';
import { nextWindow, type PageInput, type PageQuery, refusePage } from './page-windows.ts';
import { WindowSearch } from './window-search.ts';

/** With `mayEndEarly`, a page that has entries reads no further window after this time. */
const EARLY_END_MS = 500;

export interface PageSource extends HistorySource {
  values: ValueDecoder;
}

export async function readPage(
  source: PageSource,
  input: PageInput,
  signal: AbortSignal,
  policy: ReplayPolicy = {},
): Promise<HistoryPage> {
  const ranges = await listedRanges(source, input.filter);
  const bounds = requestBounds(source.etcd, input.compactedAt, { signal }, ranges[0].key);
  // A replay reports a compaction itself, so it does not wait for the compact revision.
  const [read, compactedAt] = await Promise.all([
    bounds.newest.then((newest) =>
      readWindows(source, { ...input, ranges, policy }, newest, signal),
    ),
    bounds.compactedAt,
  ]);
  return withoutCompacted(read, compactedAt);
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
  query: PageQuery,
  newest: number,
  signal: AbortSignal,
): Promise<HistoryPage> {
  const { filter, ranges, policy, search = { words: [] }, compactedAt, mayEndEarly } = query;
  const { clock } = source.times;
  const endsAtMs = mayEndEarly ? clock.nowMs() + EARLY_END_MS : Number.POSITIVE_INFINITY;
  const upTo = Math.min(query.upTo ?? newest, newest);
  const page: HistoryPage = {
    compactedAt,
    newest,
    after: upTo,
    upTo,
    entries: [],
    isConfirmed: true,
  };
  const changeFilter = await source.values.createFilter(search);
  for (let index = 0; ;) {
    if (page.entries.length > 0 && clock.nowMs() > endsAtMs) return page;
    const window = await nextWindow(source, query, page, index, signal);
    if (window === null) return page;
    const { after, meter, limit, isCut, receivesPuts } = window;
    if (after === page.after) break;
    const found = new WindowSearch(changeFilter, limit - page.entries.length);
    const accepts = ['quiet', 'compacted', ...(meter ? (['late'] as const) : [])] as const;
    const replayed = {
      filter,
      ranges,
      after,
      upTo: page.after,
      policy,
      meter,
      accepts,
      receivesPuts,
    };
    const all = query.namesAll ? new AllChanges() : null;
    const add: WindowSearch['add'] = (change, written) => {
      found.add(change, written);
      all?.add(change);
    };
    const end = await replayChanges(source, replayed, { add }, signal);
    if (end.kind === 'late') break;
    // A window that a compaction has shortened is read again.
    if (end.kind !== 'compacted' || end.revision <= page.compactedAt) index += 1;
    if (end.kind === 'compacted') {
      page.compactedAt = end.revision;
      continue;
    }
    const { entries, unsearched, ...searched } = await found.finish(source, signal);
    const lastDropped = all?.complete(entries) ?? searched.lastDropped;
    page.entries.push(...entries.filter(({ revision }) => revision > (lastDropped ?? 0)));
    page.after = lastDropped ?? after;
    if (unsearched > 0) page.unsearched = (page.unsearched ?? 0) + unsearched;
    page.isConfirmed &&= end.kind === 'done';
    if (lastDropped !== undefined) return page;
    if (isCut) break;
  }
  if (page.after === upTo) throw await refusePage(source, query, page, signal);
  return { ...page, isBeforeExpensive: true };
}
