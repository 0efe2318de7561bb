/** Lists what the user must know about a plan besides its keys, for the window and the command line alike. */
import type { PlanKind } from '#contract/keys/plan.ts';
import type { PlanCounts } from '#contract/keys/plan-counts.ts';
import type { planNoticeMessages } from './messages.ts';

export type NoticeName = keyof typeof planNoticeMessages.en;

export interface PlanNotice {
  name: NoticeName;
  /** The number of keys, which is above 0. */
  n: number;
  isWarning: boolean;
}

/** These notices report nothing that the user would want to prevent. */
const HARMLESS: readonly NoticeName[] = ['same', 'keepsLease', 'leavesLease', 'leaseStays'];

export function listNotices(kind: PlanKind, counts: PlanCounts): PlanNotice[] {
  const only = (count: number, ...kinds: PlanKind[]): number => (kinds.includes(kind) ? count : 0);
  const all: Record<NoticeName, number> = {
    replaces: only(counts.replaces, 'copy', 'move'),
    deletesCreated: only(counts.deletes, 'revert'),
    occupied: only(counts.kept, 'copy', 'move'),
    outdated: only(counts.skipped, 'copy', 'move', 'delete', 'lease'),
    changedAgain: only(counts.skipped, 'revert'),
    notUndone: only(counts.skipped, 'undo'),
    overwritesLater: only(counts.changedAgain - counts.skipped, 'revert'),
    partial: counts.partial,
    unchecked: counts.unchecked,
    uncertain: counts.uncertain,
    outside: counts.outside,
    missing: counts.missing,
    unwritable: counts.unwritable,
    skipsTerminating: only(counts.terminating, 'apply', 'revert'),
    writesTerminating: only(counts.terminating, 'import'),
    maybeTerminating: counts.maybeTerminating,
    same: only(counts.same, 'copy', 'lease', 'revert'),
    keepsLease: only(counts.onLease, 'move'),
    leavesLease: only(counts.onLease, 'lease'),
    leaseStays: only(counts.onLease, 'delete'),
    withheld: counts.withheld,
    permanent: counts.permanent,
  };
  return (Object.entries(all) as [NoticeName, number][])
    .filter(([, n]) => n > 0)
    .map(([name, n]) => ({ name, n, isWarning: !HARMLESS.includes(name) }));
}
