/** Finds the lease that a deleted key had, and what became of it. */
import type { DeletedKeyLease, Deletion, EndedKey } from '#contract/leases/ended.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { KEYS_WITH_LEASES } from '../keys/key-leases.ts';
import { leaseToHex } from '../shared/ids.ts';
import { mapInParallel } from '../shared/parallel.ts';
import type { EndRecord } from './ended-leases.ts';
import type { LeaseObserver } from './lease-observer.ts';

const CONCURRENCY = 32;
/** A watch prints its deletions only after this look-up, so it must not wait for an election. */
const LOOKUP_LIMITS = { timeoutMs: 2_000 };

export interface DeletionSource {
  etcd: Pick<EtcdConnection, 'range'>;
  observer: LeaseObserver;
  /** Reads a lease, records the reading, and returns whether the lease exists. */
  checkLease(id: string, limits: { timeoutMs: number }): Promise<boolean>;
  /** Returns the method of the recorded request that made a revision, if there is one. */
  methodAt(revision: number): string | undefined;
}

/** Returns null for a key whose previous version cannot be read. Throws if the cluster does not respond. */
export function findDeletedLeases(
  source: DeletionSource,
  deletions: readonly Deletion[],
): Promise<(DeletedKeyLease | null)[]> {
  const checks = new Map<string, Promise<boolean | null>>();
  return mapInParallel(deletions, CONCURRENCY, async (deletion) => {
    const id = deletion.lease === undefined ? await readLease(source, deletion) : deletion.lease;
    if (id === undefined) return null;
    const unknown = { id, state: null, hasOutlivedKey: false, renewedAtMs: null };
    if (id === null) return unknown;
    const check = checks.getOrInsertComputed(id, () =>
      source.checkLease(id, LOOKUP_LIMITS).catch(ignoreRefusal(null)),
    );
    const exists = await check;
    return exists === null ? unknown : describeLease(source, id, exists, deletion);
  });
}

function describeLease(
  { observer, methodAt }: DeletionSource,
  id: string,
  exists: boolean,
  { key, revision }: Deletion,
): DeletedKeyLease {
  const method = methodAt(revision);
  const recorded = method === 'LeaseExpired' ? 'expired' : method === 'LeaseRevoke' && 'revoked';
  if (exists && !recorded) {
    observer.noteOutlived(id, revision);
    return { id, state: 'exists', hasOutlivedKey: true, ...observer.lastRenewal(id) };
  }
  // The ID has been granted again, so the current lease is another one.
  if (exists && recorded) return { id, state: recorded, hasOutlivedKey: false, renewedAtMs: null };
  const { ended } = observer;
  if (recorded) ended.setCause(id, recorded);
  const {
    cause = 'ended',
    outlivedRevision = 0,
    renewedAtMs = null,
    mayHaveRenewedLater,
  } = ended.get(id) ?? {};
  const hasOutlivedKey = !recorded && (method !== undefined || outlivedRevision >= revision);
  ended.addKey(id, {
    key,
    revision: revision - 1,
    leftEarlier: hasOutlivedKey ? 'deleted' : undefined,
  });
  return {
    id,
    state: cause,
    hasOutlivedKey,
    renewedAtMs,
    ...(mayHaveRenewedLater && { mayHaveRenewedLater }),
  };
}

/** The keys that `markEarlierKeys` has read, so that it reads each only once. */
const checkedKeys = new WeakSet<EndedKey>();

/**
 * Marks those of the first `maxKeys` keys of each ended lease that it had lost while it still existed. A key stays
 * unmarked if it cannot be read.
 */
export async function markEarlierKeys(
  etcd: DeletionSource['etcd'],
  records: readonly EndRecord[],
  maxKeys: number,
): Promise<void> {
  const due = records.flatMap(({ id, keys, outlivedRevision: revision }) =>
    keys
      .slice(0, maxKeys)
      .filter((one) => one.revision < revision && !one.leftEarlier && !checkedKeys.has(one))
      .map((one) => ({ id, one, revision })),
  );
  const check = async ({ id, one, revision }: (typeof due)[number]): Promise<void> => {
    const request = { key: Buffer.from(one.key), revision, ...KEYS_WITH_LEASES };
    const response = await etcd.range(request, LOOKUP_LIMITS).catch(ignoreRefusal(null));
    checkedKeys.add(one);
    if (response === null) return;
    const [stored] = response.kvs;
    if (stored === undefined) one.leftEarlier = 'deleted';
    else if (leaseToHex(stored.lease) !== id) one.leftEarlier = 'detached';
  };
  // The ended leases are listed during an outage too. The next call reads the remaining keys.
  await mapInParallel(due, CONCURRENCY, check).catch(() => {});
}

/** Returns undefined if the version before the deletion is compacted, missing or not readable by this user. */
async function readLease(
  { etcd }: DeletionSource,
  { key, revision }: Deletion,
): Promise<string | null | undefined> {
  const request = { key: Buffer.from(key), revision: revision - 1, ...KEYS_WITH_LEASES };
  const response = await etcd.range(request, LOOKUP_LIMITS).catch(ignoreRefusal(undefined));
  const before = response?.kvs[0];
  return before && leaseToHex(before.lease);
}

/** Returns an error handler for a read that the server may refuse for one key or lease, but serve for the others. */
function ignoreRefusal<T>(result: T): (error: unknown) => T {
  return (error) => {
    const code = error instanceof RemoteError ? error.code : null;
    if (code === 'Compacted' || code === 'PermissionDenied') return result;
    throw error;
  };
}
