import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The folder with package.json, resources and dist: the checkout, or the packaged app's archive.
 * Found from this file's place, which differs between the source and the build.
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
