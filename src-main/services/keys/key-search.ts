/** Searches keys by text or regular expression. etcd has no search, so the whole range is scanned. */

import { compareBytes, prefixEnd, startsWith } from '../../base/bytes.ts';
import {
  MAX_SEARCH_HITS,
  type SearchHit,
  type SearchProgress,
} from '../../contract/keys/search.ts';
import type { StreamParsed } from '../../contract/streams.ts';
import type { KeyValue } from '../../proto/etcd/kv.ts';
import { responseBytesOf } from '../../remote/range-response.ts';
import { pausable } from '../session/pausable.ts';
import type { StreamSink, StreamSource, Weight } from '../session/stream.ts';
import { readAhead } from '../shared/read-ahead.ts';
import { withLeases } from './key-leases.ts';
import { listedRange } from './key-list.ts';
import { createKeyMatcher, type KeyMatcher } from './key-matcher.ts';
import { isBefore } from './key-seek.ts';
import { toRow } from './keys.ts';
import { PAGE_TIMEOUT_MS, type RangeReader, type ScanPage, scanPages } from './paged-scan.ts';
import { plainFilter } from './plain-filter.ts';

/** Approximate size of a hit, excluding its key. */
const HIT_BYTES = 400;

export type KeySearch = Omit<StreamParsed<'keys.search'>, 'clusterId'>;

/** Throws InvalidArgument for an invalid pattern, and Timeout for a pattern that is too slow. */
export async function* searchKeys(
  etcd: RangeReader,
  search: KeySearch,
  signal: AbortSignal,
): AsyncGenerator<SearchProgress, undefined> {
  const { inValues } = search;
  const matcher = createKeyMatcher(search);
  const mayBeIn = plainFilter(search);
  let looked = 0;
  let found = 0;
  try {
    for await (const page of readAhead(pagesOf(etcd, search, signal))) {
      const encoded = responseBytesOf(page.rows);
      const isNone = mayBeIn !== null && encoded !== undefined && !mayBeIn(encoded);
      const matches = isNone ? [] : await matchRows(matcher, page.rows, inValues);
      const total = looked + page.remaining;
      looked += page.rows.length;
      const reported = matches.slice(0, MAX_SEARCH_HITS - found);
      found += reported.length;
      const isCapped = reported.length < matches.length;
      const hits = await toHits(etcd, reported, page.revision, { inValues, signal });
      const { isMixed, isLast } = page;
      const isDone = isLast || isCapped;
      yield { hits, looked, total, revision: page.revision, isMixed, isCapped, isDone };
      if (isDone) return;
    }
  } finally {
    await matcher.close();
  }
}

/** Yields the keys to search, page by page at one revision. */
async function* pagesOf(
  etcd: RangeReader,
  search: KeySearch,
  signal: AbortSignal,
): AsyncGenerator<ScanPage, undefined> {
  const { revision = 0, inValues } = search;
  const { key, end } = listedRange(search);
  const scan = { keysOnly: !inValues, mayMix: revision === 0 };
  const pieces = search.beginsFirst ? piecesOf(search, key, end) : [];
  if (pieces.length === 0) {
    yield* scanPages(etcd, { ...scan, prefix: key, rangeEnd: end, revision }, signal);
    return;
  }
  const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
  const all = await etcd.range({ key, rangeEnd: end, revision, countOnly: true }, limits);
  let at = revision || (all.header?.revision ?? 0);
  let looked = 0;
  let isMixed = false;
  for (const [i, [prefix, rangeEnd]] of pieces.entries()) {
    for await (const page of scanPages(etcd, { ...scan, prefix, rangeEnd, revision: at }, signal)) {
      at = page.revision;
      isMixed ||= page.isMixed;
      const remaining = Math.max(page.remaining, all.count - looked);
      looked += page.rows.length;
      yield { ...page, remaining, isMixed, isLast: page.isLast && i === pieces.length - 1 };
    }
  }
}

/**
 * Splits the range so that keys starting with the search text come first, then the keys before and after them. Returns
 * no pieces if no key in the range can start with the text.
 */
function piecesOf({ mode, text, rangeEnd, prefix }: KeySearch, key: Buffer, end: Buffer) {
  const named = Buffer.from(text);
  // Inside a folder, the user may type either the full key or the part after the prefix.
  const isWhole = rangeEnd !== undefined || startsWith(named, prefix);
  const from = isWhole ? named : Buffer.concat([prefix, named]);
  const until = prefixEnd(from);
  const isWithin = compareBytes(key, from) <= 0 && isBefore(from, end) && !isBefore(end, until);
  if (mode !== 'contains' || !isWithin) return [];
  return [
    [from, until] as const,
    ...(compareBytes(key, from) < 0 ? [[key, from] as const] : []),
    ...(isBefore(until, end) ? [[until, end] as const] : []),
  ];
}

interface Match extends Omit<SearchHit, 'row'> {
  kv: KeyValue;
}

async function toHits(
  etcd: RangeReader,
  matches: readonly Match[],
  revision: number,
  { inValues, signal }: { inValues: boolean; signal: AbortSignal },
): Promise<SearchHit[]> {
  const found = matches.map(({ kv }) => kv);
  const at = { revision, serializable: true };
  const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
  const kvs = inValues ? found : await withLeases(etcd, found, at, limits);
  return matches.map(({ kv, ...match }, i) => {
    return { row: toRow(kvs[i] ?? kv, inValues ? kv.value.length : null), ...match };
  });
}

async function matchRows(
  matcher: KeyMatcher,
  rows: readonly KeyValue[],
  inValues: boolean,
): Promise<Match[]> {
  if (rows.length === 0) return [];
  const values = inValues ? rows.map((row) => row.value) : [];
  const found = await matcher.matchPage([...rows.map((row) => row.key), ...values]);
  return rows.flatMap((kv, i) => {
    const inKey = found[i] ?? null;
    const inValue = inKey === null ? (found[rows.length + i] ?? null) : null;
    return inKey === null && inValue === null ? [] : [{ kv, inKey, inValue }];
  });
}

/** Streams a search. Scanning pauses while the consumer applies backpressure. */
export function openSearch(
  etcd: RangeReader,
  search: KeySearch,
  sink: StreamSink<SearchProgress>,
): StreamSource {
  return pausable(sink, (signal) => searchKeys(etcd, search, signal));
}

export function weighSearch({ hits }: SearchProgress): Weight {
  const bytes = hits.reduce((sum, hit) => sum + hit.row.key.length + HIT_BYTES, 0);
  return { count: Math.max(1, hits.length), bytes };
}
