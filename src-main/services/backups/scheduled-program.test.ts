import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { LAUNCHER_NODE, scheduledProgram, stableNodePath } from './scheduled-program.ts';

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

const node = { execPath: '/n/node', platform: 'linux', env: { PATH: '' }, versions: {} } as const;
const electron = { ...node, execPath: '/e/electron', versions: { electron: '1' } };
const launched = { ...electron, env: { [LAUNCHER_NODE]: '/n/node' } };

it
  .skipIf(process.platform === 'win32')
  .each<[string, string, Parameters<typeof scheduledProgram>[1], string | undefined]>([
    ['a browser', '/src', node, '/n/node /src/bin/raftdeck'],
    ['a window that the launcher opened', '/src', launched, '/n/node /src/bin/raftdeck'],
    [
      'Electron alone',
      '/src',
      electron,
      '/usr/bin/env ELECTRON_RUN_AS_NODE=1 /e/electron /src/bin/raftdeck',
    ],
    ['Electron alone on Windows', '/src', { ...electron, platform: 'win32' }, undefined],
    ['an installed app', '/opt/R/resources/app.asar', launched, '/opt/R/resources/bin/raftdeck'],
    ['npx', '/home/a/.npm/_npx/1f/node_modules/raftdeck', node, undefined],
    [
      'a quarantined app',
      '/private/var/T/AppTranslocation/1/d/R.app/app.asar',
      electron,
      undefined,
    ],
    ['a disk image', '/Volumes/Raftdeck 0.5.0/Raftdeck.app/app.asar', electron, undefined],
  ])('returns absolute paths that last, or none, for %s', (_, root, runtime, expected) => {
  expect(scheduledProgram(root, runtime)?.join(' ')).toBe(expected);
});
