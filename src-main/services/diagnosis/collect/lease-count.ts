import type { EtcdConnection } from '#remote/connection.ts';
import type { KeyCounter } from '../../shared/key-counter.ts';
import { MAX_LEASES } from '../rules/clients.ts';
import type { LeaseCount } from '../rules/observations.ts';

const TIMEOUT_MS = 3_000;

/** Counts the leases and, only if there are many, the keys. */
export async function countLeases(
  etcd: Pick<EtcdConnection, 'leases'>,
  keyCounter: KeyCounter,
  signal: AbortSignal,
): Promise<LeaseCount> {
  const limits = { timeoutMs: TIMEOUT_MS, signal };
  const leases = (await etcd.leases(limits)).leases.length;
  if (leases <= MAX_LEASES) return { leases, keys: null };
  const keys = await keyCounter.read().catch(() => null);
  return { leases, keys: keys?.count ?? null };
}
