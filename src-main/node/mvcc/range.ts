import { compareBytes } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  RangeRequest_SortOrder as Order,
  type RangeRequest,
  type RangeResponse,
  RangeRequest_SortTarget as Target,
} from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import {
  CURRENT_BYTES,
  currentCreate,
  currentMod,
  keyNumbersOf,
} from '../storage/schema/current.ts';
import { putValueAt } from '../storage/schema/revisions.ts';
import type { RevisionReader, Row } from '../storage/types.ts';
import { countChange } from './history.ts';
import { isEmptyRange, isOpenEnd, isSingleKey, keyRangeOf, userKeyBounds } from './key-range.ts';
import type { KvState } from './kv-state.ts';
import { NO_END } from './list-cache.ts';
import type { Listed, MvccRange, PairEncoder, PairSink, Walked } from './types.ts';
import { loadVersion, newestKeyValue, peekNewestEvent, versionAt, versionsAt } from './versions.ts';

/**
 * The count at a past revision is always derived from the current count if at most this many changes lie in between.
 */
const CHEAP_CHANGES = 1_000;

/** The parameters of a scan. `limit` counts keys that pass the filter, and may be Infinity. */
interface Scan {
  range: MvccRange;
  limit: number;
  reverse: boolean;
  keysOnly: boolean;
  accepts: ((kv: { createRevision: number; modRevision: number }) => boolean) | undefined;
}

interface Scanned {
  kvs: KeyValue[];
  /** All keys in the range, including filtered ones. */
  count: number;
}

/** Throws FutureRev or Compacted, in etcd's order, unless the revision can be read. */
export function checkReadRevision(kv: KvState, revision: number): void {
  if (revision > kv.head) throw nodeError('FutureRev');
  if (revision > 0 && revision < kv.compactRevision) throw nodeError('Compacted');
}

/**
 * Implements etcd's Range, including its quirks (server/etcdserver/apply.go). The count ignores limit and filters. A
 * sort by anything but the key, without a sort order, sorts only the first `limit` keys, ascending.
 */
export function rangeKeys(kv: KvState, request: RangeRequest): RangeResponse {
  checkReadRevision(kv, request.revision);
  if (kv.past !== undefined && request.revision > 0 && request.revision <= kv.revision) {
    return rangeKeys(kv.past(request.revision), { ...request, revision: 0 });
  }
  kv.operations.range++;
  const revision = request.revision > 0 ? request.revision : kv.head;
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (request.countOnly) {
    return { header: undefined, kvs: [], more: false, count: countAt(kv, range, revision) };
  }
  const byKey = request.sortTarget === Target.KEY;
  const accepts = filterOf(request);
  const sortsAll = !byKey && (request.sortOrder !== Order.NONE || accepts !== undefined);
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const { kvs, count } = scan(kv, revision, {
    range,
    // One extra key shows whether there are more.
    limit: sortsAll ? Number.POSITIVE_INFINITY : limit + 1,
    reverse: byKey && request.sortOrder === Order.DESCEND,
    // A sort by value needs the values.
    keysOnly: request.keysOnly && request.sortTarget !== Target.VALUE,
    accepts,
  });
  if (!byKey) sortBy(kvs, request);
  const more = kvs.length > limit;
  if (more) kvs.length = limit;
  if (request.keysOnly) for (const found of kvs) found.value = NO_VALUE;
  return { header: undefined, kvs, more, count };
}

const NO_VALUE: Buffer = Buffer.alloc(0);

/**
 * Like `rangeKeys`, but streams the keys to `sink`. Returns undefined without reading unless the request lists current
 * keys in key order.
 */
export function walkKeys(kv: KvState, request: RangeRequest, sink: PairSink): Walked | undefined {
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (!isWalkable(kv, request, range)) return undefined;
  kv.operations.range++;
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const wanted = {
    range,
    limit: limit + 1,
    reverse: request.sortOrder === Order.DESCEND,
    accepts: filterOf(request),
  };
  let found = 0;
  const rows = kv.store.lend('current', { ...userKeyBounds(range), reverse: wanted.reverse });
  const count = withRevisions(kv, (revisions) =>
    walkHead(kv, rows, wanted, (key, row) => {
      if (++found > limit) return;
      if (request.keysOnly) sink.add(key, row, NO_VALUE, 0);
      else addPair(revisions, sink, key, row);
    }),
  );
  return { more: found > limit, count };
}

