import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, revision } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import type { SnapshotOrigin } from '../storage/storage.ts';

/** The key is in base64, and a deletion has no hash. */
const changeSchema = z.object({
  key: z.base64().min(1),
  revision: z.number(),
  valueHash: z.string().nullable(),
});

/** What a watch knows about its keys at one revision. Position files store it, so it may only gain optional fields. */
export const witnessSchema = z.object({
  /** The number of keys, or null if it is unknown. */
  count: z.number().nullable(),
  /** The newest change, if it is known. */
  last: changeSchema.nullable(),
  /** The least by which the Raft index exceeded the revision. It is set only if the keys could not be sorted. */
  minLogLead: z.number().optional(),
  /** The cluster's newest put of any key when the watch opened. It is set only if the keys could not be sorted. */
  marker: changeSchema.optional(),
});
export type Witness = z.output<typeof witnessSchema>;

const checkpointSchema = z.object({ revision, witness: witnessSchema });
/** Identifies the history that a watch has seen. */
export type WatchCheckpoint = z.output<typeof checkpointSchema>;

export const WATCH_CALLS = {
  /** Reads what identifies the history of a range up to a revision. */
  'watch.evidence': {
    input: inCluster({
      key: keyBytes,
      rangeEnd: keyBytes.optional(),
      revision,
      /** A key of the range, whose version at that revision is returned too. */
      witness: keyBytes.optional(),
      /** The revision at which the caller saw that key deleted. */
      deletedAt: revision.optional(),
    }),
    output: gives<HistoryEvidence>(),
    effect: 'read',
    cost: 'constant',
    needs: 'watch',
  },
  /** Requests progress for the cluster's watches that report it. Returns the current revision, read with this range. */
  'watch.requestProgress': {
    input: inCluster({ key: keyBytes, rangeEnd: keyBytes.optional() }),
    output: gives<{ revision: number }>(),
    effect: 'read',
    cost: 'constant',
    needs: 'watch',
  },
} as const satisfies Calls;

export const WATCH_STREAMS = {
  /** Keeps a cluster in use while saved watches wait for it, so that it is tried often. It sends no items. */
  'watch.wait': { input: inCluster({}), output: gives<Record<string, never>>(), effect: 'app' },
  'watch.open': {
    input: inCluster({
      key: keyBytes,
      rangeEnd: keyBytes.optional(),
      /** 0 or absent to start at the current revision. */
      startRevision: revision.optional(),
      prevValue: z.boolean().default(true),
      /** Has the server send only this event type. If absent, both are sent. */
      only: z.enum(['put', 'delete']).optional(),
      /** Sends `batch` items, which combine several responses, instead of `events`. */
      packed: z.boolean().default(false),
      /** Sends `progress` items, at most one per second, and adds a `checkpoint` to them and to batches. */
      progress: z.boolean().optional(),
      /** The last checkpoint of a watch that this one continues. If the history differs, `replaced` is the first item. */
      checkpoint: checkpointSchema.optional(),
      /** Saves the initial reads of the history check, for a caller that reads the keys again after every interruption. */
      skipsBaseline: z.boolean().optional(),
      /** Applies to the replay from `startRevision`. A watch always resumes, also with `once`. */
      ifExpensive,
      /** Sends `skipped` instead of replaying an expensive backlog, which an outage or a slow reader can cause. */
      skipsBacklog: z.boolean().optional(),
      /** Applies `skipsBacklog` to `startRevision` too, for a caller that had lost its own connection to the app. */
      followsOutage: z.boolean().optional(),
      /** Observes the leases of the watched keys, so that `leases.ofDeletions` can report why one has ended. */
      observesLeases: z.boolean().optional(),
      /** Watches the parts of the range that the user may read, instead of failing. Such a watch has no checkpoints. */
      acceptsReadable: z.boolean().optional(),
    }),
    output: gives<WatchItem>(),
    effect: 'read',
    cost: 'result',
    needs: 'watch',
  },
} as const satisfies Calls;

export interface KeyVersion {
  key: Uint8Array;
  modRevision: number;
  valueHash: string;
}

export interface RangeState {
  /** Null if the server cannot count at a revision. */
  count: number | null;
  /** The key that was changed last. Null if the range is empty, or too large to sort. */
  newest: KeyVersion | null;
  witness: KeyVersion | null;
  /** The witness did not exist just before `deletedAt`, as if it was created after a restored snapshot. */
  isNeverDeleted?: true;
  /** Absent for a few keys, and if the server does not report a Raft index. */
  logLead?: LogLead | undefined;
}

/** By how much a member's Raft index exceeds its revision now. The two cannot be read atomically. */
export interface LogLead {
  /** Absent if the keys were sorted, which saves a request. */
  min?: number | undefined;
  max: number;
  /** Whether the member has just served a linearizable read. Otherwise it may lag, and report an old lead. */
  isCurrent: boolean;
}

export interface HistoryEvidence {
  /** Null if the revision has been compacted. */
  state: RangeState | null;
  /** The current term and processes, if they can be read. */
  origin?: SnapshotOrigin | undefined;
  /** Set if the next revision is the compact revision of an old etcd, which may have dropped its deletions. */
  mayLackDeletions?: true;
}

export interface WatchEventView {
  type: 'put' | 'delete';
  key: Uint8Array;
  value: Uint8Array | null;
  prevValue: Uint8Array | null;
  modRevision: number;
  createRevision: number;
  version: number;
  /** Null for a deletion. */
  lease: string | null;
  /** The lease that a deleted key had. It is known only if `prevValue` is. */
  prevLease?: string;
  receivedAtMs: number;
}

export interface WatchedRange {
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

export type WatchItem =
  /** With `isUnchecked`, the watch has reconnected and cannot check whether the cluster was restored meanwhile. */
  | {
      kind: 'opened';
      revision: number;
      node: string;
      isUnchecked?: true;
      /** Set if only these parts are watched; see `acceptsReadable`. */
      ranges?: WatchedRange[];
    }
  /** With `isFragment`, the next item may have more events of the last revision. */
  | { kind: 'events'; events: WatchEventView[]; isFragment?: true }
  /** Packed events (see batch.ts), if the watch was opened with `packed`. With `isComplete`, so is their last revision. */
  | {
      kind: 'batch';
      count: number;
      bytes: Uint8Array;
      isComplete?: boolean;
      checkpoint?: WatchCheckpoint | undefined;
    }
  /** All events up to this revision have been sent, if the watch was opened with `progress`. */
  | { kind: 'progress'; revision: number; checkpoint?: WatchCheckpoint | undefined }
  /** The stream was interrupted and resumes at `nextRevision`. No events are lost unless `compacted` or `skipped` follows. */
  | { kind: 'reconnecting'; nextRevision: number; error: string }
  /**
   * The events before this revision that have not been sent are lost. The watch continues at it, but with
   * `mayLackDeletions` an old etcd may have dropped that revision's deletions too.
   */
  | { kind: 'compacted'; compactRevision: number; mayLackDeletions?: true }
  /** The store was restored to an older state or replaced. The watch continues after this revision. */
  | { kind: 'replaced'; revision: number }
  /**
   * The events up to this revision that have not been sent are left out; see `skipsBacklog`. The store may still have
   * them, and `checkpoint` is for a watch that replays them.
   */
  | { kind: 'skipped'; revision: number; checkpoint?: WatchCheckpoint | undefined }
  | { kind: 'failed'; error: string };
