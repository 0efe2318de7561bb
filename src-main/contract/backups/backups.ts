/** The state of a cluster's backups. `raftdeck backup` makes them; the app only reports. */
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';

export interface Backup {
  /** An absolute path. */
  file: string;
  atMs: number;
  bytes: number;
  /** The value of --keep; null if old backups are never deleted. */
  keep: number | null;
}

export interface BackupRecord {
  /** The most recent backup that was verified. */
  last: Backup | null;
  /** Set if the most recent run failed. */
  failure: { atMs: number; message: string } | null;
}

export interface BackupStatus extends BackupRecord {
  /** The file of `last` has been deleted or changed in size, or its disk is not mounted. */
  isMissing: boolean;
  /** The folder of the last backup, or a suggestion. */
  folder: string;
  /** The words that start the command line without a PATH, as a scheduler needs. */
  program: string[];
}

export const BACKUP_CALLS = {
  'backups.status': { input: inCluster({}), output: gives<BackupStatus>(), effect: 'app' },
} as const satisfies Calls;
