/** Makes a backup for the UI by running `raftdeck backup`, so that it is verified and recorded like a scheduled one. */
import { execFile } from 'node:child_process';
import { isAbsolute, join } from 'node:path';
import { clustersMessage } from '#messages/clusters.ts';
import { nodeRuntimeEnvironment } from '#supervisor/node-runtime.ts';
import { failure } from '../shared/errors.ts';
import { backupRecordFile, readBackupRecord, updateBackupRecord } from './backup-record.ts';

interface BackupRequest {
  /** The folder of package.json. */
  root: string;
  dataDir: string;
  clusterId: string;
  folder: string;
}

/** Resolves once the command has recorded a backup, a warning or a failure. It deletes no older backup. */
export async function runBackup({
  root,
  dataDir,
  clusterId,
  folder,
}: BackupRequest): Promise<void> {
  if (!isAbsolute(folder)) {
    throw failure('InvalidArgument', clustersMessage('notAbsolute', { path: folder }));
  }
  const file = backupRecordFile(dataDir, clusterId);
  const before = await readBackupRecord(file);
  const flags = [
    `--cluster=${clusterId}`,
    `--to=${folder}`,
    `--data-dir=${dataDir}`,
    '--check-history',
  ];
  const errors = await runCommand([join(root, 'bin', 'raftdeck'), 'backup', ...flags]);
  const after = await readBackupRecord(file);
  if (JSON.stringify(after) === JSON.stringify(before)) {
    throw failure('Internal', errors);
  }
  // The schedule form shows the recorded --keep, which a run without that flag clears.
  if (after.last?.keep === null && before.last?.keep) {
    await updateBackupRecord(file, { last: { ...after.last, keep: before.last.keep } });
  }
}

/** Returns the command's error output. The command connects to this app, which has the cluster's credentials. */
function runCommand(args: string[]): Promise<string> {
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('ETCDCTL_'));
  const env = nodeRuntimeEnvironment(Object.fromEntries(variables));
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env, windowsHide: true }, (error, _stdout, stderr) =>
      resolve(stderr.trim() || (error?.message ?? '')),
    );
  });
}
