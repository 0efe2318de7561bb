const SLASH = 0x2f;
/** A key's separator is the first of these that it has after its first character. */
const SEPARATORS = ['/', ':', '|', '.', '-', '_'];

/** Returns the folders of a key, outermost first, each with its final separator. The root is not among them. */
export function foldersOfName(name: string): string[] {
  const separator = SEPARATORS.find((one) => name.includes(one, 1));
  const folders: string[] = [];
  for (let end = 2; end <= name.length; end++) {
    if (name[end - 1] === separator) folders.push(name.slice(0, end));
  }
  return folders;
}

/** Returns the bytes that both keys start with. */
export function sharedPrefix(a: Uint8Array, b: Uint8Array): Uint8Array {
  const differsAt = a.findIndex((byte, i) => byte !== b[i]);
  return Uint8Array.from(differsAt < 0 ? a : a.subarray(0, differsAt));
}

/** Returns the deepest folder that contains both keys, with its final slash. It is empty if they share none. */
export function sharedFolder(a: Uint8Array, b: Uint8Array): Uint8Array {
  const shared = sharedPrefix(a, b);
  return shared.slice(0, shared.lastIndexOf(SLASH) + 1);
}
