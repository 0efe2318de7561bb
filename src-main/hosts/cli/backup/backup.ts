import { CodedError, errorMessage, hasCode, systemErrorCode } from '#base/errors.ts';
import type { BackupRecord } from '#contract/backups/backups.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { BackupFolder } from '#services/backups/backup-folder.ts';
import {
  backupRecordFile,
  readBackupRecord,
  updateBackupRecord,
} from '#services/backups/backup-record.ts';
import { refineLineage } from '#services/backups/origins.ts';
import { type Evidence, prune } from '#services/backups/prune.ts';
import { SeriesRecord } from '#services/backups/series-record.ts';
import { recordWarning } from '#services/backups/series-warning.ts';
import { compareSnapshots } from '#services/snapshots/check.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { overviewOfMembers, overviewWhere } from '../clusters/cluster-state.ts';
import { Deadline } from '../deadline.ts';
import { shellQuote } from '../environment.ts';
import { countKeys } from '../keys/bulk/operation.ts';
import { EXIT_OK, EXIT_WARNING, jsonLine, type Output, UsageError } from '../output/output.ts';
import { suggest } from '../suggested-command.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { defaultCluster } from '../target/default-cluster.ts';
import { downloadBackup, type NewBackup } from './backup-download.ts';
import {
  recentBackup,
  recentBackupOfUnreachable,
  reportNotDue,
  type Schedule,
} from './backup-due.ts';

/** The overview has the ID of a cluster that responds within this time. */
const ID_WAIT_MS = 3_000;

/**
 * A schedule continues during an upgrade, so a backup runs through any open app from this version on.
 * app-version.server.test.ts lists the requests that must therefore keep their form.
 */
const OLDEST_APP = '0.12.0';

export interface BackupFlags extends ClusterFlags {
  /** An absolute path. */
  to: string;
  /** The members to save individually; see member-backup.ts. */
  node?: string[];
  keep?: number;
  /** In hours. */
  every?: number;
  /** In seconds. */
  timeout: number;
  checkHistory?: true;
  acceptNewHistory?: true;
  json?: true;
}

interface Result extends NewBackup {
  deleted: string[];
  /** The command that accepts the new history, if older backups were kept because of it. */
  acceptCommand?: string;
}

/** A cluster's backups in the chosen folder. */
interface Series {
  folder: BackupFolder;
  /** The names of the members that can serve a snapshot. */
  members: string[];
}

