import type { NodeRole } from '../overview/overview.ts';
import type { AutoCompactionView } from './storage.ts';

export interface StorageMember {
  name: string;
  memberId: string;
  role: NodeRole;
  dbSizeBytes: number;
  dbSizeInUseBytes: number;
  /** The app takes a snapshot of it, so that it cannot be defragmented now. */
  isCopied?: boolean;
}

/** What a cluster was like at one moment, by its fullest and its slowest member. */
export interface ClusterSample {
  atMs: number;
  dbSizeBytes: number;
  inUseBytes: number;
  revision: number;
  /** null for the first one: its connections were being made. */
  latencyMs: number | null;
}

export interface StorageView {
  /** Its nodes keep nothing: all sizes are those of one database, and there is neither a quota nor a file to defragment. */
  store?: 'database' | undefined;
  members: StorageMember[];
  /** null where the cluster does not tell (a remote etcd without readable metrics). */
  quotaBytes: number | null;
  revision: number;
  /** Highest compacted revision as far as known. */
  compactRevision: number | null;
  keyCount: number | null;
  /** null for a remote cluster, whose flags nobody tells. */
  autoCompaction: AutoCompactionView | null;
  alarms: { memberId: string; name: string; type: 'NOSPACE' | 'CORRUPT' }[];
  /** Since the app looks at the cluster, oldest first, bounded. */
  samples: ClusterSample[];
  /** `why` where nothing failed: of its process, of the user's rights, or of the way there. */
  unreachable: {
    name: string;
    error: string;
    why?: 'stopped' | 'paused' | 'starting' | 'notStarted' | 'refuses' | 'unseen';
  }[];
  /** Members of this etcd end if the disk has no room for a second copy of their database. */
  defragNeedsRoom?: boolean;
  atMs: number;
}
