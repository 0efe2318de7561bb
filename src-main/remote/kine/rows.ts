/** Corrects the keys that kine returns, in ranges and in watches. */
import type { KeyValue } from '#proto/etcd/kv.ts';

/** kine's own bookkeeping row. A get or a watch of this name is redirected to the API server's key. */
export const COMPACT_KEY: Buffer = Buffer.from('compact_rev_key');
/** The name under which kine stores and sorts the API server's `compact_rev_key`. */
const STORED_COMPACT_KEY: Buffer = Buffer.from('compact_rev_key_apiserver');

/**
 * Restores the stored name of the API server's compaction key, because paging needs distinct names. kine does not count
 * versions, so the version is 1 for a new key and otherwise 0, for unknown.
 */
export function correctRow(row: KeyValue): void {
  // kine's own row has neither a value nor a version.
  const isRenamed = row.key.equals(COMPACT_KEY) && (row.value.length > 0 || row.version > 0);
  if (isRenamed) row.key = STORED_COMPACT_KEY;
  row.version = Number(row.createRevision === row.modRevision);
}
