import { existsSync, mkdirSync, utimesSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { ScratchFolder, sweepScratchFolders } from './scratch-folder.ts';

it('sweeps the folder of an exited process, but not that of another container, however old', async () => {
  const own = await new ScratchFolder().create();
  const exited = own.path.replace(`scratch-${process.pid}-`, 'scratch-999999999-');
  const foreign = exited.replace(/.{8}$/, '00000000');
  for (const path of [exited, foreign]) mkdirSync(path);
  utimesSync(foreign, 0, 0);
  onTestFinished(() => {
    own.dispose();
    cleanUpSync(foreign);
  });
  await sweepScratchFolders();
  expect([own.path, exited, foreign].map(existsSync)).toEqual([true, false, true]);
});
