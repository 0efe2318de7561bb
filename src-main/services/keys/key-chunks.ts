/** Sizes the requests of a key listing so that each response stays small. */

/** The target size of a response: half of the default limit of etcd clients. */
const CHUNK_BYTES = 2 * 1024 * 1024;
/** Approximate size of a key-value, excluding its key. */
const ROW_OVERHEAD_BYTES = 32;

/** Returns the row limit for the next request, based on the key lengths in the last response. */
export function rowsPerChunk(kvs: readonly { key: Buffer }[]): number {
  const bytes = kvs.reduce((sum, kv) => sum + kv.key.length + ROW_OVERHEAD_BYTES, 0);
  return Math.max(1, Math.floor((CHUNK_BYTES * kvs.length) / bytes));
}
