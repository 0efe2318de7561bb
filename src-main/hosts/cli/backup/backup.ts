import { basename } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import type { BackupRecord } from '#contract/backups/backups.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { BackupFolder } from '#services/backups/backup-folder.ts';
import { backupRecordFile, updateBackupRecord } from '#services/backups/backup-record.ts';
import { recordOrigin, refineLineage } from '#services/backups/origins.ts';
import { prune } from '#services/backups/prune.ts';
import { compareSnapshots } from '#services/snapshots/check.ts';
import { defaultDataDir } from '#supervisor/data-dir.ts';
import { overviewOf } from '../clusters/cluster-state.ts';
import { shellQuote } from '../environment.ts';
import { countKeys } from '../keys/bulk/operation.ts';
import { type ClusterFlags, type Target, withCluster } from '../keys/target/cluster.ts';
import { EXIT_OK, EXIT_WARNING, type Output } from '../output/output.ts';
import { downloadBackup, type NewBackup } from './backup-download.ts';
import { recentBackup, reportNotDue } from './backup-due.ts';

export interface BackupFlags extends ClusterFlags {
  /** An absolute path. */
  to: string;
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

export async function runBackup(flags: BackupFlags, output: Output): Promise<number> {
  const recent = flags.every === undefined ? undefined : await recentBackup(flags, flags.every);
  if (recent !== undefined) return reportNotDue(recent, flags, output);
  const startedMs = Date.now();
  let savedId: string | undefined;
  const onSaved = ({ id }: { id: string }): void => {
    savedId = id;
  };
  const record = async (change: Partial<BackupRecord>): Promise<void> => {
    if (savedId === undefined) return;
    const file = backupRecordFile(flags.dataDir ?? defaultDataDir(), savedId);
    await updateBackupRecord(file, change).catch((error: unknown) => {
      output.err(`Warning: cannot record the result for the app: ${errorMessage(error)}\n`);
    });
  };
  try {
    const { isGood, ...result } = await withCluster(
      { ...flags, isLong: true, onSaved },
      output,
      (target) =>
        withinTimeout(target, flags.timeout, (signal) => backUp(target, savedId, flags, signal)),
    );
    const { file, atMs, bytes, warnings, acceptCommand } = result;
    const backup = { file, atMs, bytes, keep: flags.keep ?? null };
    const warning = { file, atMs, message: warnings.join('; '), acceptCommand };
    // The app proposes `last` for a restore, so a stale backup or one of a wiped cluster must not replace it.
    await record(
      isGood
        ? { last: backup, failure: null, warning: warnings.length > 0 ? warning : undefined }
        : { failure: null, warning },
    );
    print(result, atMs - startedMs, flags, output);
    return result.warnings.length === 0 ? EXIT_OK : EXIT_WARNING;
  } catch (error) {
    const message = errorMessage(error);
    await record({ failure: { atMs: Date.now(), message } });
    const code = error instanceof CodedError ? error.code : 'Internal';
    if (flags.json) output.out(`${JSON.stringify({ ok: false, error: { code, message } })}\n`);
    throw error;
  }
}

async function backUp(
  target: Target,
  savedId: string | undefined,
  flags: BackupFlags,
  signal: AbortSignal,
): Promise<Result & { isGood: boolean }> {
  const { client, clusterId, byAddress = '', again } = target;
  const { to, keep } = flags;
  let overview = await overviewOf(client, clusterId);
  if (overview.clusterIdHex === null) {
    // A request fails with the reason, such as a wrong password, or waits for a slow tunnel.
    await client.call('members.list', { clusterId });
    overview = await overviewOf(client, clusterId);
  }
  const { cluster, clusterIdHex } = overview;
  const addresses = () => byAddress.split(',').map((url) => parseEndpoint(url).address);
  const label = savedId === undefined ? (addresses().sort()[0] as string) : cluster.name;
  const folder = new BackupFolder(to, label, `${savedId ?? ''} ${clusterIdHex ?? ''}`);
  const members = overview.nodes.map(({ name }) => name);
  const { origin, ...backup } = await downloadBackup(target, members, folder, signal).catch(
    (error: unknown) => {
      throw asFolderError(error, to);
    },
  );
  const result = { ...backup, deleted: [], isGood: backup.warnings.length === 0 };
  const dataDir = flags.dataDir ?? defaultDataDir();
  const origins = await recordOrigin(dataDir, folder.series, { file: backup.file, origin });
  const compare = async (older: string, newer: string) => {
    const lineage = await compareSnapshots(older, newer, signal);
    return refineLineage(lineage, origins.get(basename(older)), origins.get(basename(newer)));
  };
  if (!result.isGood) return result;
  try {
    if (flags.acceptNewHistory) await folder.accept(backup.file);
    if (keep === undefined && !flags.checkHistory) return result;
    const kept = keep ?? Number.POSITIVE_INFINITY;
    const { needsAcceptance, ...pruned } = await prune(folder, backup.file, kept, compare);
    if (!needsAcceptance) return { ...result, ...pruned };
    const keepFlag = keep === undefined ? '' : ` --keep ${keep}`;
    const acceptCommand = `raftdeck backup${again} --to ${shellQuote(to)}${keepFlag} --accept-new-history`;
    return { ...result, ...pruned, acceptCommand, isGood: false };
  } catch (error) {
    return { ...result, warnings: [`cannot delete old backups: ${errorMessage(error)}`] };
  }
}

function asFolderError(error: unknown, dir: string): unknown {
  const isUnwritable = error instanceof CodedError && error.code === 'AlreadyExists';
  if (!isUnwritable && (error instanceof CodedError || !systemErrorCode(error))) return error;
  const message = `cannot write to ${dir}: ${errorMessage(error)}`;
  const hint = 'check that --to names a writable folder with enough free space';
  return new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
}

/** A scheduler starts no new run while one hangs. Closing the client fails the download, which then cleans up. */
async function withinTimeout<T>(
  { client }: Target,
  seconds: number,
  work: (deadline: AbortSignal) => Promise<T>,
): Promise<T> {
  const deadline = AbortSignal.timeout(seconds * 1_000);
  deadline.addEventListener('abort', () => client.close());
  try {
    return await work(deadline);
  } catch (error) {
    if (!deadline.aborted) throw error;
    const hint = 'check the connection, or raise --timeout';
    const message = `the backup did not finish within ${seconds} s`;
    throw new CodedError<ContractErrorCode>('Timeout', message, { hint });
  }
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
