/** Finds a burst of writes that has just ended, because a watch that starts now would miss it. */

/** A burst is searched for in this period, and only while the sizes are at most MAX_GAP_MS apart. */
const RECENT_MS = 15_000;
const MAX_GAP_MS = 6_000;
/** A burst adds this much between two sizes, at BURST_FACTOR times the lowest recent rate. */
const MIN_BURST_BYTES = 256 * 1024;
const BURST_FACTOR = 4;
/** etcd loads the replayed revisions together and sends them in few messages, so only the end of a larger burst is replayed. */
const REPLAYED_BYTES = 32 * 1024 * 1024;
/** Beyond either limit, nothing is replayed, because the bytes may all be in the last revisions. */
const MAX_GROWN_BYTES = 128 * 1024 * 1024;
const MAX_REVISIONS = 10_000;

export interface StorePoint {
  atMs: number;
  revision: number;
  /** null if the server does not report it. */
  inUseBytes: number | null;
}

export interface Burst {
  /** The last point before the burst. */
  before: StorePoint;
  /** The first revision to replay. */
  fromRevision: number;
}

/** `points` are oldest first, and end with the present. Returns null if there was no burst, or its replay is not known to be cheap. */
export function findRecentBurst(points: readonly StorePoint[]): Burst | null {
  const now = points.at(-1);
  const steps = [];
  let grownBytes = 0;
  for (let i = points.length - 1; i > 0; i--) {
    const [before, after] = [points[i - 1], points[i]];
    if (!now || !before?.inUseBytes || !after?.inUseBytes) break;
    const [bytes, ms] = [after.inUseBytes - before.inUseBytes, after.atMs - before.atMs];
    // A compaction hides the growth around it.
    if (bytes < -MIN_BURST_BYTES || ms > MAX_GAP_MS || now.atMs - before.atMs > RECENT_MS) break;
    const laterBytes = grownBytes;
    grownBytes += Math.max(0, bytes);
    if (grownBytes > MAX_GROWN_BYTES || now.revision - before.revision > MAX_REVISIONS) break;
    // The size follows the writes with a delay, so a short step does not show their rate.
    steps.push({ before, after, bytes, laterBytes, rate: ms < 1_000 ? null : bytes / ms });
  }
  const lowestRate = Math.min(...steps.flatMap(({ rate }) => rate ?? []));
  const burst = steps.findLast(
    ({ before, after, bytes, laterBytes }) =>
      laterBytes < REPLAYED_BYTES &&
      bytes >= MIN_BURST_BYTES &&
      after.revision > before.revision &&
      bytes / (after.atMs - before.atMs) > BURST_FACTOR * lowestRate,
  );
  if (burst === undefined) return null;
  const { before, after, bytes, laterBytes } = burst;
  const skippedShare = Math.max(0, 1 - (REPLAYED_BYTES - laterBytes) / bytes);
  const skipped = Math.round(skippedShare * (after.revision - before.revision));
  return { before, fromRevision: before.revision + 1 + skipped };
}
