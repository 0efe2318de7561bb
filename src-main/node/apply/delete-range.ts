import type { KeyValue } from '#proto/etcd/kv.ts';
import type { DeleteRangeRequest, DeleteRangeResponse } from '#proto/etcd/rpc.ts';
import { isEmptyRange, isSingleKey, keyRangeOf, userKeyBounds } from '../mvcc/key-range.ts';
import type { KvState } from '../mvcc/kv-state.ts';
import { keyValueOf } from '../storage/schema/current.ts';
import type { RangeBounds, Row } from '../storage/types.ts';
import type { ApplyContext } from './context.ts';

/** Rows are read in chunks and then deleted, because the store cannot be modified during a scan. */
const CHUNK_ROWS = 1_000;

/** Deletes in key order. A delete that matches nothing creates no revision. */
export function applyDeleteRange(
  { kv }: ApplyContext,
  request: DeleteRangeRequest,
): DeleteRangeResponse {
  kv.operations.delete++;
  const prevKvs: KeyValue[] = [];
  let deleted = 0;
  const range = keyRangeOf(request.key, request.rangeEnd);
  const remove = (key: Buffer, row: Buffer) => {
    kv.delete(key, row);
    deleted++;
    if (request.prevKv) prevKvs.push(keyValueOf(key, kv.versionOf(row)));
  };
  if (isSingleKey(range)) {
    const row = kv.currentRow(request.key);
    if (row !== undefined) remove(request.key, row);
  } else if (!isEmptyRange(range)) {
    let bounds: RangeBounds | undefined = userKeyBounds(range);
    while (bounds !== undefined) {
      const rows = readChunk(kv, bounds);
      for (const { key, value } of rows) remove(key, value);
      // The next chunk can start at the last key of this one, because that key is now deleted.
      if (rows.length === 0) bounds = undefined;
      else bounds = { ...userKeyBounds(range), gte: (rows[rows.length - 1] as Row).key };
    }
  }
  return { header: undefined, deleted, prevKvs };
}

function readChunk(kv: KvState, bounds: RangeBounds): Row[] {
  const rows: Row[] = [];
  for (const row of kv.store.range('current', bounds)) {
    rows.push(row);
    if (rows.length >= CHUNK_ROWS) break;
  }
  return rows;
}