export async function runBackup(flags: BackupFlags, output: Output): Promise<number> {
  if (flags.every !== undefined && (flags.cluster ?? defaultCluster(flags)) === undefined) {
    const hint = 'save the connection with raftdeck connections add, and pass --cluster';
    throw new UsageError('--every needs a saved cluster', hint);
  }
  const startedMs = Date.now();
  const dataDir = flags.dataDir ?? defaultDataDir();
  let savedId: string | undefined;
  let series: Series | undefined;
  const onSaved = ({ id }: { id: string }): void => {
    savedId = id;
  };
  const warnUnrecorded = (error: unknown): void => {
    output.err(`Warning: cannot record the result for the app: ${errorMessage(error)}\n`);
  };
  const record = async (change: Partial<BackupRecord>): Promise<void> => {
    if (savedId === undefined) return;
    await updateBackupRecord(backupRecordFile(dataDir, savedId), change).catch(warnUnrecorded);
  };
  /** Returns null if the backup is unconditional. */
  const scheduleOf = async (signal: AbortSignal): Promise<Schedule | null> => {
    if (flags.every === undefined || flags.acceptNewHistory || savedId === undefined) return null;
    const known = await readBackupRecord(backupRecordFile(dataDir, savedId));
    return { hours: flags.every, dataDir, record: known, signal };
  };
  const backUpIfDue = async (target: Target, signal: AbortSignal) => {
    series = await findSeries(target, savedId, flags);
    const schedule = await scheduleOf(signal);
    const recent = schedule && (await recentBackup(target, series.folder, schedule));
    return recent ? { recent } : backUp(target, series, flags, signal);
  };
  const deadline = backupDeadline(flags);
  const connection = { ...flags, deadlines: [deadline], onSaved, oldestApp: OLDEST_APP };
  try {
    const outcome = await withCluster(connection, output, (target) =>
      backUpIfDue(target, deadline.signal),
    );
    if ('recent' in outcome) return reportNotDue(outcome.recent, flags, output);
    const { isGood, ...result } = outcome;
    const { file, atMs, bytes, warnings, acceptCommand } = result;
    const backup = { file, atMs, bytes, keep: flags.keep ?? null };
    const warning = { file, atMs, message: warnings.join('; '), acceptCommand };
    if (warnings.length > 0 && series !== undefined && savedId !== undefined) {
      await recordWarning(dataDir, series.folder.series, warning).catch(warnUnrecorded);
    }
    // The app proposes `last` for a restore, so a stale backup or one of a wiped cluster must not replace it.
    await record(
      isGood
        ? { last: backup, failure: null, warning: warnings.length > 0 ? warning : undefined }
        : { failure: null, warning },
    );
    print(result, atMs - startedMs, flags, output);
    return result.warnings.length === 0 ? EXIT_OK : EXIT_WARNING;
  } catch (error) {
    const schedule = series ? null : await scheduleOf(AbortSignal.timeout(flags.timeout * 1_000));
    const recent = schedule && (await recentBackupOfUnreachable(flags.to, schedule));
    if (recent) return reportNotDue(recent, flags, output);
    const message = errorMessage(error);
    await record({ failure: { atMs: Date.now(), message } });
    if (flags.json) output.out(failureLine(error));
    throw error;
  }
}

/** Identifies the cluster, whose ID is part of the names of its backups. */
async function findSeries(
  target: Target,
  savedId: string | undefined,
  { to, every }: BackupFlags,
): Promise<Series> {
  const { client, clusterId } = target;
  let overview = await overviewOfMembers(client, clusterId);
  const wasIdentified = overview.clusterIdHex !== null;
  if (!wasIdentified || every !== undefined) {
    // A request fails with the reason, such as a wrong password, or waits for a slow tunnel. It also makes a running
    // app notice that the address now leads to another cluster.
    await client.call('members.list', { clusterId }).catch((error: unknown) => {
      if (!wasIdentified) throw error;
    });
    overview = await overviewWhere(
      client,
      clusterId,
      ID_WAIT_MS,
      (one) => one.clusterIdHex !== null,
    );
  }
  const folder = clusterFolder(target, savedId, overview, to);
  return { folder, members: overview.nodes.map(({ name }) => name) };
}

/** Returns the series of the cluster's backups in a folder. */
export function clusterFolder(
  { byAddress = '' }: Target,
  savedId: string | undefined,
  { cluster, clusterIdHex }: { cluster: { name: string }; clusterIdHex: string | null },
  to: string,
): BackupFolder {
  const addresses = () => byAddress.split(',').map((url) => parseEndpoint(url).address);
  const label = savedId === undefined ? (addresses().sort()[0] as string) : cluster.name;
  return new BackupFolder(to, label, `${savedId ?? ''} ${clusterIdHex ?? ''}`);
}

