/** Below this length a loop is faster than the native call (measured on Node 20). */
const LOOP_LIMIT_BYTES = 64;

/** Compares keys in the byte order of the tables. Equivalent to `compareBytes`, but optimized for the hot path. */
export function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const shorter = Math.min(a.length, b.length);
  if (shorter > LOOP_LIMIT_BYTES) return Buffer.compare(a, b);
  for (let i = 0; i < shorter; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
