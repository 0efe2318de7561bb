export interface LeaseView {
  id: bigint;
  /** The granted TTL in seconds. */
  ttl: number;
  /** The remaining seconds at the last checkpoint; 0 if there was none. */
  remainingTtl: number;
}

/** A lease at its expiry. LeaseExpiry in recorder.proto describes the fields. */
export interface ExpiredLease {
  id: bigint;
  ttl: number;
  since: 'grant' | 'renewal' | 'election' | 'grant-or-renewal' | 'injected' | 'abandoned';
  ageMs: number;
}

/** Called with the result of an expired lease's revocation. */
export type OnExpired = (
  lease: ExpiredLease,
  applied: { response: unknown; revision: number },
) => void;

/** Notifies the leader's lease clock of applied changes. */
export interface LeaseEvents {
  granted(lease: LeaseView): void;
  revoked(id: bigint): void;
  checkpointed(lease: LeaseView): void;
}
