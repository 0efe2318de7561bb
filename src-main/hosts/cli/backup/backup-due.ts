/** Implements `raftdeck backup --every`, which lets a frequent schedule make up for a missed run. */
import { basename } from 'node:path';
import type { BackupRecord } from '#contract/backups/backups.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { BackupFolder } from '#services/backups/backup-folder.ts';
import { warningOf } from '#services/backups/series-warning.ts';
import { checkSnapshotFile } from '#services/snapshots/check.ts';
import { overviewWhere } from '../clusters/cluster-state.ts';
import { EXIT_OK, EXIT_WARNING, jsonLine, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';

const HOUR_MS = 3_600_000;
/** A running app reports the current revision within this time. */
const REVISION_WAIT_MS = 3_000;

export interface Schedule {
  hours: number;
  dataDir: string;
  /** The connection's record, which has the warning of a backup that 0.4.0 made. */
  record: BackupRecord;
  signal: AbortSignal;
}

export interface RecentBackup {
  file: string;
  atMs: number;
  revision: number;
  /** Set if the backup was saved with a warning. */
  message: string | undefined;
}

/** Returns the cluster's newest backup in the folder if it makes another one unnecessary. */
export async function recentBackup(
  { client, clusterId }: Target,
  folder: BackupFolder,
  schedule: Schedule,
): Promise<RecentBackup | undefined> {
  const recent = await verifiedNewest(folder, schedule);
  if (recent === undefined) return undefined;
  // A cluster that is behind its backup was wiped or restored, or is another cluster with the same ID.
  const isBehind = ({ revision }: ClusterOverview) => (revision ?? Infinity) < recent.revision;
  const overview = await overviewWhere(
    client,
    clusterId,
    REVISION_WAIT_MS,
    (one) => !isBehind(one),
  );
  return isBehind(overview) ? undefined : recent;
}

/**
 * Does the same for a cluster that cannot be reached, and so cannot be backed up anyway. The series is that of the
 * connection's last backup in any folder. A stopped cluster thus causes no error until its backup is due.
 */
export async function recentBackupOfUnreachable(
  dir: string,
  schedule: Schedule,
): Promise<RecentBackup | undefined> {
  const known = schedule.record.warning ?? schedule.record.last;
  return known ? verifiedNewest(BackupFolder.ofBackup(dir, known.file), schedule) : undefined;
}

/** Returns undefined, which makes a backup due, if anything about the newest backup cannot be verified. */
async function verifiedNewest(
  folder: BackupFolder,
  { hours, dataDir, record, signal }: Schedule,
): Promise<RecentBackup | undefined> {
  try {
    const nowMs = Date.now();
    const newest = await folder.newest(nowMs);
    // Rounding keeps the time of day from drifting by one run every day.
    if (!newest || Math.round((nowMs - newest.atMs) / HOUR_MS) >= hours) return undefined;
    const { hasChecksum, revision } = await checkSnapshotFile(newest.file, signal);
    if (!hasChecksum) return undefined;
    const isRecorded = basename(record.warning?.file ?? '') === basename(newest.file);
    const message = isRecorded
      ? record.warning?.message
      : await warningOf(dataDir, folder.series, newest.file);
    return { ...newest, revision, message };
  } catch {
    return undefined;
  }
}

export function reportNotDue(
  { file, atMs, message }: RecentBackup,
  { json }: { json?: true },
  output: Output,
): number {
  // cron mails any output, so there is none unless something is wrong.
  if (json) output.out(jsonLine({ ok: true, isDue: false, file, atMs }));
  if (message === undefined) return EXIT_OK;
  output.err(`Warning: no backup is due, but ${file} was saved with a warning: ${message}\n`);
  return EXIT_WARNING;
}
