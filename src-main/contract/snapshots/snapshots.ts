/** Calls that open a snapshot file as a read-only entry of the cluster list. */
import { z } from 'zod';
import type { ClusterSummary } from '../clusters/summary.ts';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, none } from '../fields.ts';
import { type LostSnapshot, type OpenProgress, UPLOAD_CHUNK_BYTES } from './info.ts';

const uploadId = z.string().uuid();

const openInput = z
  .object({
    /** An absolute path, also of a failed test's kept folder, or with `upload` the name of the file. */
    path: z.string().min(1).max(4_096),
    /** The database to open, if the file is an archive with several. */
    entry: z.string().min(1).max(4_096).optional(),
    upload: z.object({ id: uploadId, modifiedMs: z.number().finite() }).strict().optional(),
    /** The storage id of the cluster for which the user opens the file. */
    openedFrom: z.string().min(1).max(200).optional(),
    /** Waits until the checksum is verified. Otherwise that continues in the background. */
    verify: z.boolean().optional(),
    /** Also shows the snapshot in the app's window. */
    show: z.boolean().optional(),
  })
  .strict();

export type OpenItem = OpenProgress | { phase: 'opened'; cluster: ClusterSummary };

export const SNAPSHOT_CALLS = {
  /** Returns the existing entry if the same unchanged file is already open. */
  'snapshots.open': { input: openInput, output: gives<ClusterSummary>(), effect: 'app' },
  /** Opens the snapshots that were open when the app last quit. Each lost snapshot is reported once. */
  'snapshots.reopen': {
    input: none,
    output: gives<{ clusterIds: string[]; lost: LostSnapshot[] }>(),
    effect: 'app',
  },
  'snapshots.close': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Appends to a file whose path a browser does not reveal. The first call has no id. */
  'snapshots.upload': {
    input: z.object({ id: uploadId.optional(), bytes: bytes(UPLOAD_CHUNK_BYTES) }).strict(),
    output: gives<{ id: string }>(),
    effect: 'app',
  },
  'snapshots.cancelUpload': {
    input: z.object({ id: uploadId }).strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const SNAPSHOT_STREAMS = {
  /** Like `snapshots.open`, with progress. Closing the stream cancels the opening. */
  'snapshots.load': { input: openInput, output: gives<OpenItem>(), effect: 'app' },
} as const satisfies Calls;
