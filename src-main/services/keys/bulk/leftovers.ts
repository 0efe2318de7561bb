/** Deletes the copies of imported files that a crashed app or a killed command left behind. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { cleanUp, sweepDiscarded } from '#base/fs/clean-up.ts';
import type { Logger } from '#base/logger.ts';
import { isScratchInUse, sweepScratchFolders } from '../../shared/scratch-folder.ts';
import { STAGING_FOLDER } from './import-staging.ts';
import { findClaimant, namesIn } from './operation-claim.ts';

/** Call this at startup. It skips the files of running processes. Failures are only logged. */
export async function sweepLeftovers(dataDir: string, logger: Logger): Promise<void> {
  const report = (error: unknown) => {
    logger.warn('cannot delete a temporary copy of an import', { error: errorMessage(error) });
  };
  await sweepScratchFolders().catch(report);
  await sweepDiscarded(join(dataDir, 'operations'));
  const own = pathsIn(join(dataDir, 'operations'));
  for (const folder of own) await sweepOperations(folder).catch(report);
  // Commands with their own connection have lists of their own.
  const ofCommands = [
    ...pathsIn(join(dataDir, 'addresses')),
    ...own.map((folder) => join(folder, 'command-line')),
  ];
  for (const commandDir of ofCommands) {
    for (const folder of pathsIn(join(commandDir, 'operations'))) {
      await sweepOperations(folder).catch(report);
    }
  }
}

async function sweepOperations(folder: string): Promise<void> {
  const names = namesIn(folder);
  const staging = join(folder, STAGING_FOLDER);
  const staged = namesIn(staging);
  if (findClaimant(folder) !== undefined) return;
  // An import's keys are saved just before its journal is created. Earlier releases do not remove pending writes.
  const orphans = names.filter(
    (name) =>
      /^b\d+\.(import|journal\.pending)/.test(name) &&
      !existsSync(join(folder, name.replace(/\..*/, '.journal'))),
  );
  const paths = [
    ...staged.filter((name) => !isScratchInUse(name)).map((name) => join(staging, name)),
    ...orphans.map((name) => join(folder, name)),
  ];
  for (const path of paths) await cleanUp(path);
}

function pathsIn(folder: string): string[] {
  return namesIn(folder).map((name) => join(folder, name));
}
