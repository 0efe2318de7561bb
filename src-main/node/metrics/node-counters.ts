import { PeerTraffic } from '../peer/traffic.ts';
import { CallCounts } from '../rpc/call-counts.ts';
import { diskHistogram } from './latency-histogram.ts';

/** Counters that are updated as events occur, because they cannot be computed at scrape time. */
export class NodeCounters {
  /** Syncs of the write-ahead log. */
  readonly walSync = diskHistogram();
  /** The time from passing rows to LMDB until they are durable. */
  readonly stateCommit = diskHistogram();
  readonly calls: CallCounts = new CallCounts();
  readonly peers: PeerTraffic = new PeerTraffic();
}
