import type { Backend, CurrentPrincipal } from '../backend.ts';
import { grantLease } from '../lease.ts';

/** The TTL of etcd's sessions, in seconds. */
const SESSION_TTL = 60;

/**
 * Returns the caller's lease, or grants a new one if it is 0. As in etcd, the new lease is never renewed, even while
 * the call waits. A client that needs more than a minute must pass its own lease, or renew this one using the ID at the
 * end of its key.
 */
export async function sessionLease(
  backend: Backend,
  lease: bigint,
  principal: CurrentPrincipal,
): Promise<bigint> {
  if (lease !== 0n) return lease;
  const ID = backend.nextLeaseId();
  await grantLease(backend, { ID, TTL: SESSION_TTL }, principal());
  return ID;
}
