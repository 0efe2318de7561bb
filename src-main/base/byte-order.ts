/** The order of keys. The renderer shares this module, so it must work without Node's Buffer. */

/** Up to this length a loop is faster than the native call. */
const LOOP_LIMIT_BYTES = 64;

/** Undefined in a browser. */
const nativeCompare = (globalThis as { Buffer?: { compare(a: Uint8Array, b: Uint8Array): number } })
  .Buffer?.compare;

/** Compares bytewise, as LMDB and etcd order keys. Returns a negative number, zero or a positive number. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shorter = Math.min(a.length, b.length);
  if (shorter > LOOP_LIMIT_BYTES && nativeCompare !== undefined) return nativeCompare(a, b);
  for (let i = 0; i < shorter; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compareBytes(a, b) === 0;
}

export function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return bytes.length >= prefix.length && equalBytes(bytes.subarray(0, prefix.length), prefix);
}

/**
 * Returns the exclusive end of a prefix's range, as etcd's clients compute it: the last byte below 0xff is incremented.
 * If there is none, the result is a zero byte, which means the end of the key space.
 */
export function prefixRangeEnd(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return Uint8Array.of(0);
  const end = new Uint8Array(prefix.subarray(0, last + 1));
  end[last] = (prefix[last] as number) + 1;
  return end;
}
