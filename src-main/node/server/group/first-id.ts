/**
 * Returns the start of an id sequence that no other member or earlier process uses. As in etcd's idutil, it has 16 bits
 * of the member id, 40 bits of the start time and an 8-bit counter that overflows into the time.
 */
export function firstId(memberId: bigint, startMs: number): bigint {
  const member = BigInt.asUintN(16, memberId) << 48n;
  return member | (BigInt.asUintN(40, BigInt(Math.floor(startMs))) << 8n);
}
