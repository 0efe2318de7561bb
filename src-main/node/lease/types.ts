export interface LeaseView {
  id: bigint;
  /** The granted TTL in seconds. */
  ttl: number;
  /** The remaining seconds at the last checkpoint; 0 if there was none. */
  remainingTtl: number;
}

/** Notifies the leader's lease clock of applied changes. */
export interface LeaseEvents {
  granted(lease: LeaseView): void;
  revoked(id: bigint): void;
  checkpointed(lease: LeaseView): void;
}
