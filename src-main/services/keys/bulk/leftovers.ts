/** Deletes the copies of imported files that a crashed app or a killed command left behind. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { cleanUp, sweepDiscarded } from '#base/fs/clean-up.ts';
import type { Logger } from '#base/logger.ts';
import { isScratchInUse, sweepScratchFolders } from '../../shared/scratch-folder.ts';
import { STAGING_FOLDER } from './import-staging.ts';

/** Call this at startup, while holding the lock of `dataDir`. Failures are only logged. */
export async function sweepLeftovers(dataDir: string, logger: Logger): Promise<void> {
  const report = (error: unknown) => {
    logger.warn('cannot delete a temporary copy of an import', { error: errorMessage(error) });
  };
  await sweepScratchFolders().catch(report);
  await sweepDiscarded(join(dataDir, 'operations'));
  const own = await pathsIn(join(dataDir, 'operations'));
  for (const folder of own) await sweepOperations(folder, () => false).catch(report);
  // Commands with their own connection have data folders of their own, and may be using them now.
  const ofCommands = [
    ...(await pathsIn(join(dataDir, 'addresses'))),
    ...own.map((folder) => join(folder, 'command-line')),
  ];
  for (const commandDir of ofCommands) {
    for (const folder of await pathsIn(join(commandDir, 'operations'))) {
      await sweepOperations(folder, isScratchInUse).catch(report);
    }
  }
}

async function sweepOperations(folder: string, isInUse: (name: string) => boolean): Promise<void> {
  const names = await namesIn(folder);
  const staging = join(folder, STAGING_FOLDER);
  const staged = await namesIn(staging);
  if (staged.some(isInUse)) return;
  // An import's keys are saved just before its journal is created. Earlier releases do not remove pending writes.
  const orphans = names.filter(
    (name) =>
      /^b\d+\.(import|journal\.pending)/.test(name) &&
      !names.includes(name.replace(/\..*/, '.journal')),
  );
  const paths = [
    ...staged.map((name) => join(staging, name)),
    ...orphans.map((name) => join(folder, name)),
  ];
  for (const path of paths) await cleanUp(path);
}

function namesIn(folder: string): Promise<string[]> {
  return readdir(folder).catch(() => []);
}

async function pathsIn(folder: string): Promise<string[]> {
  return (await namesIn(folder)).map((name) => join(folder, name));
}
