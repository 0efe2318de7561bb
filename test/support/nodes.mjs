// Installs other Node versions from conda-forge.
import { dirname } from 'node:path';
import { ensureCondaProgram } from './conda.mjs';

/** Returns the folder with `node` and `npm` for a major version, or undefined if it is unavailable. */
export function nodeFolder(major) {
  if (process.versions.node.startsWith(`${major}.`)) return dirname(process.execPath);
  const npm = ensureCondaProgram(`node-${major}`, 'npm', `nodejs=${major}`);
  return npm === undefined ? undefined : dirname(npm);
}
