/** Searches and sorts keys. etcd has no search, so the whole range is scanned. */

import { MAX_SEARCH_HITS, type SearchHit, type SearchProgress } from '#contract/keys/search.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { pausable } from '../../session/pausable.ts';
import type { ItemSize, StreamSink, StreamSource } from '../../session/stream.ts';
import { mapAhead, readAhead } from '../../shared/read-ahead.ts';
import { withLeases } from '../key-leases.ts';
import { listedRange } from '../key-list.ts';
import { toRow } from '../keys.ts';
import {
  leasePagesAhead,
  PAGE_TIMEOUT_MS,
  type RangeReader,
  type ScanPage,
  scanPages,
} from '../paged-scan.ts';
import type { KeySource } from '../stale-reads.ts';
import { markPartial } from '../unreadable-keys.ts';
import { KeyRanking } from './key-ranking.ts';
import { type Match, RowMatcher, type SearchableValues } from './row-matcher.ts';

/** Approximate size of a hit, excluding its key. */
const HIT_BYTES = 400;
/** The number of sorted results per stream item, so that no message blocks the renderer. */
const SORTED_CHUNK_HITS = 500;

export type KeySearch = Omit<StreamParsed<'keys.search'>, 'clusterId'>;
export type KeySort = Omit<StreamParsed<'keys.sort'>, 'clusterId'>;
type Scan = Omit<KeySort, 'order'> & Partial<Pick<KeySearch, 'exceptPrefix'>>;

/** A page of a scan with its matches. */
interface MatchedPage extends Omit<SearchProgress, 'hits' | 'isCapped' | 'isDone'> {
  matches: Match[];
  isLast: boolean;
}

/**
 * Throws InvalidArgument for an invalid pattern, and Timeout for a pattern that is too slow. Without `values`, the
 * stored bytes are searched.
 */
export async function* searchKeys(
  etcd: RangeReader,
  search: KeySearch,
  signal: AbortSignal,
  values?: SearchableValues,
): AsyncGenerator<SearchProgress, undefined> {
  const hasValues = search.inValues;
  const reading = { hasValues, needsLeases: !hasValues && !search.mayOmitLeases, signal, values };
  let found = 0;
  const pages = matchedPages(etcd, search, reading);
  const reports = mapAhead(pages, pagesAhead(etcd, reading), async (page) => {
    const { matches, isLast, ...progress } = page;
    const reported = matches.slice(0, MAX_SEARCH_HITS - found);
    found += reported.length;
    const isCapped = reported.length < matches.length;
    const hits = await toHits(etcd, reported, page.revision, reading);
    return { ...progress, hits, isCapped, isDone: isLast || isCapped };
  });
  for await (const report of reports) {
    yield report;
    if (report.isCapped) return;
  }
}

/** Sorts here, because etcd loads the entire range into memory to sort it, and cannot sort by size. */
export async function* sortKeys(
  etcd: RangeReader,
  sort: KeySort,
  signal: AbortSignal,
  values?: SearchableValues,
): AsyncGenerator<SearchProgress, undefined> {
  const hasValues = sort.inValues || sort.order.by === 'size';
  const ranking = new KeyRanking(sort.order, MAX_SEARCH_HITS);
  const reading = { hasValues, needsLeases: !hasValues, signal, values };
  let found = 0;
  const pages = matchedPages(etcd, sort, reading);
  const ranked = mapAhead(pages, pagesAhead(etcd, reading), async ({ matches, ...page }) => {
    const admitted = matches.filter(({ kv }) => ranking.admits(kv.modRevision, kv.value.length));
    const contenders = await toHits(etcd, admitted, page.revision, reading);
    return { ...page, contenders, matched: matches.length };
  });
  for await (const { contenders, matched, isLast, ...progress } of ranked) {
    found += matched;
    ranking.add(contenders);
    const isCapped = found > MAX_SEARCH_HITS;
    const sorted = isLast ? ranking.sorted() : [];
    do {
      const hits = sorted.splice(0, SORTED_CHUNK_HITS);
      yield { ...progress, hits, isCapped, isDone: isLast && sorted.length === 0 };
    } while (sorted.length > 0);
  }
}

