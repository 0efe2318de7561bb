/**
 * Remembers the latest warning of each series in each folder, so that `backup --every` repeats it until the next
 * backup. The connection's record cannot do that, because a backup to another folder replaces it.
 */
import { createHash } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { ifMissing } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';

const warningSchema = z.object({ name: z.string(), message: z.string() });

function fileOf(dataDir: string, series: string): string {
  const id = createHash('sha256').update(series).digest('hex').slice(0, 16);
  return join(dataDir, 'backups', 'warnings', `${id}.json`);
}

export async function recordWarning(
  dataDir: string,
  series: string,
  { file: backup, message }: { file: string; message: string },
): Promise<void> {
  const file = fileOf(dataDir, series);
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFileAtomic(file, `${JSON.stringify({ name: basename(backup), message })}\n`);
}

/** Returns the warning that a backup was saved with, if any. Throws if the record is unreadable. */
export async function warningOf(
  dataDir: string,
  series: string,
  backup: string,
): Promise<string | undefined> {
  const text = await readFile(fileOf(dataDir, series), 'utf8').catch(ifMissing(null));
  if (text === null) return undefined;
  const { name, message } = warningSchema.parse(JSON.parse(text));
  return name === basename(backup) ? message : undefined;
}
