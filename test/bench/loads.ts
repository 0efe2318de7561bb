import type { Address } from './client/call.ts';

/** The requests and results exchanged with the load generator's process. */

/** The JSON operations use HTTP/1.1, with one connection per client. */
export type Operation = 'put' | 'range' | 'putJson' | 'rangeJson';

export interface ClosedLoop {
  kind: 'closedLoop';
  operation: Operation;
  /** Connections are assigned to these addresses round-robin. */
  addresses: Address[];
  connections: number;
  /** Each client waits for its response before sending the next request. */
  clients: number;
  /** The size of the keyspace from which keys are drawn at random. */
  keys: number;
  warmupMs: number;
  durationMs: number;
  seed: number;
}

/** Puts every key, batched into transactions. */
export interface Fill {
  kind: 'fill';
  address: Address;
  keys: number;
  /** The number of passes over the keys. Further passes add revisions. */
  rounds: number;
}

export interface FanOut {
  kind: 'fanOut';
  address: Address;
  watchers: number;
  connections: number;
  streamsPerConnection: number;
  durationMs: number;
}

export type Load = ClosedLoop | Fill | FanOut;

export interface LoadResult {
  /** The operations completed within the measured interval. */
  operations: number;
  seconds: number;
  /** The latencies, as returned by Histogram.buckets. */
  buckets: number[];
  /** All successful operations, including those outside the measured interval. */
  succeeded: number;
  errors: number;
  firstError: string;
  /** CPU time of the load generator over the whole run. */
  cpuSeconds: number;
}
