import type { HistoryBounds } from '#contract/keys/past.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { listedRange } from '../key-list.ts';
import { revisionNow } from '../keys.ts';
import { CompactionProbe, type ProbedStore } from './compaction-probe.ts';

/**
 * Returns the range of readable revisions. `known` is the last known compact revision, which saves probes. The user
 * must have permission to read `prefix`.
 */
export async function historyBounds(
  etcd: ProbedStore,
  known: number | null,
  options: CallOptions,
  prefix: Uint8Array = Buffer.alloc(0),
): Promise<HistoryBounds> {
  const pending = requestBounds(etcd, known, options, prefix);
  const [compactedAt, newest] = await Promise.all([pending.compactedAt, pending.newest]);
  return { compactedAt, newest };
}

/** Like `historyBounds`, for a caller that can continue as soon as it has `newest`. It must await both bounds. */
export function requestBounds(
  etcd: ProbedStore,
  known: number | null,
  options: CallOptions,
  prefix: Uint8Array,
): Record<keyof HistoryBounds, Promise<number>> {
  const { key } = listedRange({ prefix });
  const newest = revisionNow(etcd, key, options);
  const probe = new CompactionProbe(etcd, key);
  if (known !== null) probe.learned(known);
  return { newest, compactedAt: probe.refresh(newest).then(() => probe.compactRevision ?? 0) };
}
