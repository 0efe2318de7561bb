import { realpathSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join } from 'node:path';

/** fnm and package managers add links that last only as long as one shell or script. */
const SHORT_LIVED = /fnm_multishells|node_modules|[/\\](yarn--|xfs-)/;

/**
 * Returns a link to this Node.js on PATH, if there is one. Homebrew deletes the versioned folder in an upgrade, and
 * points the link at the new one.
 */
export function stableNodePath(
  program: string = process.execPath,
  path: string = process.env.PATH ?? '',
): string {
  const links = path.split(delimiter).map((folder) => join(folder, basename(program)));
  const isStableLink = (link: string) =>
    isAbsolute(link) && link !== program && !SHORT_LIVED.test(link) && targetOf(link) === program;
  return links.find(isStableLink) ?? program;
}

function targetOf(link: string): string | null {
  try {
    return realpathSync(link);
  } catch {
    return null;
  }
}
