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
  withoutLease,
} from '../storage/schema/current.ts';
import { putValueAt } from '../storage/schema/revisions.ts';
import type { RangeBounds, RevisionReader } from '../storage/types.ts';
import { countChange } from './history.ts';
import {
  isEmptyRange,
  isOpenEnd,
  isSingleKey,
  keyRangeOf,
  rangeContains,
  userKeyBounds,
} from './key-range.ts';
import type { KeySource } from './key-source.ts';
import type { KvState } from './kv-state.ts';
import { NO_END } from './list-cache.ts';
import type { Steps } from './pacer.ts';
import { type PausedRead, startRead } from './paused-read.ts';
import { sortSteps } from './sort-steps.ts';
import type { Listed, ListStart, MvccRange, PairEncoder, PairSink, Walked } from './types.ts';
import {
  loadVersion,
  newestKeyValue,
  peekNewestEvent,
  searchVersions,
  type VersionPointer,
  versionAt,
} from './versions.ts';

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
export function checkReadRevision(kv: KeySource, revision: number): void {
  if (revision > kv.head) throw nodeError('FutureRev');
  if (revision > 0 && revision < kv.compactRevision) throw nodeError('Compacted');
}

/** Reads a range within this event-loop tick. */
export function rangeKeys(kv: KvState, request: RangeRequest): RangeResponse {
  checkReadRevision(kv, request.revision);
  if (kv.past !== undefined && request.revision > 0 && request.revision <= kv.revision) {
    return rangeKeys(kv.past(request.revision), { ...request, revision: 0 });
  }
  kv.operations.range++;
  if (request.rangeEnd.length > 0) return kv.meter.run(rangeSteps(kv, request));
  const response = readOne(kv, request);
  kv.meter.spend(response.kvs[0]?.value.length ?? 0);
  return response;
}

/** Like `rangeKeys`, but pauses if the meter is spent. */
export function startRange(
  kv: KvState,
  request: RangeRequest,
): RangeResponse | PausedRead<RangeResponse> {
  if (request.rangeEnd.length === 0) return rangeKeys(kv, request);
  checkReadRevision(kv, request.revision);
  kv.operations.range++;
  return startRead(kv, (keys) => rangeSteps(keys, request));
}

/**
 * Implements etcd's Range, including its quirks (server/etcdserver/apply.go). The count ignores limit and filters. A
 * sort by anything but the key, without a sort order, sorts only the first `limit` keys, ascending.
 */
export function* rangeSteps(kv: KeySource, request: RangeRequest): Steps<RangeResponse> {
  checkReadRevision(kv, request.revision);
  const revision = request.revision > 0 ? request.revision : kv.head;
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (isSingleKey(range)) {
    const response = readOne(kv, request);
    yield response.kvs[0]?.value.length ?? 0;
    return response;
  }
  if (isEmptyRange(range)) return { header: undefined, kvs: [], more: false, count: 0 };
  if (request.countOnly) {
    return { header: undefined, kvs: [], more: false, count: yield* countAt(kv, range, revision) };
  }
  const byKey = request.sortTarget === Target.KEY;
  const accepts = filterOf(request);
  const sortsAll = !byKey && (request.sortOrder !== Order.NONE || accepts !== undefined);
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const wanted: Scan = {
    range,
    // One extra key shows whether there are more.
    limit: sortsAll ? Number.POSITIVE_INFINITY : limit + 1,
    reverse: byKey && request.sortOrder === Order.DESCEND,
    // A sort by value needs the values.
    keysOnly: request.keysOnly && request.sortTarget !== Target.VALUE,
    accepts,
  };
  const { kvs, count } = yield* revision === kv.head
    ? scanHead(kv, wanted)
    : scanHistory(kv, revision, wanted);
  if (!byKey) yield* sortBy(kvs, request);
  const more = kvs.length > limit;
  if (more) kvs.length = limit;
  if (request.keysOnly) for (const found of kvs) keepKeyOnly(found, request);
  return { header: undefined, kvs, more, count };
}

const NO_VALUE: Buffer = Buffer.alloc(0);

/** etcd serves `keys_only` from an index without leases, unless it has to load the values to sort by them. */
function keepKeyOnly(found: KeyValue, { sortTarget }: RangeRequest): void {
  found.value = NO_VALUE;
  if (sortTarget !== Target.VALUE) found.lease = 0n;
}

/**
 * Like `rangeKeys`, but streams the keys to `sink`. Returns undefined without reading unless the request lists current
 * keys in key order.
 */
