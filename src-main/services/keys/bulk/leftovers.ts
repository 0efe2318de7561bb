/** Deletes the copies of imported files that a crashed app or a killed command left behind. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { cleanUp, sweepDiscarded } from '#base/fs/clean-up.ts';
import { namesIn } from '#base/fs/entries.ts';
import type { Logger } from '#base/logger.ts';
import {
  isAbandonedScratch,
  isScratchName,
  sweepScratchFolders,
} from '../../shared/scratch-folder.ts';
import { findClaimant, listsBelow, pathsIn } from './operation-claim.ts';
import { STAGING_FOLDER } from './staging-folder.ts';

/** Call this at startup. It skips the files of running processes. Failures are only logged. */
export async function sweepLeftovers(dataDir: string, logger: Logger): Promise<void> {
  const report = (error: unknown) => {
    logger.warn('cannot delete a temporary copy of an import', { error: errorMessage(error) });
  };
  await sweepScratchFolders().catch(report);
  await sweepDiscarded(join(dataDir, 'operations'));
  const lists = [
    ...pathsIn(join(dataDir, 'operations')).flatMap(listsBelow),
    ...pathsIn(join(dataDir, 'addresses')).flatMap((dir) => pathsIn(join(dir, 'operations'))),
  ];
  for (const folder of lists) await sweepOperations(folder).catch(report);
}

async function sweepOperations(folder: string): Promise<void> {
  const names = namesIn(folder);
  const staging = join(folder, STAGING_FOLDER);
  const staged = namesIn(staging);
  for (const name of staged) {
    // Early versions used other names, and staged a file only while they had locked the data folder.
    const isAbandoned = !isScratchName(name) || (await isAbandonedScratch(staging, name));
    if (isAbandoned) await cleanUp(join(staging, name));
  }
  if ((await findClaimant(folder)) !== undefined) return;
  // An import's keys are saved just before its journal is created. Earlier releases also left pending writes behind.
  const orphans = names.filter(
    (name) =>
      /^b\d+\.(import|journal\.pending)/.test(name) &&
      !existsSync(join(folder, name.replace(/\..*/, '.journal'))),
  );
  for (const name of orphans) await cleanUp(join(folder, name));
}
