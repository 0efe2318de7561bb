/** More voters only make a local cluster slower. etcd recommends at most seven. */
export const MAX_NODES = 9;
export const DEFAULT_NODES = 3;

const GIB = 1024 ** 3;
/** etcd's default backend quota. */
export const DEFAULT_QUOTA_BYTES = 2 * GIB;
/** Small values take about twice their snapshot's size in our nodes, and the cluster needs as much again to work in. */
const QUOTA_PER_SNAPSHOT_BYTE = 4;

/** Returns `quotaBytes` if the data of a snapshot fits in it, and otherwise a larger quota. */
export function fittingQuota(snapshotBytes: number, quotaBytes = DEFAULT_QUOTA_BYTES): number {
  const neededBytes = QUOTA_PER_SNAPSHOT_BYTE * snapshotBytes;
  return neededBytes <= quotaBytes ? quotaBytes : Math.ceil(neededBytes / GIB) * GIB;
}
