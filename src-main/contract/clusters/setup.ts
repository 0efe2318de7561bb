import { z } from 'zod';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '../keys/file-formats.ts';
import type { AutoCompaction } from '../storage/auto-compaction.ts';

/** A snapshot, or any file of keys that can be imported. */
export const seedFile = z.strictObject({
  /** An absolute path. */
  path: z.string().min(1).max(4_096),
  format: z.enum(IMPORT_FORMATS).optional(),
  encoding: z.enum(IMPORT_ENCODINGS).optional(),
  /** The database to use, if the file is an archive with several. */
  entry: z.string().min(1).max(4_096).optional(),
});

export type SeedFile = z.infer<typeof seedFile>;

/** The NOSPACE alarm after the quota has been raised. */
export interface FullAlarm {
  /** active: the data still does not fit. unknown: the alarm could not be checked or disarmed. */
  state: 'disarmed' | 'active' | 'unknown';
  cause?: string;
  /** The cluster denied the request. */
  needsRoot?: boolean;
}

/** The result of starting a cluster or a node. */
export interface Started {
  /** Set if the quota was raised while the cluster was stopped, and there is an alarm or that is unknown. */
  fullAlarm?: FullAlarm | undefined;
  /** Set if the nodes run, but their move to other peer ports is incomplete. */
  peerPortWarning?: string;
}

/** What `clusters.configure` and `clusters.reset` start from. */
export interface LocalSetup {
  /** The client port of the first node. */
  port: number;
  /** A negative --quota-backend-bytes among `flags` disables it. */
  quotaBytes: number;
  autoCompaction: AutoCompaction | null;
  flags: string[];
  /** The file that the cluster was created or restored from. */
  seed?: SeedFile | undefined;
}