export function walkKeys(kv: KvState, request: RangeRequest, sink: PairSink): Walked | undefined {
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (!isWalkable(kv, request, range)) return undefined;
  kv.operations.range++;
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const accepts = filterOf(request);
  const bounds = walkBounds(request, range);
  return withRevisions(kv, (revisions) => {
    let found = 0;
    let count = 0;
    for (const { key, value: row } of kv.store.lend('current', bounds)) {
      if (kv.meter.isSpent) return { more: true, count, nextKey: Buffer.from(key) };
      count++;
      kv.meter.spend(key.length);
      if (!passes(row, accepts)) continue;
      if (++found > limit) return { more: true, count: kv.counts.count(range) };
      if (request.keysOnly) sink.add(key, withoutLease(row), NO_VALUE, 0);
      else kv.meter.spend(addPair(revisions, sink, key, row), 0);
    }
    return { more: false, count };
  });
}

/** Like `walkKeys`, through the list cache. It serves only unfiltered lists of values in ascending order. */
export function listKeys(
  kv: KvState,
  request: RangeRequest,
  encoder: PairEncoder,
): Listed | undefined {
  const range = keyRangeOf(request.key, request.rangeEnd);
  const isPlain = !request.keysOnly && request.sortOrder !== Order.DESCEND;
  if (!isPlain || hasRevisionFilter(request) || !isWalkable(kv, request, range)) return undefined;
  kv.operations.range++;
  const { parts, pairs, isComplete, pausedAt } = kv.lists.list(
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
          kv.meter.spend(addPair(revisions, encoder, key, value));
        }
      });
    },
    () => kv.meter.isSpent,
  );
  if (pausedAt !== undefined) {
    return { parts, pairs, count: pairs, more: true, nextKey: Buffer.from(pausedAt, 'latin1') };
  }
  const count = isComplete ? pairs : kv.counts.count(range);
  return { parts, pairs, count, more: count > pairs };
}

/** Returns the part of an unlimited list that the cache has, which includes what an abandoned `listKeys` has read. */
export function cachedStart(
  kv: KvState,
  request: RangeRequest,
  encoder: PairEncoder,
): ListStart | undefined {
  const gap = kv.lists.cachedUpTo(request.key.toString('latin1'));
  const nextKey = Buffer.from(gap, 'latin1');
  if (request.limit > 0 || gap === NO_END || nextKey.equals(request.key)) return undefined;
  if (!rangeContains(keyRangeOf(request.key, request.rangeEnd), nextKey)) return undefined;
  const listed = listKeys(kv, { ...request, rangeEnd: nextKey }, encoder);
  if (listed === undefined) return undefined;
  // The abandoned attempt has already counted this request.
  kv.operations.range--;
  return { ...listed, nextKey };
}

/** Like `walkKeys`, in steps. It leaves out the keys of `start`, but counts them. */
export function* walkSteps(
  kv: KeySource,
  request: RangeRequest,
  sink: PairSink,
  start?: ListStart,
): Steps<Walked | undefined> {
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (!isWalkable(kv, request, range)) return undefined;
  const { store } = kv;
  const read = (store.peek ?? store.get).bind(store, 'revisions');
  const revisions: RevisionReader = { peek: read, close() {} };
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const accepts = filterOf(request);
  const bounds = walkBounds(request, range, start?.nextKey);
  let found = start?.pairs ?? 0;
  let count = start?.count ?? 0;
  for (const { key, value: row } of store.range('current', bounds)) {
    count++;
    let bytes = key.length;
    if (passes(row, accepts)) {
      if (++found > limit) return { more: true, count: yield* countAt(kv, range, kv.head) };
      if (request.keysOnly) sink.add(key, withoutLease(row), NO_VALUE, 0);
      else bytes = addPair(revisions, sink, key, row);
    }
    yield bytes;
  }
  return { more: false, count };
}

/** Returns the bounds of a walk, or of its rest from `nextKey` on. */
function walkBounds({ sortOrder }: RangeRequest, range: MvccRange, nextKey?: Buffer): RangeBounds {
  const reverse = sortOrder === Order.DESCEND;
  if (nextKey === undefined) return { ...userKeyBounds(range), reverse };
  if (reverse) return { gte: range.key, lte: nextKey, reverse };
  return { ...userKeyBounds(range), gte: nextKey };
}

function isWalkable(kv: KeySource, request: RangeRequest, range: MvccRange): boolean {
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

/** Returns the bytes that it has read. */
function addPair(revisions: RevisionReader, sink: PairSink, key: Buffer, row: Buffer): number {
  // Format 1 also stored the value in this row.
  if (row.length > CURRENT_BYTES) {
    sink.add(key, row, row, CURRENT_BYTES);
    return row.length;
  }
  const event = peekNewestEvent(revisions, row);
  sink.add(key, row, event, putValueAt(event));
  return event.length;
}

/** Returns true if the request filters keys by revision. A negative bound also counts as a filter. */
export function hasRevisionFilter(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (minModRevision || maxModRevision || minCreateRevision || maxCreateRevision) !== 0;
}

export function filterOf(request: RangeRequest): Scan['accepts'] {
  if (!hasRevisionFilter(request)) return undefined;
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return ({ createRevision, modRevision }) =>
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision);
}

