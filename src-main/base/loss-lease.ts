/**
 * A lease exists for each response that is to be lost. Only one revocation of a lease succeeds, so the members lose
 * exactly one response between them, and no revision is used up. The IDs of these leases start with the bytes "raft".
 */
import { randomInt } from 'node:crypto';

/** The ID for callers that name none. It spells "raftdeck". */
export const LOSS_LEASE = 0x726166746465636bn;

export function newLossLease(): bigint {
  return ((LOSS_LEASE >> 32n) << 32n) | BigInt(randomInt(2 ** 32));
}

export function isLossLease(id: bigint): boolean {
  return id >> 32n === LOSS_LEASE >> 32n;
}
