import { PeerTraffic } from '../peer/traffic.ts';
import { CallCounts } from '../rpc/call-counts.ts';
import { callHistogram, diskHistogram, type LatencyHistogram } from './latency-histogram.ts';
import { StreamCounters } from './stream-counters.ts';

/** Counters that are updated as events occur, because they cannot be computed at scrape time. */
export class NodeCounters {
  /** Syncs of the write-ahead log. */
  readonly walSync = diskHistogram();
  /** The time from passing rows to LMDB until they are durable. */
  readonly stateCommit = diskHistogram();
  /** The durations of calls, by method path. */
  readonly callTimes = new Map<string, LatencyHistogram>();
  readonly calls: CallCounts = new CallCounts((path) => {
    const times = callHistogram();
    this.callTimes.set(path, times);
    return times;
  });
  readonly streams: StreamCounters = new StreamCounters();
  readonly peers: PeerTraffic = new PeerTraffic();
}
