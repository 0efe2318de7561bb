import { lstatSync, rmSync, symlinkSync } from 'node:fs';

/**
 * Replaces a path with a link to itself, so that reads fail with ELOOP even for root, while deleting and replacing it
 * still work. The returned function reports whether the link is still in place.
 */
export function makeUnreadable(path: string): () => boolean {
  rmSync(path, { recursive: true, force: true });
  symlinkSync(path, path);
  return () => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
