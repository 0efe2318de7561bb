import { existsSync, mkdirSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { makeScratchFolder, sweepScratchFolders } from './scratch-folder.ts';

it('sweeps the folder of an exited process, but not that of a process in another container', async () => {
  const own = await makeScratchFolder();
  const exited = own.replace(`scratch-${process.pid}-`, 'scratch-999999999-');
  const foreign = exited.replace(/.{8}$/, '00000000');
  for (const path of [exited, foreign]) mkdirSync(path);
  onTestFinished(() => [own, foreign].forEach(cleanUpSync));
  await sweepScratchFolders();
  expect([own, exited, foreign].map(existsSync)).toEqual([true, false, true]);
});
