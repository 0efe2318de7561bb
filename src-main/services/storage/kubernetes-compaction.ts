import type { EtcdConnection } from '#remote/connection.ts';

/** API servers write this key before each of their compactions. */
const COMPACTION_KEY = Buffer.from('compact_rev_key');

/**
 * Returns true only with evidence that a Kubernetes API server compacts the store. It compacts to its previous write of
 * the key, so a key that is older than the history shows that another client has taken over.
 */
export async function isCompactedByKubernetes(
  etcd: EtcdConnection,
  compactRevision: number | null,
): Promise<boolean> {
  const request = { key: COMPACTION_KEY, keysOnly: true, serializable: true };
  const [row] = (await etcd.range(request).catch(() => null))?.kvs ?? [];
  return row !== undefined && row.modRevision >= (compactRevision ?? 0);
}
