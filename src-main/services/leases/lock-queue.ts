/** Reads the queue of one lock or election. */
import { equalBytes } from '#base/bytes.ts';
import { isLockKey, lockNameOf } from '#common/leases/lock-keys.ts';
import { plainPreview } from '#common/values/preview.ts';
import type { Contender } from '#contract/leases/locks.ts';
import { RangeRequest_SortOrder, RangeRequest_SortTarget } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { leaseToHex } from '../shared/ids.ts';
import { provesLock, summarizeHolder } from './lock-evidence.ts';

/** The holder and the first 50 waiters. */
const MAX_CONTENDERS = 51;
/** The server loads every key of a range to sort it, so a larger range is not read. */
const MAX_SORTED_KEYS = 10_000;

export interface LockQueue {
  contenders: Omit<Contender, 'otherKey'>[];
  total: number;
  /** A contender's key has a form that a service registry would not write. */
  isProven: boolean;
}

/**
 * Returns the keys below the name by create revision. Clients decide the same way, so any key there takes part, even
 * one of a nested lock. Returns null if the range is too large or the user cannot read it.
 */
export async function readQueue(
  etcd: Pick<EtcdConnection, 'range'>,
  name: Uint8Array,
): Promise<LockQueue | null> {
  // '0' is the byte after '/'.
  const range = { key: Buffer.from([...name, 0x2f]), rangeEnd: Buffer.from([...name, 0x30]) };
  try {
    if ((await etcd.range({ ...range, countOnly: true })).count > MAX_SORTED_KEYS) return null;
    const { kvs, count } = await etcd.range({
      ...range,
      sortTarget: RangeRequest_SortTarget.CREATE,
      sortOrder: RangeRequest_SortOrder.ASCEND,
      limit: MAX_CONTENDERS,
    });
    const contenders = kvs.map(({ key, value, createRevision, lease: id }) => {
      const lease = leaseToHex(id);
      const isForeign = !isLockKey(key, lease) || !equalBytes(lockNameOf(key), name);
      // The key is copied, because a slice would keep the whole response in memory.
      const preview = plainPreview(key, summarizeHolder(name, value));
      return { key: new Uint8Array(key), createRevision, lease, value: preview, isForeign };
    });
    const isProven = contenders.some(
      ({ key, lease, isForeign }, index) =>
        !isForeign &&
        lease !== null &&
        provesLock(key, lease, kvs[index]?.value ?? new Uint8Array()),
    );
    return { contenders, total: count, isProven };
  } catch (error) {
    if (error instanceof RemoteError && error.code === 'PermissionDenied') return null;
    throw error;
  }
}
