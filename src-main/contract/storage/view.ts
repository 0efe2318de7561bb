import type { NodeRole } from '../overview/overview.ts';
import type { AutoCompactionView } from './auto-compaction.ts';

export interface StorageMember {
  name: string;
  memberId: string;
  role: NodeRole;
  dbSizeBytes: number;
  dbSizeInUseBytes: number;
  /** null if the member does not report it. */
  quotaBytes: number | null;
  /** The app is taking a snapshot of this member, so it cannot be defragmented now. */
  isCopied?: boolean;
}

/** One sample of a cluster: the size of its largest member and the latency of its slowest. */
export interface ClusterSample {
  atMs: number;
  dbSizeBytes: number;
  inUseBytes: number;
  revision: number;
  /** null for the first sample, which includes connection setup. */
  latencyMs: number | null;
}

/** When the first member will reach its quota. `bytesPerHour` was measured over the last `overMs`. */
export type Forecast =
  | { kind: 'noQuota' }
  /** Less than half of the last minute has been measured. */
  | { kind: 'tooEarly' }
  | { kind: 'notGrowing'; overMs: number }
  /** Periodic compaction frees the growth before it reaches the quota. */
  | {
      kind: 'compacted';
      /** The compact revision has moved at least twice, and the current load is known. Otherwise this is an assumption. */
      hasRepeated: boolean;
      /** The compact revision is unknown, so only the drops of the size suggest a compaction. */
      isInferred?: boolean;
      bytesPerHour: number;
      overMs: number;
    }
  | { kind: 'full' }
  | {
      kind: 'hits';
      inMs: number;
      bytesPerHour: number;
      overMs: number;
      /** The rate excludes what periodic compaction frees. */
      isNet: boolean;
      /** The time since the oldest sample. */
      observedMs: number;
    };

export interface StorageView {
  /** Set for nodes on a SQL database. All sizes are that database's, and there is no quota or defragmentation. */
  store?: 'database' | undefined;
  members: StorageMember[];
  /** The smallest quota of any member; null if none reports it, as with a remote etcd whose metrics are unavailable. */
  quotaBytes: number | null;
  revision: number;
  /** The highest revision known to be compacted. */
  compactRevision: number | null;
  /** When that compaction happened, in Unix milliseconds. It is known only if the app saw it happen. */
  compactedAtMs?: number | null;
  keyCount: number | null;
  /** null for a remote cluster, whose flags are unknown. */
  autoCompaction: AutoCompactionView | null;
  alarms: { memberId: string; name: string; type: 'NOSPACE' | 'CORRUPT' }[];
  /** The samples since monitoring started, oldest first, limited in number. */
  samples: ClusterSample[];
  forecast: Forecast;
  /** `why` is set if no request failed, and the cause is the process state, permissions or routing. */
  unreachable: {
    name: string;
    error: string;
    why?: 'stopped' | 'paused' | 'starting' | 'notStarted' | 'refuses' | 'unseen';
  }[];
  /** This etcd version crashes if the disk has no space for a second copy of the database during defragmentation. */
  defragNeedsRoom?: boolean;
  /** The sizes in use may still include what the last compaction removed, so they give no estimate of free space. */
  isInUseStale?: boolean;
  atMs: number;
}
