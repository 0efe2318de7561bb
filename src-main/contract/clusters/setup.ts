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

/** What `clusters.configure` and `clusters.reset` start from. */
export interface LocalSetup {
  /** The client port of the first node. */
  port: number;
  quotaBytes: number;
  autoCompaction: AutoCompaction | null;
  flags: string[];
  /** The file that the cluster was created or restored from. */
  seed?: SeedFile | undefined;
}
