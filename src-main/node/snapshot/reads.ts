// Range and read-only Txn over a snapshot, with etcd's behaviour as mvcc/range.ts and apply/compare.ts describe it.
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  type Compare,
  Compare_CompareTarget as CompareTarget,
  RangeRequest_SortOrder as Order,
  type RangeRequest,
  RangeResponse,
  type RequestOp,
  type ResponseHeader,
  type ResponseOp,
  RangeRequest_SortTarget as Target,
  type TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { checkRange } from '../api/checks.ts';
import { holds, sign } from '../apply/compare.ts';
import { nodeError } from '../errors.ts';
import { filterOf } from '../mvcc/range.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { checkResponseSize, withKeys } from './encode.ts';
import { NO_ROW, type SnapshotStore } from './store.ts';

export function readOnlyError(): RpcError {
  return new RpcError(RpcStatus.FAILED_PRECONDITION, 'a snapshot is read-only');
}

/** Returns the encoded RangeResponse. Throws FutureRev, Compacted, EmptyKey, InvalidSortOption. */
export function range(store: SnapshotStore, request: RangeRequest, header: ResponseHeader): Buffer {
  checkRange(request);
  const revision = request.revision > 0 ? request.revision : store.revision;
  if (revision > store.revision) throw nodeError('FutureRev');
  if (revision < store.compactRevision) throw nodeError('Compacted');
  const ranks = store.ranks(request.key, request.rangeEnd);
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  const { mod, create } = store.versions;
  const accepts = filterOf(request);
  const byKey = request.sortTarget === Target.KEY;
  const sortsAll = !byKey && (request.sortOrder !== Order.NONE || accepts !== undefined);
  // One extra key shows whether there are more.
  const wanted = request.countOnly ? 0 : sortsAll ? Number.POSITIVE_INFINITY : limit + 1;
  const isReversed = byKey && request.sortOrder === Order.DESCEND;
  let rows: number[] = [];
  for (let i = 0; i < ranks.high - ranks.low && rows.length < wanted; i++) {
    const row = store.rowAt(isReversed ? ranks.high - 1 - i : ranks.low + i, revision);
    if (row === NO_ROW) continue;
    if (accepts?.({ modRevision: mod.get(row), createRevision: create.get(row) }) !== false) {
      rows.push(row);
    }
  }
  if (!byKey && rows.length > 1) rows = sorted(store, rows, request);
  const more = rows.length > limit;
  if (more) rows.length = limit;
  const head = RangeResponse.encode({ header, kvs: [], more, count: store.count(ranks, revision) });
  return withKeys(head.finish(), store, rows, request.keysOnly);
}

/** Ties stay in key order. */
function sorted(store: SnapshotStore, rows: number[], request: RangeRequest): number[] {
  const { version, create, mod, length } = store.versions;
  const { sortTarget } = request;
  const direction = request.sortOrder === Order.DESCEND ? -1 : 1;
  if (sortTarget === Target.VALUE) {
    checkResponseSize(rows.reduce((sum, row) => sum + length.get(row), 0));
    return rows
      .map((row) => ({ row, value: readValue(store, row) }))
      .sort((a, b) => direction * a.value.compare(b.value))
      .map(({ row }) => row);
  }
  const column = sortTarget === Target.VERSION ? version : sortTarget === Target.MOD ? mod : create;
  return rows.sort((a, b) => direction * (column.get(a) - column.get(b)));
}

function readValue(store: SnapshotStore, row: number): Buffer {
  const bytes = Buffer.allocUnsafe(store.versions.length.get(row));
  store.read(row, bytes, 0);
  store.checkUnchanged();
  return KeyValue.decode(bytes).value;
}

/** Rejects a transaction with a write in any branch. */
export function txn(
  store: SnapshotStore,
  request: TxnRequest,
  header: ResponseHeader,
): TxnResponse {
  if (hasWrite(request)) throw readOnlyError();
  const succeeded = request.compare.every((compare) => compareHolds(store, compare));
  const run = ({ request: op }: RequestOp): ResponseOp => {
    if (op?.$case === 'requestTxn') {
      return { response: { $case: 'responseTxn', value: txn(store, op.value, header) } };
    }
    if (op?.$case !== 'requestRange') return { response: undefined };
    const value = RangeResponse.decode(range(store, op.value, header));
    return { response: { $case: 'responseRange', value } };
  };
  return { header, succeeded, responses: (succeeded ? request.success : request.failure).map(run) };
}

function hasWrite({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].some(({ request: op }) =>
    op?.$case === 'requestTxn' ? hasWrite(op.value) : op?.$case !== 'requestRange',
  );
}

function compareHolds(store: SnapshotStore, compare: Compare): boolean {
  const { low, high } = store.ranks(compare.key, compare.rangeEnd);
  let isFound = false;
  for (let rank = low; rank < high; rank++) {
    const row = store.rowAt(rank, store.revision);
    if (row === NO_ROW) continue;
    isFound = true;
    if (!holds(compare, orderOf(store, compare, row))) return false;
  }
  if (isFound) return true;
  return compare.target !== CompareTarget.VALUE && holds(compare, orderOf(store, compare, NO_ROW));
}

function orderOf(store: SnapshotStore, { target, targetUnion }: Compare, row: number): number {
  const wanted = targetUnion?.value;
  if (target === CompareTarget.VALUE) {
    return readValue(store, row).compare(wanted instanceof Uint8Array ? wanted : Buffer.alloc(0));
  }
  const number = typeof wanted === 'bigint' ? wanted : 0n;
  if (row === NO_ROW) return sign(0, number);
  const { versions } = store;
  if (target === CompareTarget.LEASE) return sign(versions.lease(row), number);
  if (target === CompareTarget.VERSION) return sign(versions.version.get(row), number);
  return sign((target === CompareTarget.MOD ? versions.mod : versions.create).get(row), number);
}