/** Ties stay in key order. etcd leaves their order unspecified. */
function* sortBy(kvs: KeyValue[], { sortTarget, sortOrder }: RangeRequest): Steps<void> {
  const sign = sortOrder === Order.DESCEND ? -1 : 1;
  const compare = comparison(sortTarget);
  if (compare !== undefined) yield* sortSteps(kvs, (a, b) => sign * compare(a, b));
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

/** The most frequent read, which needs no steps. */
function readOne(kv: KeySource, request: RangeRequest): RangeResponse {
  const { key, revision, keysOnly, countOnly } = request;
  const found = getAt(
    kv,
    Buffer.from(key),
    revision > 0 ? revision : kv.head,
    keysOnly || countOnly,
  );
  if (found === undefined) return { header: undefined, kvs: [], more: false, count: 0 };
  if (keysOnly) keepKeyOnly(found, request);
  const isListed = !countOnly && filterOf(request)?.(found) !== false;
  return { header: undefined, kvs: isListed ? [found] : [], more: false, count: 1 };
}

/** Returns a key at a revision, which must be neither compacted nor in the future. */
export function getAt(
  kv: KeySource,
  key: Buffer,
  revision: number,
  keysOnly = false,
): KeyValue | undefined {
  if (revision === kv.head) {
    const row = kv.store.get('current', key);
    return row && currentKeyValue(kv, key, row, keysOnly);
  }
  const version = versionAt(kv.store, key, revision);
  return version && loadVersion(kv.store, version);
}

function currentKeyValue(kv: KeySource, key: Buffer, row: Buffer, keysOnly: boolean): KeyValue {
  return keysOnly ? keyNumbersOf(key, row) : newestKeyValue(kv.store, key, row);
}

/** Applies a filter to a row of `current`. */
function passes(row: Buffer, accepts: Scan['accepts']): boolean {
  return accepts?.({ createRevision: currentCreate(row), modRevision: currentMod(row) }) ?? true;
}

function* scanHead(
  kv: KeySource,
  { range, limit, reverse, keysOnly, accepts }: Scan,
): Steps<Scanned> {
  const kvs: KeyValue[] = [];
  let count = 0;
  for (const { key, value: row } of kv.store.range('current', {
    ...userKeyBounds(range),
    reverse,
  })) {
    if (kvs.length >= limit) return { kvs, count: yield* countAt(kv, range, kv.head) };
    count++;
    const found = passes(row, accepts) ? currentKeyValue(kv, key, row, keysOnly) : undefined;
    if (found !== undefined) kvs.push(found);
    yield key.length + (found?.value.length ?? 0);
  }
  return { kvs, count };
}

function* scanHistory(kv: KeySource, revision: number, wanted: Scan): Steps<Scanned> {
  const { range, limit, reverse, keysOnly, accepts } = wanted;
  const readsAll = reverse || limit === Number.POSITIVE_INFINITY;
  const count = readsAll ? undefined : yield* derivedCount(kv, range, revision);
  // The generator holds a cursor on the store. Reads are allowed meanwhile, but writes are not.
  const versions = searchVersions(kv.store, range, revision);
  const kvs: KeyValue[] = [];
  let seen = 0;
  for (const version of reverse ? yield* reversed(versions) : versions) {
    const isFull = kvs.length >= limit;
    if (isFull && count !== undefined) break;
    if (version !== undefined) seen++;
    const found = version === undefined || isFull ? undefined : loadVersion(kv.store, version);
    yield found?.value.length ?? 0;
    if (found === undefined || accepts?.(found) === false) continue;
    if (keysOnly) found.value = NO_VALUE;
    kvs.push(found);
  }
  return { kvs, count: count ?? seen };
}

function* reversed(versions: Iterable<VersionPointer | undefined>): Steps<VersionPointer[]> {
  const all: VersionPointer[] = [];
  for (const version of versions) {
    if (version !== undefined) all.push(version);
    yield 0;
  }
  return all.reverse();
}

/** Counts the keys in a range at a revision, which must be neither compacted nor in the future. */
function* countAt(kv: KeySource, range: MvccRange, revision: number): Steps<number> {
  const known =
    revision === kv.head ? kv.counts.count(range) : yield* derivedCount(kv, range, revision);
  if (known !== undefined) return known;
  let count = 0;
  for (const version of searchVersions(kv.store, range, revision)) {
    if (version !== undefined) count++;
    yield 0;
  }
  return count;
}

/**
 * Derives a past count from the current one and the changes since. Returns undefined if scanning the keys is cheaper.
 */
function* derivedCount(
  kv: KeySource,
  range: MvccRange,
  revision: number,
): Steps<number | undefined> {
  const atHead = kv.counts.count(range);
  if (atHead === undefined) return undefined;
  const limit = Math.max(CHEAP_CHANGES, atHead);
  // Each revision has at least one change.
  if (kv.head - revision > limit) return undefined;
  const change = yield* countChange(kv.store, range, revision, limit);
  return change === undefined ? undefined : atHead - change;
}
