import type { RequestOp, TxnRequest } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { isOpenEnd, keyRangeOf, rangeContains } from '../mvcc/key-range.ts';
import type { MvccRange } from '../mvcc/types.ts';

/**
 * Throws NodeError if a transaction writes a key twice. It runs before proposing and again at apply time. The result
 * must be the same on every member, so it ignores flags such as the operation limit.
 */
export function checkWrites(request: TxnRequest): void {
  collectWrites(request.success);
  collectWrites(request.failure);
}

interface Writes {
  /** Keys as latin1. */
  puts: Set<string>;
  deletes: MvccRange[];
}

/**
 * A key may be put only once on any path, and not also be deleted, because the order within one revision would be
 * ambiguous. Deletes may overlap, and the branches of a nested transaction are mutually exclusive.
 *
 * Two gaps match etcd (v3rpc/key.go). A nested put is not compared with the deletes of later nested transactions, and
 * open-ended deletes are ignored. A key can then change twice in one revision, and the state keeps both changes in
 * order.
 */
function collectWrites(ops: readonly RequestOp[]): Writes {
  const deletes: MvccRange[] = [];
  const puts = new Set<string>();
  for (const { request } of ops) {
    if (request?.$case !== 'requestDeleteRange') continue;
    const range = keyRangeOf(request.value.key, request.value.rangeEnd);
    if (!isOpenEnd(range.end)) deletes.push(range);
  }
  for (const { request } of ops) {
    if (request?.$case !== 'requestTxn') continue;
    const success = collectWrites(request.value.success);
    const failure = collectWrites(request.value.failure);
    for (const key of new Set([...success.puts, ...failure.puts])) addPut(puts, key, deletes);
    deletes.push(...success.deletes, ...failure.deletes);
  }
  for (const { request } of ops) {
    if (request?.$case !== 'requestPut') continue;
    addPut(puts, request.value.key.toString('latin1'), deletes);
  }
  return { puts, deletes };
}

function addPut(puts: Set<string>, key: string, deletes: readonly MvccRange[]): void {
  if (puts.has(key)) throw nodeError('DuplicateKey');
  refuseDeleted(key, deletes);
  puts.add(key);
}

/** The number of deletes is bounded by the number of operations. */
function refuseDeleted(key: string, deletes: readonly MvccRange[]): void {
  if (deletes.length === 0) return;
  const bytes = Buffer.from(key, 'latin1');
  for (const range of deletes) if (rangeContains(range, bytes)) throw nodeError('DuplicateKey');
}
