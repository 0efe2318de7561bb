import { doublingHistogram, type LatencyHistogram } from './latency-histogram.ts';

/** The durations of a member's successful Raft snapshots, in etcd's buckets. */
export class SnapshotTimes {
  /** Flushing the state and marking it in the log, before the log is compacted. */
  readonly saved: LatencyHistogram = doublingHistogram(1, 14);
  /** Writing a received snapshot to the state file, and syncing that. */
  readonly installed: LatencyHistogram = doublingHistogram(1, 14);
  /** Transfers, by the other member's ID. */
  readonly send = new Map<bigint, LatencyHistogram>();
  readonly receive = new Map<bigint, LatencyHistogram>();

  observeTransfer(direction: 'send' | 'receive', member: bigint, ms: number): void {
    const times = this[direction].getOrInsertComputed(member, () => doublingHistogram(100, 10));
    times.observe(ms);
  }
}