/** Like `walkKeys`, through the list cache. It serves only unfiltered lists of values in ascending order. */
export function listKeys(
  kv: KvState,
  request: RangeRequest,
  encoder: PairEncoder,
): Listed | undefined {
  const range = keyRangeOf(request.key, request.rangeEnd);
  const isPlain = !request.keysOnly && request.sortOrder !== Order.DESCEND;
  if (!isPlain || filterOf(request) !== undefined || !isWalkable(kv, request, range))
    return undefined;
  kv.operations.range++;
  const { parts, pairs, isComplete } = kv.lists.list(
    request.key.toString('latin1'),
    isOpenEnd(range.end) ? NO_END : request.rangeEnd.toString('latin1'),
    request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY,
    encoder,
    (start, end, next) => {
      const gte = Buffer.from(start, 'latin1');
      const bounds = end === NO_END ? { gte } : { gte, lt: Buffer.from(end, 'latin1') };
      withRevisions(kv, (revisions) => {
        for (const { key, value } of kv.store.lend('current', bounds)) {
          if (!next(key)) break;
          addPair(revisions, encoder, key, value);
        }
      });
    },
  );
  const count = isComplete ? pairs : countAt(kv, range, kv.head);
  return { parts, pairs, count, more: count > pairs };
}

function isWalkable(kv: KvState, request: RangeRequest, range: MvccRange): boolean {
  const isAtHead = request.revision <= 0 || request.revision === kv.head;
  if (!isAtHead || request.countOnly || request.sortTarget !== Target.KEY) return false;
  return !isSingleKey(range) && !isEmptyRange(range);
}

function withRevisions<T>({ store }: KvState, read: (revisions: RevisionReader) => T): T {
  const revisions: RevisionReader = store.revisionReader?.() ?? {
    peek: (key) => store.peek('revisions', key),
    close() {},
  };
  try {
    return read(revisions);
  } finally {
    revisions.close();
  }
}

function addPair(revisions: RevisionReader, sink: PairSink, key: Buffer, row: Buffer): void {
  // Format 1 also stored the value in this row.
  if (row.length > CURRENT_BYTES) {
    sink.add(key, row, row, CURRENT_BYTES);
    return;
  }
  const event = peekNewestEvent(revisions, row);
  sink.add(key, row, event, putValueAt(event));
}

export function filterOf(request: RangeRequest): Scan['accepts'] {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  if ((minModRevision || maxModRevision || minCreateRevision || maxCreateRevision) === 0) {
    return undefined;
  }
  return ({ createRevision, modRevision }) =>
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision);
}

/** Ties stay in key order. etcd leaves their order unspecified. */
function sortBy(kvs: KeyValue[], { sortTarget, sortOrder }: RangeRequest): void {
  const sign = sortOrder === Order.DESCEND ? -1 : 1;
  const compare = comparison(sortTarget);
  if (compare !== undefined) kvs.sort((a, b) => sign * compare(a, b));
}

function comparison(target: number): ((a: KeyValue, b: KeyValue) => number) | undefined {
  switch (target) {
    case Target.VERSION:
      return (a, b) => a.version - b.version;
    case Target.CREATE:
      return (a, b) => a.createRevision - b.createRevision;
    case Target.MOD:
      return (a, b) => a.modRevision - b.modRevision;
    case Target.VALUE:
      return (a, b) => compareBytes(a.value, b.value);
    default:
      return undefined;
  }
}

function scan(kv: KvState, revision: number, wanted: Scan): Scanned {
  if (isEmptyRange(wanted.range)) return { kvs: [], count: 0 };
  if (isSingleKey(wanted.range)) return scanOne(kv, revision, wanted);
  return revision === kv.head ? scanHead(kv, wanted) : scanHistory(kv, revision, wanted);
}

function scanOne(kv: KvState, revision: number, { range, keysOnly, accepts }: Scan): Scanned {
  const found = getAt(kv, Buffer.from(range.key), revision, keysOnly);
  if (found === undefined) return { kvs: [], count: 0 };
  return { kvs: accepts === undefined || accepts(found) ? [found] : [], count: 1 };
}

