/** The result of a saved cluster's latest backups, in `backups/ID.json`. The command writes it, and the app reads it. */
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import type { BackupRecord } from '#contract/backups/backups.ts';
import { isInSeriesOf } from './backup-folder.ts';

const recordSchema = z.object({
  last: z
    .object({ file: z.string(), atMs: z.number(), bytes: z.number(), keep: z.number().nullable() })
    .nullable(),
  failure: z.object({ atMs: z.number(), message: z.string() }).nullable(),
  warning: z
    .object({
      file: z.string(),
      atMs: z.number(),
      message: z.string(),
      acceptCommand: z.string().optional(),
    })
    .optional(),
});

export function backupRecordFile(dataDir: string, clusterId: string): string {
  return join(dataDir, 'backups', `${clusterId}.json`);
}

/** Treats a missing or invalid file as no backup, because the next run replaces it. */
export async function readBackupRecord(file: string): Promise<BackupRecord> {
  try {
    return recordSchema.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch {
    return { last: null, failure: null };
  }
}

/** Returns whether a cluster's record names this backup, or another one of its series. */
export async function isBackupOf(
  dataDir: string,
  clusterId: string,
  file: string,
): Promise<boolean> {
  const { last, warning } = await readBackupRecord(backupRecordFile(dataDir, clusterId));
  return [last, warning].some((backup) => backup && isInSeriesOf(backup.file, file));
}

export async function updateBackupRecord(
  file: string,
  change: Partial<BackupRecord>,
): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const record = { ...(await readBackupRecord(file)), ...change };
  await writeFileAtomic(file, `${JSON.stringify(record, null, 2)}\n`);
}
