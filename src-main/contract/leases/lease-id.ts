/**
 * Reads and prints lease IDs. It has no schemas, so that the renderer can use it.
 *
 * A lease ID is a signed 64-bit integer. The contract and JSON output spell it as unsigned hex without leading zeros,
 * which is the "canonical" spelling here. etcdctl prints it as signed hex, padded to 16 characters, or in decimal with
 * `-w json` and `-w fields`.
 */

const HEX = /^(-?)(?:0x)?([0-9a-f]{1,16})$/;
const DECIMAL = /^-?[1-9][0-9]{0,18}$/;
const MIN_ID = -(2n ** 63n);
const PRINTED_CHARS = 16;

/**
 * Returns the canonical spelling of a lease ID, or null if the text is not one. A number of up to 16 digits is hex, as
 * it is for etcdctl. A longer one can only be decimal.
 */
export function parseLeaseId(text: string): string | null {
  return leaseIdReadings(text)[0] ?? null;
}

/**
 * Returns every lease ID that the text can mean, the hex reading first. Use this only to search: a write must not
 * depend on which leases happen to exist.
 */
export function leaseIdReadings(text: string): string[] {
  const typed = text.trim().toLowerCase();
  const ids: bigint[] = [];
  const [, sign, digits] = HEX.exec(typed) ?? [];
  if (digits !== undefined) {
    const id = sign === '-' ? -BigInt(`0x${digits}`) : BigInt(`0x${digits}`);
    if (id >= MIN_ID) ids.push(id);
  }
  if (DECIMAL.test(typed) && BigInt.asIntN(64, BigInt(typed)) === BigInt(typed)) {
    ids.push(BigInt(typed));
  }
  return [...new Set(ids.map((id) => BigInt.asUintN(64, id).toString(16)))];
}

/** Converts a canonical ID to the signed integer of etcd's API. */
export function hexToLease(id: string): bigint {
  return BigInt.asIntN(64, BigInt(`0x${id}`));
}

/** Spells a canonical ID as etcdctl prints and accepts it. Use this for all text that people read. */
export function formatLeaseId(id: string): string {
  const lease = hexToLease(id);
  if (lease >= 0n) return lease.toString(16).padStart(PRINTED_CHARS, '0');
  return `-${(-lease).toString(16).padStart(PRINTED_CHARS - 1, '0')}`;
}

/** Returns a test for canonical IDs that accepts any spelling of a complete ID, and any part of its hex spellings. */
export function leaseIdMatcher(query: string): (id: string) => boolean {
  const readings = leaseIdReadings(query);
  const part = query.trim().toLowerCase().replace(/^0x/, '');
  if (!/^-?[0-9a-f]*$/.test(part)) return (id) => readings.includes(id);
  return (id) => readings.includes(id) || id.includes(part) || formatLeaseId(id).includes(part);
}
