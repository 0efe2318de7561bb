import { idToHex } from '#base/bytes.ts';

export { hexToLease } from '#contract/leases/lease-id.ts';

/** Parses a member ID in hex without 0x. The contract has already validated it. */
export function hexToId(hex: string): bigint {
  return BigInt(`0x${hex}`);
}

/** Returns null for 0, which means no lease. */
export function leaseToHex(lease: bigint): string | null {
  return lease === 0n ? null : idToHex(lease);
}
