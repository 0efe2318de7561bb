/** The plan and the progress of a reclaim, which compacts, defragments and disarms. */

import type { ContractError } from '../errors.ts';
import type { PlanDenial } from '../users/users.ts';
import type { StorageMember, StorageView } from './view.ts';

export interface ReclaimPlan extends Pick<StorageView, 'revision' | 'compactRevision'> {
  /** The members to defragment, in order. Nodes on a SQL database have none. */
  members: StorageMember[];
  /** The members that cannot be defragmented from here. */
  skipped: { name: string; reason: string }[];
  /** The NOSPACE alarm is active. */
  isFull: boolean;
  /** The CORRUPT alarm is active, so a reclaim is refused. */
  isCorrupt: boolean;
  /** The members whose data differs or is disputed. A reclaim is then refused, unless the user insists. */
  diverged?: string[];
  /** The first member whose defragmentation would cost the quorum, and the members that make no progress. */
  outage: { name: string; failing: string[] } | null;
  /** Why the NOSPACE alarm would stay active, even if the defragmentation frees enough space. */
  obstacle: ContractError | null;
  /** A Kubernetes API server compacts the history regularly. */
  isCompactedByKubernetes?: boolean;
  /** See `acceptsDenial` of `storage.reclaimPlan`. */
  denial?: PlanDenial;
}

export interface ResizedMember {
  name: string;
  beforeBytes: number;
  afterBytes: number;
  quotaBytes: number | null;
}

/** If the stream fails, the last event names the step that failed. */
export type ReclaimEvent =
  | { kind: 'compacting' }
  /** `isRepeated` is true if another client had already compacted that far. */
  | { kind: 'compacted'; revision: number; isRepeated: boolean }
  /** A member that stays much larger than the others is defragmented a second time. */
  | { kind: 'defragmenting'; name: string }
  /** `unverified` names the members whose progress was unknown, if the quorum depended on them. */
  | {
      kind: 'defragmented';
      name: string;
      beforeBytes: number;
      afterBytes: number;
      unverified: string[];
    }
  /** The reclaim checks that every defragmented member is below its quota. */
  | { kind: 'checking' }
  | { kind: 'checked'; members: ResizedMember[] }
  | { kind: 'disarming' }
  /** The reclaim waits for the members to report that the alarm is gone. */
  | { kind: 'confirming' }
  | { kind: 'disarmed' }
  | { kind: 'done' };
