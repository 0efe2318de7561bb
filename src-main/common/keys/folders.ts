const SLASH = 0x2f;

/** Returns the deepest folder that contains both keys, with its final slash. It is empty if they share none. */
export function sharedFolder(a: Uint8Array, b: Uint8Array): Uint8Array {
  const differsAt = a.findIndex((byte, i) => byte !== b[i]);
  const shared = differsAt < 0 ? a : a.subarray(0, differsAt);
  return Uint8Array.from(shared.subarray(0, shared.lastIndexOf(SLASH) + 1));
}
