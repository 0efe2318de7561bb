import { readdir, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';

const MAX_DEPTH = 8;
const LINE = /^\s*(host|include)(?:\s+|\s*=\s*)(.+?)\s*$/gim;

/** Lists the host aliases of ~/.ssh/config in file order, without wildcard patterns. */
export async function sshHosts(
  path = join(homedir(), '.ssh', 'config'),
  depth = 0,
): Promise<string[]> {
  // The file is optional.
  const text = await readFile(path, 'utf8').catch(() => '');
  const found: string[] = [];
  for (const [, keyword = '', value = ''] of text.matchAll(LINE)) {
    const words = (value.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
    if (keyword.toLowerCase() === 'host')
      found.push(...words.filter((word) => !/[*?!]/.test(word)));
    else if (depth < MAX_DEPTH) {
      for (const word of words) found.push(...(await included(word, dirname(path), depth + 1)));
    }
  }
  return [...new Set(found)];
}

/** Lists the hosts of an Include directive. A relative path is resolved against `dir`. */
async function included(word: string, dir: string, depth: number): Promise<string[]> {
  const pattern = resolve(dir, word.replace(/^~(?=\/)/, homedir()));
  const names = await matching(pattern);
  return (await Promise.all(names.map((name) => sshHosts(name, depth)))).flat();
}

/** Expands wildcards in the last path segment only, which covers the usual "config.d/*". */
async function matching(pattern: string): Promise<string[]> {
  if (!pattern.includes('*')) return [pattern];
  const parts = basename(pattern)
    .split('*')
    .map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
  const wanted = new RegExp(`^${parts.join('.*')}$`);
  const names = await readdir(dirname(pattern)).catch(() => []);
  return names
    .filter((name) => wanted.test(name))
    .sort()
    .map((name) => join(dirname(pattern), name));
}
