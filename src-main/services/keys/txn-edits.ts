/** Records the writes of a user's transaction, so that it can be undone. */

import { nameOf } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { RequestOp, TxnResponse } from '#proto/etcd/rpc.ts';
import type { AppliedEdit, EditCluster } from './key-edit.ts';
import { KeyLookup } from './key-lookup.ts';

/** The undo of an edit checks its keys one by one. A larger transaction can be reverted from the server's history. */
const MAX_RECORDED_KEYS = 200;

/**
 * Reads the written keys from the history, because `prevKv` would change the permissions that the transaction needs
 * and the size of its response. Records all writes of the branch or none. Throws if they cannot be read.
 */
export async function recordTxn(
  { etcd, bulk }: EditCluster,
  branch: readonly RequestOp[],
  { header, responses }: TxnResponse,
): Promise<void> {
  const counts = responses.map(({ response }) => {
    if (response?.$case === 'responseDeleteRange') return response.value.deleted;
    return response?.$case === 'responsePut' ? 1 : 0;
  });
  if (header === undefined || counts.reduce((sum, n) => sum + n, 0) > MAX_RECORDED_KEYS) return;
  const { revision, clusterId: etcdId } = header;
  const keys = new Map<string, Buffer>();
  const add = ({ key }: Pick<KeyValue, 'key'>) => keys.set(nameOf(key), key);
  for (const { request } of branch.filter((_, i) => counts[i] !== 0)) {
    if (request?.$case === 'requestPut') add(request.value);
    if (request?.$case !== 'requestDeleteRange') continue;
    const { key, rangeEnd } = request.value;
    if (rangeEnd.length === 0) add({ key });
    else
      (await etcd.range({ key, rangeEnd, revision: revision - 1, keysOnly: true })).kvs.forEach(
        add,
      );
  }
  const written = [...keys.values()];
  const lookup = new KeyLookup(etcd, { keysOnly: false });
  const [befores, afters] = await Promise.all([
    lookup.find(written, revision - 1, {}),
    lookup.find(written, revision, {}),
  ]);
  const [first, ...others] = written.map((key, i): AppliedEdit => {
    const stored = afters[i] ?? null;
    const after = stored && { value: stored.value, lease: stored.lease };
    return { etcdId, key, before: befores[i] ?? null, after, revision };
  });
  if (first !== undefined) await bulk.recordEdit(first, ...others);
}
