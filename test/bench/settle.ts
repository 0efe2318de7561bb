import { LeaseGrantRequest } from '#proto/etcd/rpc.ts';
import { type Address, callOnce } from './client/call.ts';
import { framed, Path } from './client/messages.ts';

/** Longer than etcd's backend commit interval. */
const COMMIT_MS = 250;
const LEASE_SECONDS = 60;

/**
 * Lets a server settle after a burst of puts. etcd 3.4 copies its read buffer for each range, and the buffer keeps the
 * size of the last burst until a batch without puts is committed. Until then a range costs five times the usual CPU
 * time. All servers get the same treatment.
 */
export async function settle(address: Address): Promise<void> {
  const request = framed(
    LeaseGrantRequest.encode(LeaseGrantRequest.fromPartial({ TTL: LEASE_SECONDS })).finish(),
  );
  for (let i = 0; i < 3; i++) {
    await callOnce(address, Path.leaseGrant, request);
    await new Promise((resolve) => setTimeout(resolve, COMMIT_MS));
  }
}
