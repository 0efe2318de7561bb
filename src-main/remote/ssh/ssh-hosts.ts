import { glob, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const MAX_DEPTH = 8;
const LINE = /^[ \t]*(host|include)(?:[ \t]*=[ \t]*|[ \t]+)(.+?)\s*$/gim;

/** Lists the host aliases of ~/.ssh/config in file order, without wildcard patterns. */
export async function sshHosts(path = join(homedir(), '.ssh', 'config')): Promise<string[]> {
  return [...new Set(await hostsIn(path, dirname(path), new Set(), 0))];
}

/** Every relative Include is resolved against `base`, also in an included file. */
async function hostsIn(
  path: string,
  base: string,
  seen: Set<string>,
  depth: number,
): Promise<string[]> {
  if (seen.has(path) || depth > MAX_DEPTH) return [];
  seen.add(path);
  // The file is optional.
  const text = await readFile(path, 'utf8').catch(() => '');
  const found: string[] = [];
  for (const [, keyword = '', value = ''] of text.matchAll(LINE)) {
    for (const word of argumentsOf(value)) {
      if (keyword.toLowerCase() === 'include') {
        const files = await expand(word, base);
        for (const file of files) found.push(...(await hostsIn(file, base, seen, depth + 1)));
      } else if (!/[*?!]/.test(word)) found.push(word);
    }
  }
  return found;
}

/** An unquoted argument that starts with # begins a comment. */
function argumentsOf(value: string): string[] {
  const words = value.match(/"[^"]*"|'[^']*'|\S+/g) ?? [];
  const comment = words.findIndex((word) => word.startsWith('#'));
  return words.slice(0, comment < 0 ? undefined : comment).map((word) => word.replace(/["']/g, ''));
}

/** Expands the wildcards of an Include in lexical order, as ssh does. A folder's own name is never read as a pattern. */
async function expand(pattern: string, base: string): Promise<string[]> {
  const isInHome = pattern.startsWith('~/');
  const cwd = isInHome ? homedir() : base;
  const relative = isInHome ? `.${pattern.slice(1)}` : pattern;
  const paths = await Array.fromAsync(glob(relative, { cwd, followSymlinks: true }));
  return paths.map((path) => resolve(cwd, path)).sort();
}
