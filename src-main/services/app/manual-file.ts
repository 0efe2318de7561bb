import { join } from 'node:path';
import { MANUAL_PATH } from '#contract/app/shared.ts';
import { packageRoot } from './package-root.ts';

/** Returns the path of the built manual. A desktop package has it outside its archive, which a browser cannot read. */
export function manualFile(): string {
  const root = packageRoot().replace(/\bapp\.asar$/, 'app.asar.unpacked');
  return join(root, 'dist', 'renderer', MANUAL_PATH);
}
