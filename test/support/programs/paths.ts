// The cache folder, which all checkouts share, and searches for files.
import { accessSync, constants, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join, resolve } from 'node:path';

const { TEST_CACHE_DIR, XDG_CACHE_HOME } = process.env;
const CACHE = TEST_CACHE_DIR || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'raftdeck');

export const inCache = (...parts: string[]): string => resolve(CACHE, ...parts);

/** Returns whether this user may run the file. A file that Java runs only needs to be readable. */
export function isRunnable(path: string): boolean {
  try {
    accessSync(path, path.endsWith('.jar') ? constants.R_OK : constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Returns every executable of this name on PATH, in order. */
export function allOnPath(name: string): string[] {
  const file = process.platform === 'win32' ? `${name}.exe` : name;
  const dirs = (process.env.PATH ?? '').split(delimiter).filter((dir) => dir !== '');
  return dirs.map((dir) => resolve(dir, file)).filter(isRunnable);
}

function namesIn(dir: string): string[] {
  try {
    return readdirSync(dir).sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
  } catch {
    return [];
  }
}

/** Expands one `*` per path segment, highest version first. Segments without it are not checked. */
export function expand(pattern: string): string[] {
  if (!pattern.includes('*')) return [pattern];
  const [start = '', end] = basename(pattern).split('*');
  const matches = (name: string) => name.startsWith(start) && name.endsWith(end ?? '');
  return expand(dirname(pattern)).flatMap((dir) =>
    (end === undefined ? [start] : namesIn(dir).filter(matches)).map((name) => join(dir, name)),
  );
}
