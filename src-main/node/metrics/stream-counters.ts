import { doublingHistogram, type LatencyHistogram } from './latency-histogram.ts';

/** The counters of the Watch and Snapshot calls. */
export class StreamCounters {
  openWatchStreams = 0;
  sentEvents = 0;
  /** Events that were written to a full stream, which has not drained yet. */
  pendingEvents = 0;
  /** Complete downloads of a snapshot, in etcd's buckets. */
  readonly snapshots: LatencyHistogram = doublingHistogram(10, 17);
}
