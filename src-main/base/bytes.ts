import { prefixRangeEnd } from './byte-order.ts';

export { compareBytes, equalBytes, startsWith } from './byte-order.ts';

/** The keys from `key` up to, but excluding, `end`. An end of one zero byte means the end of the key space. */
export interface KeyRange {
  key: Buffer;
  end: Buffer;
}

/** Returns `prefixRangeEnd` as a Buffer. */
export function prefixEnd(prefix: Uint8Array): Buffer {
  return Buffer.from(prefixRangeEnd(prefix));
}

/** The key right after `key` in byte order. */
export function successor(key: Uint8Array): Buffer {
  const next = Buffer.alloc(key.length + 1);
  next.set(key, 0);
  return next;
}

/** A 64-bit id as etcd's tools print it: lower-case hex without leading zeros. */
export function idToHex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}
