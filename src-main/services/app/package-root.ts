import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Returns the folder with package.json, resources and dist: the checkout, or the packaged app's archive. It searches
 * upwards, because this file's location differs between the source and the build.
 */
export function packageRoot(): string {
  let folder = import.meta.dirname;
  while (!existsSync(join(folder, 'resources'))) {
    const parent = dirname(folder);
    if (parent === folder) throw new Error(`no resources above ${import.meta.dirname}`);
    folder = parent;
  }
  return folder;
}
