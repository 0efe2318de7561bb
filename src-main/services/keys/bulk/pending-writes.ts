/**
 * The transactions of an operation that have no recorded outcome yet. They may be applied in any order, and one may fail
 * while later ones succeed, so a position in the source is not enough to resume from.
 */
import {
  type Attempt,
  progressAfter,
  type RunProgress,
  type SourcePosition,
  sizeOfAll,
} from './bulk-progress.ts';

export interface PendingAttempt extends Attempt {
  /** True from just before it is sent until a response shows that it was not applied. */
  mayBeApplied: boolean;
}

export interface PendingWrites {
  /** In the order of the source. No two of them share a key. */
  attempts: readonly PendingAttempt[];
  /** Every other step up to this position has an outcome. */
  end: SourcePosition;
}

export interface AttemptOutcome {
  attempt: Attempt;
  /** Null if all its steps were skipped. */
  revision: number | null;
  /** The progress of the operation, including this attempt. */
  progress: RunProgress;
}

/** Returns the number of keys that may or may not have been changed. */
export function countUncertain(pending: PendingWrites | null): number {
  const attempts = pending?.attempts.filter(({ mayBeApplied }) => mayBeApplied) ?? [];
  return sizeOfAll(attempts.flatMap(({ steps }) => steps));
}

/**
 * Removes the attempts that are in `revisions`, and returns their outcomes in the order in which the cluster applied
 * them. The cursor of the progress never passes an attempt that is still pending.
 */
export function conclude(
  pending: PendingWrites,
  revisions: ReadonlyMap<PendingAttempt, number | null>,
  before: RunProgress,
): { outcomes: AttemptOutcome[]; rest: PendingWrites | null } {
  const outcomes: AttemptOutcome[] = [];
  let { attempts } = pending;
  let progress = before;
  for (const [attempt, revision] of [...revisions].sort(([, a], [, b]) => (a ?? 0) - (b ?? 0))) {
    const reached = attempt === attempts[0] ? attempt.position : progress;
    attempts = attempts.filter((other) => other !== attempt);
    const { cursor, unread } = attempts.length === 0 ? pending.end : reached;
    progress = { ...progressAfter(progress, attempt, revision), cursor, unread };
    outcomes.push({ attempt, revision, progress });
  }
  return { outcomes, rest: attempts.length === 0 ? null : { ...pending, attempts } };
}
