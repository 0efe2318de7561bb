import { readFile, realpath } from 'node:fs/promises';
import { extname, isAbsolute, join, relative, sep } from 'node:path';
import { orElse } from '#base/or-else.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.ico': 'image/x-icon',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.map': 'application/json; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
  '.webmanifest': 'application/manifest+json',
  '.woff2': 'font/woff2',
};

export interface StaticFile {
  content: Buffer;
  type: string;
}

/** Serves the built renderer: only files below `root`, and only of known types. */
export class StaticFiles {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /** `pathname` is still URL-encoded. Returns null for any failure. */
  async read(pathname: string): Promise<StaticFile | null> {
    const path = toRelativePath(pathname);
    if (path === null) return null;
    const type = TYPES[extname(path).toLowerCase()];
    if (type === undefined) return null;
    try {
      const root = await realpath(this.#root);
      const file = await realpath(join(root, path));
      // A symbolic link must not lead out of the folder either.
      if (!isInside(root, file)) return null;
      return { content: await readFile(file), type };
    } catch {
      return null;
    }
  }
}

/** Returns null for path traversal in any encoding, hidden files and drive letters. */
export function toRelativePath(pathname: string): string | null {
  const decoded = orElse(() => decodeURIComponent(pathname), null);
  if (decoded === null) return null;
  if (!decoded.startsWith('/') || /[\0\\:]/.test(decoded)) return null;
  const parts = decoded.slice(1).split('/');
  if (parts.length === 1 && parts[0] === '') return 'index.html';
  return parts.some((part) => part === '' || part.startsWith('.')) ? null : parts.join('/');
}

function isInside(root: string, file: string): boolean {
  const path = relative(root, file);
  return path !== '' && path !== '..' && !path.startsWith(`..${sep}`) && !isAbsolute(path);
}
