import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** A build reads these folders, except for their tests, and such files at the top level. */
const SOURCES = ['src-main', 'src-renderer', 'resources', 'docs'];
const TOP_FILES = /^LICENSE$|\.(json|md|[cm]?[jt]s)$/;

/** Returns whether no source is newer than the file that the last complete build wrote. */
export function isBuilt(root: string, stamp: string): boolean {
  const builtMs = statSync(stamp, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const isNewer = (path: string) => statSync(path).mtimeMs > builtMs;
  // A folder's own mtime changes when a file is removed.
  const hasChanged = (folder: string): boolean =>
    isNewer(folder) ||
    readdirSync(folder, { withFileTypes: true }).some((entry) => {
      const path = `${folder}/${entry.name}`;
      return entry.isDirectory() ? hasChanged(path) : !path.endsWith('.test.ts') && isNewer(path);
    });
  const files = readdirSync(root).filter((name) => TOP_FILES.test(name));
  return (
    !files.some((name) => isNewer(join(root, name))) &&
    !SOURCES.some((name) => hasChanged(join(root, name)))
  );
}