interface Reading {
  hasValues: boolean;
  /** The leases of the matches take another request per page. */
  needsLeases: boolean;
  signal: AbortSignal;
  values?: SearchableValues | undefined;
}

function pagesAhead(etcd: RangeReader, { needsLeases }: Reading): () => number {
  return needsLeases ? leasePagesAhead(etcd) : () => 0;
}

async function* matchedPages(
  etcd: RangeReader,
  scan: Scan,
  reading: Reading,
): AsyncGenerator<MatchedPage, undefined> {
  const matcher = new RowMatcher(scan, reading.values);
  let scanned = 0;
  // The server's version is requested together with the first page.
  if (reading.needsLeases) etcd.mayBe?.('keysOnlyWithoutLease').catch(() => {});
  try {
    for await (const page of readAhead(pagesOf(etcd, scan, reading))) {
      const { rows, revision, isMixed, isLast } = page;
      const total = scanned + page.remaining;
      scanned += rows.length;
      const matches = await matcher.match(rows);
      const matched: MatchedPage = { matches, scanned, total, revision, isMixed, isLast };
      if (matcher.unsearched !== null) matched.unsearched = { ...matcher.unsearched };
      yield matched;
    }
  } finally {
    await matcher.close();
  }
}

/** Yields the keys to search, page by page at one revision. */
async function* pagesOf(
  etcd: RangeReader,
  search: Scan,
  { hasValues, signal }: Reading,
): AsyncGenerator<ScanPage, undefined> {
  const { revision = 0, moreRanges = [] } = search;
  const scan = { keysOnly: !hasValues, mayMix: revision === 0 };
  const ranges = [search, ...moreRanges].map(listedRange);
  const scanRange = ({ key, end }: (typeof ranges)[number], at: number) =>
    scanPages(etcd, { ...scan, prefix: key, rangeEnd: end, revision: at }, signal);
  if (moreRanges.length === 0) {
    yield* scanRange(listedRange(search), revision);
    return;
  }
  const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
  let at = revision;
  let total = 0;
  for (const { key, end } of ranges) {
    const all = await etcd.range({ key, rangeEnd: end, revision: at, countOnly: true }, limits);
    at ||= all.header?.revision ?? 0;
    total += all.count;
  }
  let scanned = 0;
  let isMixed = false;
  for (const [i, range] of ranges.entries()) {
    for await (const page of scanRange(range, at)) {
      at = page.revision;
      isMixed ||= page.isMixed;
      const remaining = Math.max(page.remaining, total - scanned);
      scanned += page.rows.length;
      yield { ...page, remaining, isMixed, isLast: page.isLast && i === ranges.length - 1 };
    }
  }
}

async function toHits(
  etcd: RangeReader,
  matches: readonly Match[],
  revision: number,
  { hasValues, needsLeases, signal }: Reading,
): Promise<SearchHit[]> {
  const found = matches.map(({ kv }) => kv);
  const at = { revision, serializable: true };
  const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
  const kvs = needsLeases ? await withLeases(etcd, found, at, limits) : found;
  return matches.map(({ kv, ...match }, i) => {
    return { row: toRow(kvs[i] ?? kv, hasValues ? kv.value.length : null), ...match };
  });
}

/** Streams a search. Scanning pauses while the consumer applies backpressure. */
export function openSearch(
  etcd: RangeReader,
  search: KeySearch | KeySort,
  sink: StreamSink<SearchProgress>,
  source?: KeySource & { values: SearchableValues },
): StreamSource {
  const ranges = [search, ...(search.moreRanges ?? [])];
  return pausable(sink, async function* (signal): AsyncGenerator<SearchProgress, undefined> {
    const items =
      'order' in search
        ? sortKeys(etcd, search, signal, source?.values)
        : searchKeys(etcd, search, signal, source?.values);
    for await (const item of items) {
      yield source && item.isDone ? markPartial(item, source, ranges) : item;
    }
  });
}

export function sizeOfSearch({ hits }: SearchProgress): ItemSize {
  const bytes = hits.reduce((sum, hit) => sum + hit.row.key.length + HIT_BYTES, 0);
  return { count: Math.max(1, hits.length), bytes };
}
