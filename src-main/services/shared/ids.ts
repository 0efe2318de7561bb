import { idToHex } from '#base/bytes.ts';

/** Parses a lease or member ID in hex without 0x. The contract has already validated it. */
export function hexToId(hex: string): bigint {
  return BigInt(`0x${hex}`);
}

/** Leases are int64 on the wire. */
export function hexToLease(hex: string): bigint {
  return BigInt.asIntN(64, hexToId(hex));
}

/** Returns null for 0, which means no lease. */
export function leaseToHex(lease: bigint): string | null {
  return lease === 0n ? null : idToHex(lease);
}
