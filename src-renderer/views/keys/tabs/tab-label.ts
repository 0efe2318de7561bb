/** Returns the last segment of a key and, if other tabs end the same way, the folders that distinguish it. */
export function tabLabel(name: string, all: readonly string[]): { base: string; folders: string } {
  const own = segmentsFromEnd(name);
  const differences = new Set(
    all.map(segmentsFromEnd).map((other) => own.findIndex((part, i) => part !== other[i])),
  );
  const folders = own.filter((_, i) => i > 0 && differences.has(i)).reverse();
  return { base: own[0] ?? name, folders: folders.join('') };
}

function segmentsFromEnd(name: string): string[] {
  return name.split(/(?<=\/)/).reverse();
}
