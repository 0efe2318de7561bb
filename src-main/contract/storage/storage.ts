/** Calls for storage usage and maintenance. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { hexId, inCluster, keyBytes, nodeName, revision } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import type { NodeRole } from '../overview/overview.ts';
import { autoCompaction } from './auto-compaction.ts';
import type { ReclaimEvent, ReclaimPlan } from './reclaim.ts';
import {
  MAX_USAGE_ENTRIES,
  type ScanProgress,
  USAGE_ORDERS,
  type UsagePlan,
  type UsageReport,
} from './usage.ts';
import type { ClusterSample, StorageView } from './view.ts';
import { SAMPLE_MS, type WriteSample } from './writes.ts';

export type { AutoCompaction } from './auto-compaction.ts';

/** Far more members than a working cluster has. */
const MAX_MEMBERS = 256;
/** A larger database is hashed only on request, because that reads all of it. */
export const MAX_HASHED_BYTES: number = 100 * 1024 ** 2;

export type AlarmType = StorageView['alarms'][number]['type'];

export const STORAGE_CALLS = {
  /** Estimates what compacting to a revision would remove. */
  'storage.compactionEffect': {
    input: inCluster({ revision: revision.min(1) }),
    output: gives<CompactionEffect>(),
    effect: 'read',
    cost: 'constant',
    needs: 'maintenance',
  },
  /** Returns the observed revisions with their times. They are recorded only while the cluster is monitored. */
  'storage.timeline': {
    input: inCluster({
      /** Omits the observations of the app's earlier runs. */
      sinceStart: z.boolean().optional(),
    }),
    output: gives<RevisionAt[]>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Returns the samples since a given time. Samples are collected only while the cluster is monitored. */
  'storage.samples': {
    input: inCluster({ afterMs: z.number().nonnegative() }),
    output: gives<ClusterSample[]>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Returns the number of all keys without delaying writes. For many keys, it may be some seconds old. */
  'storage.keyCount': {
    input: inCluster({}),
    output: gives<KeyCount>(),
    effect: 'read',
    cost: 'constant',
    needs: 'maintenance',
  },
  /** Returns what `storage.scanUsage` would read. */
  'storage.usagePlan': {
    input: inCluster({ prefix: keyBytes }),
    output: gives<UsagePlan>(),
    effect: 'read',
    cost: 'constant',
    needs: 'usage',
  },
  /** Ranks the entries below a prefix from the last scan, without reading the cluster. Returns null if there is none. */
  'storage.usage': {
    input: inCluster({
      prefix: keyBytes,
      order: z.enum(USAGE_ORDERS),
      limit: z.number().int().min(1).max(MAX_USAGE_ENTRIES),
    }),
    output: gives<UsageReport | null>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Compares every member's hash of the history up to one revision. */
  'storage.hashes': {
    input: inCluster({}),
    output: gives<HashComparison>(),
    effect: 'read',
    cost: 'store',
    needs: 'maintenance',
  },
  /** Changes auto-compaction on a local cluster with a rolling restart. null disables it. */
  'storage.setAutoCompaction': {
    input: inCluster({ setting: autoCompaction.nullable() }),
    output: gives<Record<string, never>>(),
    // History is deleted from then on, and each node is briefly unavailable.
    effect: 'destroy',
    needs: 'processes',
  },
  /** Raises the quota of a local cluster with a rolling restart. */
  'storage.raiseQuota': {
    input: inCluster({ quotaBytes: z.number().int().positive() }),
    output: gives<Record<string, never>>(),
    // Each node is briefly unavailable.
    effect: 'destroy',
    needs: 'processes',
  },
  /** Probes every member, and returns what `storage.reclaim` would do. `requiresAll` is as in `storage.disarm`. */
  'storage.reclaimPlan': {
    input: inCluster({
      requiresAll: z.boolean().default(true),
      /** Gives a user without the root role the plan and its `denial`, instead of an error. */
      acceptsDenial: z.boolean().optional(),
    }),
    output: gives<ReclaimPlan>(),
    effect: 'read',
    cost: 'constant',
    needs: 'etcd',
  },
  'storage.compact': {
    input: inCluster({ revision: revision.min(1), physical: z.boolean() }),
    output: gives<{ revision: number }>(),
    effect: 'destroy',
    needs: 'maintenance',
  },
  /**
   * Fails with FailedPrecondition if the other members are not a working quorum, unless `insist` is set. `unverified`
   * names the members whose progress was unknown, if the quorum depended on them. With `requiresEqualData`, it also
   * fails during a CORRUPT alarm, and without `insist` if a comparison has found that the members' data differs.
   */
  'storage.defragment': {
    input: inCluster({
      node: nodeName,
      insist: z.boolean().default(false),
      requiresEqualData: z.boolean().optional(),
    }),
    output: gives<{ beforeBytes: number; afterBytes: number; unverified?: string[] }>(),
    // The member serves no requests while it is defragmented.
    effect: 'destroy',
    needs: 'maintenance',
  },
  /**
   * Disarms one type of alarm, of the given member or of all. NOSPACE fails with NoSpace while any member, including a
   * learner, is at its quota, and with FailedPrecondition during a CORRUPT alarm. CORRUPT compares the members' hashes,
   * and fails with FailedPrecondition if they differ. With `requiresAll`, both also fail if a member cannot be checked.
   */
  'storage.disarm': {
    input: inCluster({
      memberId: hexId.optional(),
      type: z.enum(['NOSPACE', 'CORRUPT']),
      requiresAll: z.boolean().default(false),
    }),
    output: gives<Disarmed>(),
    effect: 'write',
    needs: 'maintenance',
  },
} as const satisfies Calls;

export const STORAGE_STREAMS = {
  /** Reads all retained versions below a prefix, for `storage.usage`. Closing the stream cancels the scan. */
  'storage.scanUsage': {
    input: inCluster({ prefix: keyBytes, ifExpensive, withPartial: z.boolean().optional() }),
    output: gives<ScanProgress>(),
    effect: 'read',
    cost: 'store',
    needs: 'usage',
  },
  /**
   * Watches the writes for `durationMs`, and reports the keys and prefixes that receive the bytes, every few seconds.
   * The watch closes earlier once it has received a few MiB. The stream ends after the item with `isDone`.
   */
  'storage.sampleWrites': {
    input: inCluster({ durationMs: z.number().int().min(100).max(SAMPLE_MS).default(SAMPLE_MS) }),
    output: gives<WriteSample>(),
    effect: 'read',
    cost: 'constant',
    needs: 'watch',
  },
  /**
   * Compacts to a revision, defragments the named members, the leader last, and disarms the NOSPACE alarm. `insist` and
   * `requiresAll` are as in the calls for those steps. Closing the stream stops it after the current step.
   */
  'storage.reclaim': {
    input: inCluster({
      compactTo: revision.min(1).nullable(),
      nodes: z.array(nodeName).max(MAX_MEMBERS),
      insist: z.boolean().default(false),
      requiresAll: z.boolean().default(true),
    }),
    output: gives<ReclaimEvent>(),
    effect: 'destroy',
    needs: 'maintenance',
  },
  /** Downloads a snapshot from one member. Closing the stream cancels it. */
  'storage.snapshot': {
    input: inCluster({
      node: z.string().min(1).max(128).optional(),
      readPages: z.boolean().optional(),
      /** For a caller that verifies its own copy. `sha256` is then empty, and `isVerified` is false. */
      skipChecksum: z.boolean().optional(),
    }),
    output: gives<SnapshotItem>(),
    effect: 'read',
    cost: 'store',
    needs: 'maintenance',
  },
  /** Sends the view about every two seconds. */
  'storage.follow': {
    input: inCluster({}),
    output: gives<StorageView>(),
    effect: 'read',
    cost: 'constant',
  },
} as const satisfies Calls;

/** The fields are absent if the call named a member. */
export interface Disarmed {
  /** The IDs that the disarmed alarms named. */
  disarmed?: string[];
  /** The other alarms that are active. */
  remaining?: AlarmType[];
}

export interface CompactionEffect {
  /** The number of keys that exist at the revision. One version of each is kept. */
  keysKept: number;
  /** A lower bound for the number of versions and tombstones removed. It is exact if each revision changed one key. */
  versionsRemovedAtLeast: number;
}

export interface KeyCount {
  count: number;
  /** The count is from this revision or a later one. */
  revision: number;
}

export interface RevisionAt {
  atMs: number;
  revision: number;
}

export interface HashComparison {
  /** The latest revision that all members have, ignoring empty members. */
  revision: number;
  members: MemberHash[];
  /** differ: two comparable members disagree. unknown: fewer than two members are comparable. */
  verdict: 'equal' | 'differ' | 'unknown';
}

export interface MemberHash {
  name: string;
  role: NodeRole;
  clientUrl: string;
  hash: number | null;
  /** Hashes are comparable only if this is equal, because they exclude compacted history. */
  compactRevision: number | null;
  error: string | null;
  /** Why there is no hash although nothing failed. */
  missing?: 'notStarted' | 'notReached' | 'learner' | 'empty';
}

/** The state of a cluster just before a member sent a snapshot. IDs are in hex. */
export interface SnapshotOrigin {
  atS: number;
  memberId: string;
  leaderId: string;
  term: number;
  /** The start time of each member's process, by ID, if its metrics are available. */
  startedAtS: Record<string, number>;
}

export type SnapshotItem =
  | { kind: 'opened'; node: string; totalBytes: number; version: string | null }
  | { kind: 'chunk'; bytes: Uint8Array }
  | {
      kind: 'done';
      totalBytes: number;
      /** The hash of the database without its trailing checksum, in hex. */
      sha256: string;
      /** `sha256` matches the trailing checksum. */
      isVerified: boolean;
      /** The revision of a linearizable read on the member before the snapshot; null if it served none. */
      readRevision?: number | null;
      /** Set if a Raft member served that read. */
      origin?: SnapshotOrigin | undefined;
      /** Set with `readPages`. The member's own database has unreadable pages, so the snapshot cannot be restored. */
      isDamaged?: boolean;
    };
