/** Splits a list into batches of at most `maxBytes`. A larger item gets its own batch. */
export function batches<T>(
  list: readonly T[],
  bytesOf: (item: T) => number,
  maxBytes: number,
): T[][] {
  const parts: T[][] = [];
  let freeBytes = 0;
  for (const item of list) {
    const bytes = bytesOf(item);
    if (parts.length === 0 || bytes > freeBytes) {
      parts.push([]);
      freeBytes = maxBytes;
    }
    parts.at(-1)?.push(item);
    freeBytes -= bytes;
  }
  return parts;
}
