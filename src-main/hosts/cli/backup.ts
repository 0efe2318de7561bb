/** `raftdeck backup`: saves and verifies a snapshot, and only then deletes old backups. */
import { rm } from 'node:fs/promises';
import { CodedError, errorMessage, systemErrorCode } from '../../base/errors.ts';
import type { BackupRecord } from '../../contract/backups/backups.ts';
import type { ContractErrorCode } from '../../contract/errors.ts';
import { parseEndpoint } from '../../remote/endpoint.ts';
import { BackupFolder } from '../../services/backups/backup-folder.ts';
import { backupRecordFile, updateBackupRecord } from '../../services/backups/backup-record.ts';
import { checkSnapshotFile } from '../../services/clusters/snapshot-file.ts';
import { defaultDataDir } from '../../supervisor/data-dir.ts';
import { overviewOf } from './cluster-state.ts';
import { type ClusterFlags, type Target, withCluster } from './keys/cluster.ts';
import { EXIT_OK, type Output } from './output.ts';
import { type SavedSnapshot, writeSnapshot } from './write-snapshot.ts';

/** The backup was saved, but there are warnings. */
const EXIT_WARNING = 3;

export interface BackupFlags extends ClusterFlags {
  /** An absolute path. */
  to: string;
  keep?: number;
  /** In seconds. */
  timeout: number;
  json?: true;
}

interface Result extends SavedSnapshot {
  file: string;
  atMs: number;
  deleted: string[];
  warnings: string[];
}

export async function runBackup(flags: BackupFlags, output: Output): Promise<number> {
  const startedMs = Date.now();
  let savedId: string | undefined;
  const onSaved = (id: string): void => {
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
    const result = await withCluster({ ...flags, isLong: true, onSaved }, output, (target) =>
      withinTimeout(target, flags.timeout, backUp(target, savedId, flags)),
    );
    const { file, atMs, bytes } = result;
    await record({ last: { file, atMs, bytes, keep: flags.keep ?? null }, failure: null });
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
  { client, clusterId, byAddress = '' }: Target,
  savedId: string | undefined,
  { to, keep }: BackupFlags,
): Promise<Result> {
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
  let partial: string | undefined;
  try {
    partial = await folder.prepare(Date.now());
    const saved = await writeSnapshot(client, { clusterId }, partial);
    await checkSnapshotFile(partial, true);
    const atMs = Date.now();
    const file = await folder.publish(partial, atMs);
    const result: Result = { ...saved, file, atMs, deleted: [], warnings: [] };
    if (cluster.alarms.includes('CORRUPT')) {
      result.warnings.push('the cluster has a CORRUPT alarm, so no older backup was deleted');
    } else if (cluster.health === 'noQuorum') {
      result.warnings.push(
        'the cluster has no quorum, so this backup may lack recent writes and no older one was deleted',
      );
    } else if (keep !== undefined) await prune(folder, keep, result);
    return result;
  } catch (error) {
    if (partial !== undefined) await rm(partial, { force: true });
    throw asFolderError(error, to);
  }
}

async function prune(folder: BackupFolder, keep: number, result: Result): Promise<void> {
  try {
    for (const path of await folder.expired(result.file, keep)) {
      await rm(path, { force: true });
      result.deleted.push(path);
    }
  } catch (error) {
    result.warnings.push(`cannot delete an old backup: ${errorMessage(error)}`);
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
async function withinTimeout<T>({ client }: Target, seconds: number, work: Promise<T>): Promise<T> {
  const deadline = AbortSignal.timeout(seconds * 1_000);
  deadline.addEventListener('abort', () => client.close());
  try {
    return await work;
  } catch (error) {
    if (!deadline.aborted) throw error;
    const hint = 'check the connection, or raise --timeout';
    const message = `the backup did not finish within ${seconds} s`;
    throw new CodedError<ContractErrorCode>('Timeout', message, { hint });
  }
}

function print(result: Result, durationMs: number, flags: BackupFlags, output: Output): void {
  const { file, bytes, node, deleted, warnings } = result;
  for (const warning of warnings) output.err(`Warning: ${warning}.\n`);
  const lines = flags.json
    ? [JSON.stringify({ ok: true, ...result, durationMs })]
    : [`Saved ${bytes} bytes from ${node} to ${file}`, ...deleted.map((old) => `Deleted ${old}`)];
  output.out(`${lines.join('\n')}\n`);
}
