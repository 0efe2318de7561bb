/** The state of a cluster's backups. `raftdeck backup` makes them, also when the app requests one. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { SnapshotInfo } from '../snapshots/info.ts';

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
  /** Set if the most recent backup was saved with a warning. */
  warning?:
    | { file: string; atMs: number; message: string; acceptCommand?: string | undefined }
    | undefined;
}

export interface BackupStatus extends BackupRecord {
  /** The file of `last` has been deleted or changed in size, or its disk is not mounted. */
  isMissing: boolean;
  /** The folder of the last backup, or a suggestion. */
  folder: string;
  /** The words that start the command line without a PATH, as a scheduler needs. */
  program: string[];
  /** False if the command line has no permanent path, as with npx. `program` is then only its name. */
  isProgramStable: boolean;
}

/** The facts in a backup file that its restore commands need. */
export interface BackupContents extends Pick<SnapshotInfo, 'backupOf' | 'likelyClusterId'> {
  revision: number;
  keys: number;
  /** The cluster version, such as 3.5; null if the file does not record it. */
  etcdVersion: string | null;
  members: { name: string; peerUrls: string[]; isLearner: boolean }[];
  alarms: string[];
  hasChecksum: boolean;
  modifiedMs: number;
}

export const BACKUP_CALLS = {
  'backups.status': { input: inCluster({}), output: gives<BackupStatus>(), effect: 'app' },
  /** Backs up to an absolute path and deletes nothing. `backups.status` then has the result, which may be a failure. */
  'backups.run': {
    input: inCluster({ folder: z.string().min(1).max(4_096) }),
    output: gives<Record<string, never>>(),
    effect: 'read',
    cost: 'store',
  },
  /** Verifies the file at an absolute path. It needs no cluster. */
  'backups.inspect': {
    input: z.object({ path: z.string().min(1).max(4_096) }).strict(),
    output: gives<BackupContents>(),
    effect: 'app',
  },
} as const satisfies Calls;
