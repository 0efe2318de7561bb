/** Models the sizes that etcd reports for its bbolt file. It reuses every free page, which large values prevent in part. */
import { compactionAt, isDownloadingAt, putsAt, type Workload } from './workload.ts';

const PAGE_BYTES = 4_096;
const RECORD_OVERHEAD_BYTES = 70;
/** A compaction deletes in batches, so a large one spans several samples. */
const COMPACTED_BYTES_PER_SECOND = 50_000_000;
/** A defragmentation packs the pages more densely. */
const DEFRAGMENTED_SHARE = 0.95;

export interface Sizes {
  dbSizeBytes: number;
  inUseBytes: number;
  revision: number;
  compactRevision: number;
  /** The total size of all values that were put. */
  putBytes: number;
}

export interface Database {
  liveBytes: number;
  freeBytes: number;
  /** The file grows by multiples of this size. */
  stepBytes: number;
}

export const EMPTY: Database = { liveBytes: 4 * PAGE_BYTES, freeBytes: 0, stepBytes: PAGE_BYTES };

/** Returns the sizes after the commits of each second. */
export function simulate(workload: Workload, database: Database, seconds: number): Sizes[] {
  const sizes: Sizes[] = [];
  /** The total size of the versions that had been overwritten by each second. */
  const overwritten: number[] = [];
  let { liveBytes } = database;
  let dbSizeBytes = liveBytes + database.freeBytes;
  let historyBytes = 0;
  let compactableBytes = 0;
  let compactedBytes = 0;
  let pendingBytes = 0;
  let inUseBytes = liveBytes;
  let pinnedBytes = 0;
  let revision = 1;
  let compactRevision = 0;
  let putBytes = 0;
  for (let second = 0; second <= seconds; second++) {
    let largestValueBytes = 0;
    for (const writer of workload.writers) {
      const puts = putsAt(writer, second);
      const bytes = puts * (writer.valueBytes + RECORD_OVERHEAD_BYTES);
      if (writer.createsKeys) liveBytes += bytes;
      else historyBytes += bytes;
      if (puts > 0) largestValueBytes = Math.max(largestValueBytes, writer.valueBytes);
      revision += puts;
      putBytes += puts * writer.valueBytes;
      pinnedBytes += bytes * (workload.download?.pinnedShare ?? 0);
    }
    overwritten.push(historyBytes);
    if (!isDownloadingAt(workload, second)) {
      pinnedBytes = 0;
      compactedBytes = Math.min(compactableBytes, compactedBytes + COMPACTED_BYTES_PER_SECOND);
    }
    if (largestValueBytes > 0) {
      const dataBytes = liveBytes + historyBytes - compactedBytes;
      inUseBytes = roundUp(dataBytes + pendingBytes + pinnedBytes, PAGE_BYTES);
      // The next commit copies the last leaf, whose old pages count as used until the commit after that.
      pendingBytes = (1 + (revision % 3)) * largestValueBytes;
    }
    dbSizeBytes = Math.max(dbSizeBytes, roundUp(inUseBytes, database.stepBytes));
    sizes.push({ dbSizeBytes, inUseBytes, revision, compactRevision, putBytes });

    const compacted = compactionAt(workload, second);
    if (compacted !== null) {
      compactableBytes = overwritten[compacted] as number;
      compactRevision = (sizes[compacted] as Sizes).revision;
    }
    if (second === workload.defragmentAtSecond) {
      liveBytes *= DEFRAGMENTED_SHARE;
      dbSizeBytes = 0;
    }
  }
  return sizes;
}

function roundUp(bytes: number, stepBytes: number): number {
  return stepBytes * Math.ceil(bytes / stepBytes);
}
