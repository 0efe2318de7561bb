/*
 * Predicts the rows that requests will read, so that one statement can load them in advance. A wrong prediction only
 * costs another round trip.
 */
import {
  type Compare,
  Compare_CompareTarget as CompareTarget,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  type TxnRequest,
} from '#proto/etcd/rpc.ts';
import type { InternalRequestBody } from '../../apply/types.ts';
import { isEmptyRange, isOpenEnd, isSingleKey, keyRangeOf } from '../../mvcc/key-range.ts';
import type { MvccRange } from '../../mvcc/types.ts';
import type { Counted, RecentCounts } from '../read/recent-counts.ts';
import type { LoadedRows } from './loaded-rows.ts';
import type { LoadedState } from './loading.ts';
import type { KeySink } from './missing-rows.ts';

/** The number of keys that is first loaded for a range without a limit. */
const FIRST_KEYS = 1_000;
const MAX_KEYS = 10_000;

export function hintRequest(state: LoadedState, request: InternalRequestBody): void {
  const { missing } = state.present;
  switch (request.$case) {
    case 'put':
      hintPut(state.present, request.value);
      break;
    case 'deleteRange':
      hintKeys(state.present, request.value, request.value.prevKv);
      break;
    case 'txn':
      hintTxn(state, request.value);
      break;
    case 'leaseGrant':
      missing.leases.add(request.value.ID);
      break;
    case 'leaseRevoke':
      missing.leases.add(request.value.ID);
      missing.leaseKeys.add(request.value.ID);
      break;
  }
}

/** The keys of a list go to `sink`, if it is given. */
export function hintRange(
  state: LoadedState,
  request: RangeRequest,
  recent?: RecentCounts,
  sink?: KeySink,
): void {
  const { revision, limit, keysOnly, countOnly } = request;
  const rows = revision > 0 ? state.at(revision) : state.present;
  const { missing } = rows;
  const range = keyRangeOf(request.key, request.rangeEnd);
  if (isEmptyRange(range)) return;
  if (isSingleKey(range)) {
    missing.key(range.key, !keysOnly && !countOnly);
    return;
  }
  if (countOnly || limit > 0) hintCount(rows, range, recent?.before(revision, range));
  if (countOnly) return;
  const byKey = request.sortTarget === SortTarget.KEY;
  missing.span({
    from: range.key,
    to: isOpenEnd(range.end) ? undefined : range.end,
    reverse: byKey && request.sortOrder === SortOrder.DESCEND,
    // One extra row shows whether there are more, and the range iterator reads one row ahead of that.
    limit: byKey && limit > 0 ? Math.min(limit + 2, MAX_KEYS) : FIRST_KEYS,
    values: !keysOnly || request.sortTarget === SortTarget.VALUE,
    sink,
  });
}

function hintCount(rows: LoadedRows, range: MvccRange, known: Counted | undefined): void {
  // A zero byte as the end of a range would mean "all keys".
  if (known === undefined || isOpenEnd(range.key)) {
    rows.missing.count(range);
    return;
  }
  const before = { key: known.key, end: range.key };
  rows.learnEnd(range, known.count, before);
  if (isEmptyRange(before)) rows.learnCount(before, 0);
  else rows.missing.count(before);
}

function hintPut(rows: LoadedRows, { key, lease, ...put }: PutRequest): void {
  rows.missing.key(key, put.prevKv || put.ignoreValue);
  if (lease !== 0n) rows.missing.leases.add(lease);
}

function hintKeys(
  { missing }: LoadedRows,
  { key, rangeEnd }: { key: Buffer; rangeEnd: Buffer },
  values: boolean,
): void {
  const range = keyRangeOf(key, rangeEnd);
  if (isSingleKey(range)) missing.key(key, values);
  else if (!isEmptyRange(range)) {
    const to = isOpenEnd(range.end) ? undefined : range.end;
    missing.span({ from: key, to, reverse: false, limit: FIRST_KEYS, values });
  }
}

/** Most comparisons succeed, so the failure branch is loaded only on demand. */
function hintTxn(state: LoadedState, { compare, success, failure }: TxnRequest): void {
  for (const one of compare) hintCompare(state.present, one);
  for (const op of success) hintOp(state, op);
  if (success.length === 0) for (const op of failure) hintOp(state, op);
}

function hintCompare(rows: LoadedRows, compare: Compare): void {
  hintKeys(rows, compare, compare.target === CompareTarget.VALUE);
}

function hintOp(state: LoadedState, { request }: RequestOp): void {
  switch (request?.$case) {
    case 'requestRange':
      hintRange(state, request.value);
      break;
    case 'requestPut':
      hintPut(state.present, request.value);
      break;
    case 'requestDeleteRange':
      hintKeys(state.present, request.value, request.value.prevKv);
      break;
    case 'requestTxn':
      hintTxn(state, request.value);
      break;
  }
}
