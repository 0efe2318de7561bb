/** Returns the longest common prefix of the keys that ends with a separator. */
export function commonFolder(keys: readonly Uint8Array[], separator: Uint8Array): Uint8Array {
  const [first, ...others] = keys;
  if (first === undefined) return new Uint8Array();
  let length = first.length;
  for (const key of others) {
    let same = 0;
    while (same < length && same < key.length && key[same] === first[same]) same += 1;
    length = same;
  }
  return first.subarray(0, lastEnd(first, separator, length));
}

/** Returns the offset after the last separator in the first `within` bytes, or 0 if there is none. */
function lastEnd(key: Uint8Array, separator: Uint8Array, within: number): number {
  if (separator.length === 0) return 0;
  for (let end = within; end >= separator.length; end--) {
    const at = end - separator.length;
    if (separator.every((byte, i) => key[at + i] === byte)) return end;
  }
  return 0;
}
