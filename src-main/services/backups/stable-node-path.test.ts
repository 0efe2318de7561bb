import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { stableNodePath } from './stable-node-path.ts';

it("prefers a package manager's link to the versioned folder, but not a shell's own link", async () => {
  const root = realpathSync(await tempDir());
  const folders = ['Cellar', 'other', 'fnm_multishells', 'bin'].map((name) => join(root, name));
  for (const folder of folders) mkdirSync(folder);
  const [real = '', other = '', ...links] = folders.map((folder) => join(folder, 'node'));
  for (const file of [real, other]) writeFileSync(file, '');
  for (const link of links) symlinkSync(real, link);
  expect(stableNodePath(real, folders.join(delimiter))).toBe(links[1]);
  expect(stableNodePath(real, folders.slice(0, 3).join(delimiter))).toBe(real);
});