async function backUp(
  target: Target,
  { folder, members }: Series,
  flags: BackupFlags,
  signal: AbortSignal,
): Promise<Result & { isGood: boolean }> {
  const { to, keep } = flags;
  const record = await SeriesRecord.read(flags.dataDir ?? defaultDataDir(), folder.series);
  if (!flags.acceptNewHistory) await requireSameFolder(record, flags);
  const { origin, permanentKeys, ...backup } = await downloadBackup(
    target,
    members,
    folder,
    signal,
  ).catch((error: unknown) => {
    throw asFolderError(error, to);
  });
  const result = { ...backup, deleted: [], isGood: backup.warnings.length === 0 };
  await record.add(backup.file, { origin, permanentKeys });
  if (!result.isGood) return result;
  try {
    if (flags.acceptNewHistory) await folder.accept(backup.file);
    if (keep === undefined && !flags.checkHistory) return result;
    const kept = keep ?? Number.POSITIVE_INFINITY;
    const { needsAcceptance, ...pruned } = await prune(
      folder,
      backup.file,
      kept,
      evidenceOf(record, signal),
    );
    if (!needsAcceptance) return { ...result, ...pruned };
    const keepFlag = keep === undefined ? '' : ` --keep ${keep}`;
    const acceptCommand = `${suggest(['backup'], target.again)} --to ${shellQuote(to)}${keepFlag} --accept-new-history`;
    return { ...result, ...pruned, acceptCommand, isGood: false };
  } catch (error) {
    return { ...result, warnings: [`cannot delete old backups: ${errorMessage(error)}`] };
  }
}

/** Without this check, the backups for an unmounted disk would fill the disk that holds its mount point. */
export async function requireSameFolder(
  record: SeriesRecord,
  { to, node }: BackupFlags,
): Promise<void> {
  const loss = await record.findLostFolder();
  if (loss === null) return;
  const state = loss === 'missing' ? 'no longer exists' : 'is on a disk that is no longer mounted';
  const message = `${to}, which held the last backup, ${state}`;
  const restart = loss === 'missing' ? 'create the folder' : 'add --accept-new-history once';
  const otherwise = node
    ? 'choose another folder'
    : `${restart} to start again without the old backups`;
  const hint = `mount its disk, or ${otherwise}`;
  throw new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
}

function evidenceOf(record: SeriesRecord, signal: AbortSignal): Evidence {
  return {
    originOf: (backup) => record.originOf(backup),
    countPermanentKeys: (backup) => record.countPermanentKeys(backup, signal),
    compare: async (older, newer) => {
      const lineage = await compareSnapshots(older, newer, signal);
      return refineLineage(lineage, record.originOf(older), record.originOf(newer));
    },
  };
}

/** Returns the line that --json prints for a failure. */
export function failureLine(error: unknown, more: { node?: string } = {}): string {
  const code = error instanceof CodedError ? error.code : 'Internal';
  return jsonLine({ ok: false, ...more, error: { code, message: errorMessage(error) } });
}

export function asFolderError(error: unknown, dir: string): unknown {
  const isUnwritable = hasCode(error, 'AlreadyExists');
  if (!isUnwritable && (error instanceof CodedError || !systemErrorCode(error))) return error;
  const message = `cannot write to ${dir}: ${errorMessage(error)}`;
  const hint = 'check that --to names a writable folder with enough free space';
  return new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
}

/** A scheduler starts no new run while one hangs. The deadline fails the download, which then cleans up. */
export function backupDeadline({ timeout }: BackupFlags): Deadline {
  return new Deadline(timeout * 1_000, 'the backup', 'check the connection, or raise --timeout');
}

function print(result: Result, durationMs: number, flags: BackupFlags, output: Output): void {
  const { file, bytes, node, revision, keys, deleted, warnings, acceptCommand } = result;
  for (const warning of warnings) output.err(`Warning: ${warning}.\n`);
  if (warnings.length > 0 && deleted.length === 0) output.err('No older backup was deleted.\n');
  if (acceptCommand !== undefined) {
    output.err(
      `hint: if the cluster has the right data, as after a deliberate restore or wipe, run: ${acceptCommand}\n`,
    );
  }
  const lines = flags.json
    ? [JSON.stringify({ ok: true, ...result, durationMs })]
    : [
        `Saved ${bytes} bytes from ${node} to ${file}`,
        `Verified ${countKeys(keys)} at revision ${revision}`,
        ...deleted.map((old) => `Deleted ${old}`),
      ];
  output.out(`${lines.join('\n')}\n`);
}
