/** Ended leases, and the lease that a deleted key had. This file has no schemas, so that the renderer can use it. */
import type { LeaseHistory } from './lease-state.ts';

/** The number of ended leases that are kept for each cluster, until the app quits. */
export const MAX_ENDED_LEASES = 1_000;
/** The number of keys that are kept of each. */
export const MAX_ENDED_KEYS = 20;
/** The maximum number of items in one `leases.ofDeletions`. */
export const MAX_LOOKUPS = 100;

/** etcd does not report why a lease has ended. `services/leases/lease-end.ts` lists the evidence for each cause. */
export type EndCause =
  | 'expired'
  | 'revoked'
  /** The lease has expired or was revoked. */
  | 'ended';

export interface EndedKey {
  key: Uint8Array;
  /** A revision at which the key existed with the lease. */
  revision: number;
  /** Set if a client is known to have deleted the key, or written it without the lease, before the lease ended. */
  leftEarlier?: 'deleted' | 'detached' | undefined;
}

/** Times are in Unix milliseconds. */
export interface EndedLease {
  id: string;
  cause: EndCause;
  /** When the lease was last seen to exist; null if it never was. */
  lastSeenAtMs: number | null;
  /** When it was first found to be gone. */
  goneAtMs: number;
  /** When it was last seen renewing; null if it never was. */
  renewedAtMs: number | null;
  /** Set if the observation has had a gap since that renewal, so there may have been later ones. */
  mayHaveRenewedLater?: true;
  /** 0 if it is unknown. */
  grantedTtl: number;
  /** The first of its last known keys. */
  keys: EndedKey[];
  keyCount: number;
  /** See LeaseRow. */
  folder?: Uint8Array | undefined;
  /** Its times are relative to `lastSeenAtMs`. It is present only if the lease was observed and requested by its ID. */
  history?: LeaseHistory;
}

export interface Deletion {
  key: Uint8Array;
  revision: number;
  /** The lease that the key had, or null for none. If it is absent, the key's previous version is read. */
  lease?: string | null | undefined;
}

export interface DeletedKeyLease {
  /** Null if the key had no lease. */
  id: string | null;
  /** Null without a lease, and if the lease cannot be read. */
  state: EndCause | 'exists' | null;
  /** The lease is known to have existed after the deletion, so a request deleted the key itself. */
  hasOutlivedKey: boolean;
  /** When the lease was last seen renewing, in Unix milliseconds; null if it never was. */
  renewedAtMs: number | null;
  /** See EndedLease. */
  mayHaveRenewedLater?: true;
}

export type LastRenewal = Pick<DeletedKeyLease, 'renewedAtMs' | 'mayHaveRenewedLater'>;
