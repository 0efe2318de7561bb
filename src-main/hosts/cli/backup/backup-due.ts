/** Implements `raftdeck backup --every`, which lets a frequent schedule make up for a missed run. */
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { backupRecordFile, readBackupRecord } from '#services/backups/backup-record.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { findCluster } from '../clusters/cluster-state.ts';
import { withDataFolder } from '../data-folder.ts';
import { EXIT_OK, EXIT_WARNING, type Output, UsageError } from '../output/output.ts';

const HOUR_MS = 3_600_000;

interface Flags {
  cluster?: string | undefined;
  dataDir?: string | undefined;
  to: string;
  acceptNewHistory?: true;
  json?: true;
}

interface RecentBackup {
  file: string;
  atMs: number;
  /** Set if the backup was saved with a warning. */
  message?: string;
  bytes?: number;
}

/** Returns the cluster's newest backup if it makes another one unnecessary. Throws UsageError. */
export async function recentBackup(flags: Flags, hours: number): Promise<RecentBackup | undefined> {
  const { cluster, dataDir = defaultDataDir() } = flags;
  if (cluster === undefined) {
    const hint = 'save the connection with raftdeck connections add, and pass --cluster';
    throw new UsageError('--every needs a saved cluster', hint);
  }
  if (flags.acceptNewHistory) return undefined;
  const { id } = await withDataFolder({ dataDir }, async (client) =>
    findCluster(await client.call('clusters.list', {}), cluster),
  );
  const { last, warning } = await readBackupRecord(backupRecordFile(dataDir, id));
  const newest: RecentBackup | null = warning ?? last;
  if (newest === null || dirname(newest.file) !== flags.to) return undefined;
  const ageMs = Date.now() - newest.atMs;
  // Rounding keeps the time of day from drifting by one run every day.
  if (ageMs < 0 || Math.round(ageMs / HOUR_MS) >= hours) return undefined;
  const size = (await stat(newest.file).catch(() => null))?.size;
  return size !== undefined && size === (newest.bytes ?? size) ? newest : undefined;
}

export function reportNotDue(
  { file, atMs, message }: RecentBackup,
  { json }: Flags,
  output: Output,
): number {
  // cron mails any output, so there is none unless something is wrong.
  if (json) output.out(`${JSON.stringify({ ok: true, isDue: false, file, atMs })}\n`);
  if (message === undefined) return EXIT_OK;
  output.err(`Warning: no backup is due, but ${file} was saved with a warning: ${message}\n`);
  return EXIT_WARNING;
}
