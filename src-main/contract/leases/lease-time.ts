/** The largest TTL that etcd grants. */
export const MAX_TTL_SECONDS = 9_000_000_000;

/** The times of an existing lease, in seconds. */
export interface LeaseTime {
  /** The time left; 0 if the lease is overdue. */
  ttl: number;
  grantedTtl: number;
  /** Present if the lease expired this long ago, but the server has not yet revoked it and deleted its keys. */
  overdueSeconds?: number;
}
