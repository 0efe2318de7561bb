/** More voters only make a local cluster slower. etcd recommends at most seven. */
export const MAX_NODES = 9;
export const DEFAULT_NODES = 3;

const GIB = 1024 ** 3;
/** etcd's default backend quota. */
export const DEFAULT_QUOTA_BYTES = 2 * GIB;
/** Small values take about twice their snapshot's size in our nodes. */
const DATA_PER_SNAPSHOT_BYTE = 2;

/**
 * Returns a quota with space for the data of a snapshot, and as much again to work in. A quota that the user has
 * chosen stays as long as the data itself fits.
 */
export function fittingQuota(snapshotBytes: number, quotaBytes = DEFAULT_QUOTA_BYTES): number {
  const dataBytes = DATA_PER_SNAPSHOT_BYTE * snapshotBytes;
  const neededBytes = quotaBytes === DEFAULT_QUOTA_BYTES ? 2 * dataBytes : dataBytes;
  return neededBytes <= quotaBytes ? quotaBytes : Math.ceil((2 * dataBytes) / GIB) * GIB;
}
