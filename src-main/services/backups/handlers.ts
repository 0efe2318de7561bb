import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { BACKUP_CALLS } from '#contract/backups/backups.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { checkSnapshotFile } from '../snapshots/check.ts';
import { backupRecordFile, readBackupRecord } from './backup-record.ts';
import { runBackup } from './run-backup.ts';
import { scheduledProgram } from './scheduled-program.ts';

/** `root` is the folder of package.json. */
export function backupHandlers(
  cluster: ClusterLookup<{ id: string }>,
  backupOf: (path: string) => Promise<string | undefined>,
  dataDir: string,
  root: string,
): FeatureHandlers<`backups.${string}`> {
  return {
    declared: BACKUP_CALLS,
    calls: {
      'backups.inspect': async ({ path }, { signal }) => ({
        ...(await checkSnapshotFile(path, signal)),
        backupOf: await backupOf(path),
        modifiedMs: Math.floor((await stat(path)).mtimeMs),
      }),
      'backups.run': async (input) => {
        await runBackup({ root, dataDir, clusterId: cluster(input).id, folder: input.folder });
        return {};
      },
      'backups.status': async (input) => {
        const record = await readBackupRecord(backupRecordFile(dataDir, cluster(input).id));
        const { last } = record;
        const size = last && (await stat(last.file).catch(() => null))?.size;
        const file = last?.file ?? record.warning?.file;
        const program = scheduledProgram(root);
        return {
          ...record,
          isMissing: last !== null && size !== last.bytes,
          folder: file === undefined ? join(homedir(), 'etcd-backups') : dirname(file),
          program: program ?? ['raftdeck'],
          isProgramStable: program !== null,
        };
      },
    },
    streams: {},
  };
}
