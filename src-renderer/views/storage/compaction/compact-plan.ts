import type { RevisionAt } from '#contract/storage/storage.ts';
import { revisionAt } from './compact-time.ts';

/** How the target of a compaction is chosen. */
export type CompactChoice =
  | { by: 'revision'; revision: number }
  /** Keep the newest `count` revisions readable, the current one included. */
  | { by: 'keep'; count: number }
  /** Keep the revisions since this time. `atMs` is NaN for invalid input. */
  | { by: 'time'; atMs: number; timeline: readonly RevisionAt[] };

export type CompactProblem =
  | 'notANumber'
  | 'alreadyCompacted'
  | 'inTheFuture'
  | 'nothingToKeep'
  | 'notATime'
  /** The time is earlier than the first recorded revision. */
  | 'notRecorded';

export type CompactPlan =
  | { ok: false; problem: CompactProblem }
  | {
      ok: true;
      /** The oldest revision that stays readable, which is the argument of etcd's Compact. */
      revision: number;
      /** The number of revisions that become unreadable. */
      lostRevisions: number;
      /** The first and last lost revisions. */
      lostFrom: number;
      lostTo: number;
    };

/**
 * Computes the effect of a compaction. etcd still serves reads at the compacted revision, so the lost revisions run
 * from the last compaction (or 1) to just before the target.
 */
export function planCompaction(
  choice: CompactChoice,
  revision: number,
  compactRevision: number | null,
): CompactPlan {
  if (choice.by === 'time') {
    if (Number.isNaN(choice.atMs)) return { ok: false, problem: 'notATime' };
    const seen = revisionAt(choice.timeline, choice.atMs);
    if (seen === null) return { ok: false, problem: 'notRecorded' };
    return planCompaction({ by: 'revision', revision: seen.revision }, revision, compactRevision);
  }
  const oldest = Math.max(1, compactRevision ?? 1);
  const wanted = choice.by === 'revision' ? choice.revision : choice.count;
  if (!Number.isSafeInteger(wanted)) return { ok: false, problem: 'notANumber' };
  if (choice.by === 'keep' && choice.count < 1) return { ok: false, problem: 'nothingToKeep' };
  const target = choice.by === 'revision' ? choice.revision : revision - choice.count + 1;
  if (target > revision) return { ok: false, problem: 'inTheFuture' };
  if (target <= oldest) return { ok: false, problem: 'alreadyCompacted' };
  return {
    ok: true,
    revision: target,
    lostRevisions: target - oldest,
    lostFrom: oldest,
    lostTo: target - 1,
  };
}
