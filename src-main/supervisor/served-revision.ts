/**
 * The highest revision that a cluster served before one of its resets, as a decimal number in the file served-revision.
 * Clients may still hold that revision, whatever the current data has.
 */
import { join } from 'node:path';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { setupMessage } from '#messages/setup.ts';
import { readText } from './certificates.ts';
import { supervisorError } from './errors.ts';

/** Stores the revision unless a higher one is stored, and returns the higher one. Throws DefinitionCorrupt. */
export async function recordServedRevision(clusterDir: string, revision: number): Promise<number> {
  const file = join(clusterDir, 'served-revision');
  const stored = (await readText(file))?.trim() ?? '0';
  if (!/^\d{1,16}$/.test(stored)) {
    const message = setupMessage('revisionUnreadable', { file });
    throw supervisorError('DefinitionCorrupt', message);
  }
  if (revision <= Number(stored)) return Number(stored);
  await writeFileAtomic(file, `${revision}\n`);
  return revision;
}
