/** Queries of the file system for which a missing or unreadable path is not an error. */
import { readdirSync, statSync } from 'node:fs';
import { orElse } from '../or-else.ts';

/** Returns no names for a missing or unreadable folder. */
export function namesIn(folder: string): string[] {
  return orElse(() => readdirSync(folder), []);
}

export function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}
