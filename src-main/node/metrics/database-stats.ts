import { doublingHistogram } from './latency-histogram.ts';

/** The database's size estimates for a table. */
export interface TableSize {
  name: string;
  /** Includes the indexes. */
  bytes: number;
  /** Null if the database has no estimate. */
  rows: number | null;
  /** Updated or deleted rows that have not been vacuumed. */
  deadRows: number;
}

/** A server that stores shards. While it is unreachable, `keys` and `bytes` are the last known values, or null. */
export interface WorkerSize {
  /** host:port */
  address: string;
  isUp: boolean;
  shards: number;
  /** An estimate. */
  keys: number | null;
  bytes: number | null;
}

/** The commit statistics of a database-backed node. */
export class CommitStats {
  /** Keys put or deleted, in all commits. */
  changes = 0;
  /** Commits that were retried because of a conflict with another node. */
  lostRaces = 0;
  /** Commit latency, from the first statement to the confirmation: 0.5 ms to 8 s. */
  readonly commits = doublingHistogram(0.5, 15);
  /** The part of the commit latency spent waiting for the lock on `head`. */
  readonly lockWaits = doublingHistogram(0.5, 15);
}

/** The database metrics that /metrics exposes. */
export interface DatabaseMetrics {
  stats: CommitStats;
  isUp: boolean;
  /** `waiting` counts the statements that are waiting for a connection. */
  connections: { busy: number; idle: number; waiting: number };
  tables: readonly TableSize[];
  /** Empty unless the database has Citus. */
  workers: readonly WorkerSize[];
  oldestRevision: number;
}
