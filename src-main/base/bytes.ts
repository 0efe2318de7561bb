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

/** Converts a key to a unique string, one character per byte. */
export function nameOf(key: Uint8Array): string {
  const bytes = Buffer.isBuffer(key) ? key : Buffer.from(key.buffer, key.byteOffset, key.length);
  return bytes.toString('latin1');
}

/** The inverse of `nameOf`. */
export function keyOf(name: string): Buffer {
  return Buffer.from(name, 'latin1');
}

/** A 64-bit id as etcd's tools print it: lower-case hex without leading zeros. */
export function idToHex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}
