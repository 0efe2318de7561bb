/** Describes what clients do to a database, second by second, for both the model and real etcd. */

export const MIB = 1024 * 1024;

export interface Writer {
  valueBytes: number;
  /** May be a fraction. */
  putsPerSecond: number;
  fromSecond?: number;
  untilSecond?: number;
  /** The writer saves up its puts, and sends them together at this interval. */
  burstSeconds?: number;
  /** The writer is a job that runs for `forSeconds` at the start of each period. `putsPerSecond` is its average. */
  job?: { everySeconds: number; forSeconds: number };
  /** Each put creates a key, so no compaction frees it. By default, the writer overwrites one key. */
  createsKeys?: boolean;
}

export interface Workload {
  writers: Writer[];
  /** Each compaction keeps the revisions of the last `keptSeconds`. */
  compaction?: { everySeconds: number; keptSeconds: number; untilSecond?: number };
  defragmentAtSecond?: number;
  download?: Download;
}

/** A snapshot download. Its read transaction keeps bbolt from reusing any page that is freed meanwhile. */
export interface Download {
  fromSecond: number;
  untilSecond: number;
  /** The size of the pages that commits replace, as a multiple of the bytes written. */
  pinnedShare: number;
}

export const HEARTBEAT: Writer = { valueBytes: 100, putsPerSecond: 1 };

/** Returns the number of puts that a writer sends in one second. */
export function putsAt(writer: Writer, second: number): number {
  const { putsPerSecond, fromSecond = 0, untilSecond = Infinity, burstSeconds = 1 } = writer;
  const elapsed = second - fromSecond;
  if (elapsed <= 0 || second > untilSecond || elapsed % burstSeconds !== 0) return 0;
  const putsUntil = (seconds: number) => Math.floor(putsPerSecond * workedSeconds(writer, seconds));
  return putsUntil(elapsed) - putsUntil(elapsed - burstSeconds);
}

/** Returns how many seconds' worth of its average load a writer has sent after that time. */
function workedSeconds({ job }: Writer, seconds: number): number {
  if (job === undefined) return seconds;
  const { everySeconds, forSeconds } = job;
  const doneShare = Math.min(1, (seconds % everySeconds) / forSeconds);
  return everySeconds * (Math.floor(seconds / everySeconds) + doneShare);
}

export function isDownloadingAt({ download }: Workload, second: number): boolean {
  return download !== undefined && second >= download.fromSecond && second < download.untilSecond;
}

/** Returns the second up to which the history is compacted now, or null if no compaction is due. */
export function compactionAt({ compaction }: Workload, second: number): number | null {
  if (compaction === undefined) return null;
  const { everySeconds, keptSeconds, untilSecond = Infinity } = compaction;
  const isDue = second % everySeconds === 0 && second > keptSeconds && second <= untilSecond;
  return isDue ? second - keptSeconds : null;
}

/** The workloads that `record.ts` runs on real etcd. */
export const RECORDED = {
  runaway: { writers: [HEARTBEAT, { valueBytes: 300_000, putsPerSecond: 1, fromSecond: 240 }] },
  stop: { writers: [HEARTBEAT, { valueBytes: 100_000, putsPerSecond: 3, untilSecond: 150 }] },
  bursts: { writers: [HEARTBEAT, { valueBytes: 100_000, putsPerSecond: 1.5, burstSeconds: 20 }] },
  sawtooth: {
    writers: [HEARTBEAT, { valueBytes: 20_000, putsPerSecond: 5 }],
    compaction: { everySeconds: 90, keptSeconds: 90 },
  },
  reuse: {
    writers: [HEARTBEAT, { valueBytes: 100_000, putsPerSecond: 2 }],
    compaction: { everySeconds: 130, keptSeconds: 0, untilSecond: 130 },
    defragmentAtSecond: 210,
  },
  leak: {
    writers: [
      { valueBytes: 50_000, putsPerSecond: 3 },
      { valueBytes: 60_000, putsPerSecond: 2, createsKeys: true },
    ],
    compaction: { everySeconds: 45, keptSeconds: 0 },
  },
} satisfies Record<string, Workload>;
