import type { HistoryBounds } from '#contract/keys/past.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { listedRange } from '../key-list.ts';
import { revisionNow } from '../keys.ts';
import { CompactionProbe } from './compaction-probe.ts';

/**
 * Returns the range of readable revisions. `known` is the last known compact revision, which saves probes. The user
 * must have permission to read `prefix`.
 */
export async function historyBounds(
  etcd: Pick<EtcdConnection, 'range'>,
  known: number | null,
  options: CallOptions,
  prefix: Uint8Array = Buffer.alloc(0),
): Promise<HistoryBounds> {
  const { key } = listedRange({ prefix });
  const newest = await revisionNow(etcd, key, options);
  const probe = new CompactionProbe(etcd, key);
  if (known !== null) probe.learned(known);
  await probe.refresh(newest);
  return { compactedAt: probe.compactRevision ?? 0, newest };
}
