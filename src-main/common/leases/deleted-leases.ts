/** Looks up the leases that deleted keys had. */

import type { HistoryEntry } from '#contract/history/history.ts';
import { type DeletedKeyLease, type Deletion, MAX_LOOKUPS } from '#contract/leases/ended.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { keyCount } from '../changes/run-rules.ts';

/** Returns the deletion that an event reports. Its lease is known only if the event has the previous value. */
export function toDeletion({ key, modRevision, prevValue, prevLease }: WatchEventView): Deletion {
  return {
    key,
    revision: modRevision,
    lease: prevLease ?? (prevValue === null ? undefined : null),
  };
}

/** Returns what is known of a deletion's lease without a request. Null means that nothing is. */
export function leaseFromDeletion({ lease }: Deletion): DeletedKeyLease | null {
  if (lease === undefined) return null;
  return { id: lease, state: null, hasOutlivedKey: false, renewedAtMs: null };
}

/** Calls `leases.ofDeletions`. */
export type LookUpLeases = (deletions: Deletion[]) => Promise<(DeletedKeyLease | null)[]>;

/** Returns the lease of each deletion, in as few calls as possible. After a failed call, the rest stays unknown. */
export async function readDeletedLeases(
  deletions: readonly Deletion[],
  lookUp: LookUpLeases,
): Promise<(DeletedKeyLease | null)[]> {
  const leases = deletions.map(leaseFromDeletion);
  const wanted = [...deletions.entries()].filter(([, { lease }]) => lease !== null);
  for (let from = 0; from < wanted.length; from += MAX_LOOKUPS) {
    const part = wanted.slice(from, from + MAX_LOOKUPS);
    // The keys are copied, because they may be views of an entire batch.
    const input = part.map(([, one]) => ({ ...one, key: new Uint8Array(one.key) }));
    const found = await lookUp(input).catch(() => null);
    if (found === null) break;
    for (const [i, [index]] of part.entries()) leases[index] = found[i] ?? leases[index] ?? null;
  }
  return leases;
}

/** Returns the deletions of an entry, or none unless it names all keys and one revision has deleted them all. */
export function deletionsOf(entry: HistoryEntry): Deletion[] {
  const { changes, isNet } = entry;
  const isComplete = changes.length === keyCount(entry) && !(isNet && changes.length > 1);
  const isOneDeletion = changes.every(
    ({ kind, revision }) => kind === 'deleted' && revision === changes[0]?.revision,
  );
  return isComplete && isOneDeletion ? changes.map(({ key, revision }) => ({ key, revision })) : [];
}

/**
 * Returns for each group of deletions the lease that all its keys had, or null if they differ or one is unknown. If the
 * first key had no lease, the others are not read.
 */
export async function readSharedLeases(
  groups: readonly (readonly Deletion[])[],
  lookUp: LookUpLeases,
): Promise<(DeletedKeyLease | null)[]> {
  const read = async (deletions: readonly Deletion[]) => {
    const leases = await readDeletedLeases(deletions, lookUp);
    return new Map(deletions.map((one, i) => [one, leases[i]]));
  };
  const firsts = await read(groups.flatMap((group) => group.slice(0, 1)));
  const leases = groups.map(([first]) => (first && firsts.get(first)) ?? null);
  const others = await read(groups.flatMap((group, i) => (leases[i]?.id ? group.slice(1) : [])));
  return leases.map((lease, i) => {
    const isShared = groups[i]?.slice(1).every((one) => others.get(one)?.id === lease?.id);
    return isShared ? lease : null;
  });
}

/** Like `readDeletedLeases`, for the deletions among some events. */
export async function readEventLeases(
  events: readonly WatchEventView[],
  lookUp: LookUpLeases,
): Promise<Map<WatchEventView, DeletedKeyLease | null>> {
  // An export also has gaps, which are deletions without a key.
  const deleted = events.filter(({ type, key }) => type === 'delete' && key.length > 0);
  const leases = await readDeletedLeases(deleted.map(toDeletion), lookUp);
  return new Map(deleted.map((event, index) => [event, leases[index] ?? null]));
}

/** Returns the fields that every JSON form of a deletion has if the key had a lease. Unknown facts are left out. */
export function toLeaseFields(lease: DeletedKeyLease | null | undefined): object {
  if (lease?.id == null) return {};
  const { id, state, hasOutlivedKey, renewedAtMs } = lease;
  return {
    prevLease: id,
    ...(state !== null && { leaseState: state }),
    ...(hasOutlivedKey && { leaseOutlivedKey: true }),
    ...(renewedAtMs !== null && { leaseRenewedAt: new Date(renewedAtMs).toISOString() }),
  };
}