/** Returns a key at a revision, which must be neither compacted nor in the future. */
export function getAt(
  kv: KvState,
  key: Buffer,
  revision: number,
  keysOnly = false,
): KeyValue | undefined {
  if (revision === kv.head) {
    const row = kv.currentRow(key);
    return row && currentKeyValue(kv, key, row, keysOnly);
  }
  const version = versionAt(kv.store, key, revision);
  return version && loadVersion(kv.store, version);
}

function currentKeyValue(kv: KvState, key: Buffer, row: Buffer, keysOnly: boolean): KeyValue {
  return keysOnly ? keyNumbersOf(key, row) : newestKeyValue(kv.store, key, row);
}

function scanHead(kv: KvState, wanted: Scan): Scanned {
  const kvs: KeyValue[] = [];
  const { range, reverse } = wanted;
  const rows = kv.store.range('current', { ...userKeyBounds(range), reverse });
  const count = walkHead(kv, rows, wanted, (key, row) => {
    kvs.push(currentKeyValue(kv, key, row, wanted.keysOnly));
  });
  return { kvs, count };
}

/** Passes the keys that match the filter to `take`. Returns the number of keys in the range. */
function walkHead(
  kv: KvState,
  rows: Iterable<Row>,
  { range, limit, accepts }: Pick<Scan, 'range' | 'limit' | 'accepts'>,
  take: (key: Buffer, row: Buffer) => void,
): number {
  let taken = 0;
  let seen = 0;
  for (const { key, value } of rows) {
    if (taken >= limit) return countAt(kv, range, kv.head);
    seen++;
    if (accepts !== undefined) {
      const numbers = { createRevision: currentCreate(value), modRevision: currentMod(value) };
      if (!accepts(numbers)) continue;
    }
    taken++;
    take(key, value);
  }
  return seen;
}

function scanHistory(kv: KvState, revision: number, wanted: Scan): Scanned {
  const { range, limit, accepts } = wanted;
  let count =
    wanted.reverse || limit === Number.POSITIVE_INFINITY
      ? undefined
      : derivedCount(kv, range, revision);
  const stopEarly = count !== undefined;
  const versions = versionsAt(kv.store, range, revision);
  // The generator holds a cursor on the store. Reads are allowed meanwhile, but writes are not.
  const kvs: KeyValue[] = [];
  let seen = 0;
  const ordered = wanted.reverse ? [...versions].reverse() : versions;
  for (const version of ordered) {
    if (stopEarly && kvs.length >= limit) break;
    seen++;
    if (kvs.length >= limit) continue;
    const found = loadVersion(kv.store, version);
    if (accepts === undefined || accepts(found)) kvs.push(found);
  }
  count ??= seen;
  return { kvs, count };
}

/** Counts the keys in a range at a revision, which must be neither compacted nor in the future. */
export function countAt(kv: KvState, range: MvccRange, revision: number): number {
  if (isEmptyRange(range)) return 0;
  if (isSingleKey(range)) {
    return getAt(kv, Buffer.from(range.key), revision, true) === undefined ? 0 : 1;
  }
  if (revision === kv.head) return kv.counts.count(range);
  const derived = derivedCount(kv, range, revision);
  if (derived !== undefined) return derived;
  let count = 0;
  for (const _ of versionsAt(kv.store, range, revision)) count++;
  return count;
}

/** Returns true for a count at a past revision with too many later changes to derive it. Throws Compacted. */
export function countsFromHistory(kv: KvState, request: RangeRequest): boolean {
  const { revision, countOnly } = request;
  if (!countOnly || revision <= 0 || revision >= kv.head) return false;
  checkReadRevision(kv, revision);
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (isEmptyRange(range) || isSingleKey(range)) return false;
  return countChange(kv.store, range, revision, CHEAP_CHANGES) === undefined;
}

/**
 * Derives a past count from the current one and the changes since. Returns undefined if scanning the keys is cheaper.
 */
function derivedCount(kv: KvState, range: MvccRange, revision: number): number | undefined {
  const atHead = kv.counts.count(range);
  const limit = Math.max(CHEAP_CHANGES, atHead);
  // Each revision has at least one change.
  if (kv.head - revision > limit) return undefined;
  const change = countChange(kv.store, range, revision, limit);
  return change === undefined ? undefined : atHead - change;
}
