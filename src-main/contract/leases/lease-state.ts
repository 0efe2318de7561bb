/** What the readings of a lease's time left reveal about its renewals. etcd itself reports none. */

export type LeaseState =
  /** A renewal was seen, and the next one is not late. */
  | 'renewing'
  /** Renewals were seen, and a later reading proves that the next one is late. */
  | 'stopped'
  /** The lease has been observed for a while, without a renewal. */
  | 'neverRenewed'
  /** The lease has expired, but the server has not revoked it. */
  | 'overdue'
  /** The readings are too few or too old to decide. */
  | 'unobserved';

/** A period in which the time left is known, because it fell steadily. Times are relative to the response. */
export interface ObservedSpan {
  fromMs: number;
  toMs: number;
  expiresAtMs: number;
  /** The span follows the previous one directly, with a renewal. Otherwise the time between them is unknown. */
  isJoined: boolean;
}

export interface LeaseHistory {
  /** Oldest first. */
  spans: ObservedSpan[];
  /** The time since the first reading. */
  observedMs: number;
  /** The time since the last renewal that was seen; null if none was. */
  renewedAgoMs: number | null;
  /** The usual time between two renewals; null until it has been measured. */
  intervalMs: number | null;
}
