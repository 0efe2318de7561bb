/** Looks up and describes the lease that a deleted key had, for every place that shows a deletion. */
import type { ContractClient } from '#api/client.ts';
import { type LookUpLeases, readSharedLeases } from '#common/leases/deleted-leases.ts';
import { type DeletedKeyLease, type Deletion, MAX_LOOKUPS } from '#contract/leases/ended.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { formatWhen, joinSentences } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { RowRequests } from '../values/row-requests.ts';
import type { deletedLeaseMessages } from './messages.ts';

type LeaseRequests = RowRequests<readonly Deletion[], DeletedKeyLease | null>;

const requests = new WeakMap<ContractClient, Map<string, LeaseRequests>>();

export function lookUpLeases(client: ContractClient, clusterId: string): LookUpLeases {
  return (deletions) => client.call('leases.ofDeletions', { clusterId, deletions });
}

/** Returns the queue that combines the look-ups of a cluster's visible rows. */
export function shareLeaseRequests(client: ContractClient, clusterId: string): LeaseRequests {
  const ofClient = requests.getOrInsertComputed(client, () => new Map());
  const send = (all: (readonly Deletion[])[]) =>
    readSharedLeases(all, lookUpLeases(client, clusterId));
  return ofClient.getOrInsertComputed(
    clusterId,
    () => new RowRequests(send, () => null, MAX_LOOKUPS),
  );
}

/** Returns everything that is known, in full sentences. */
export function describeDeletedLease(
  { id, state, hasOutlivedKey, renewedAtMs, mayHaveRenewedLater }: DeletedKeyLease,
  w: MessageLookup<typeof deletedLeaseMessages.en>,
  nowMs: number,
): string {
  if (id === null) return w('none');
  const sentences = [w(state === null ? 'had' : `had_${state}`, { id: formatLeaseId(id) })];
  if (hasOutlivedKey) sentences.push(w('outlived'));
  if (renewedAtMs !== null) {
    const time = formatWhen(renewedAtMs, nowMs);
    sentences.push(w(mayHaveRenewedLater ? 'renewedBeforeGap' : 'renewed', { time }));
  }
  return joinSentences(...sentences);
}
