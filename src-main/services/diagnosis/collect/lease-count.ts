import type { EtcdConnection } from '#remote/connection.ts';
import { MAX_LEASES } from '../rules/clients.ts';
import type { LeaseCount } from '../rules/observations.ts';

const TIMEOUT_MS = 3_000;
const ALL = Buffer.from([0]);

/** Counts the leases and, only if there are many, the keys. Both take the server time in proportion to the count. */
export async function countLeases(
  etcd: Pick<EtcdConnection, 'leases' | 'range'>,
  signal: AbortSignal,
): Promise<LeaseCount> {
  const limits = { timeoutMs: TIMEOUT_MS, signal };
  const leases = (await etcd.leases(limits)).leases.length;
  if (leases <= MAX_LEASES) return { leases, keys: null };
  const request = { key: ALL, rangeEnd: ALL, countOnly: true, serializable: true };
  const keys = await etcd.range(request, limits).catch(() => null);
  return { leases, keys: keys?.count ?? null };
}
