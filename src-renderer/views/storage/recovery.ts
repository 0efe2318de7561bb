import type { ClientSettings } from '#contract/clusters/summary.ts';
import { defragOrder } from '#contract/storage/defrag-order.ts';
import { WARN_SHARE } from '#contract/storage/quota-warning.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import { linesOf, type ShellText } from '#lib/code/command.ts';
import { compactCommand, etcdctl } from '#lib/code/etcdctl.ts';
import { fullnessOf } from './quota.ts';

/** The steps to recover from a NOSPACE alarm, in order. */
export type StepId = 'findUsage' | 'compact' | 'defragment' | 'disarm';
export type StepState = 'done' | 'next' | 'later';

export interface RecoveryStep {
  id: StepId;
  state: StepState;
}

/** Recovery progress since the alarm was raised that cannot be inferred from the sizes. */
export interface RecoveryFacts {
  /** The revision that this view compacted to, or null. */
  compactedTo: number | null;
  /** The IDs of the members that this view defragmented. */
  defragmented: ReadonlySet<string>;
  /** The user has confirmed that the unreachable members were defragmented. */
  isDoneElsewhere: boolean;
  /** A scan has shown what fills the database, or the user has skipped it. */
  isUsageKnown: boolean;
}

export function noSpaceAlarms(view: StorageView): StorageView['alarms'] {
  return view.alarms.filter((alarm) => alarm.type === 'NOSPACE');
}

/** Returns the members that are still at or over the quota and would raise the alarm again. */
export function overQuota(view: StorageView): string[] {
  return view.members.filter((m) => (fullnessOf(m) ?? 0) >= 1).map((m) => m.name);
}

/** Returns the fullest member's fraction of its quota if that is still high enough for the alarm to return soon. */
export function remainingShare({ members }: StorageView): number | null {
  const share = Math.max(0, ...members.map((m) => fullnessOf(m) ?? 0));
  return share >= WARN_SHARE ? share : null;
}

/** Returns the members that are still nearly full and that this view has not defragmented yet. */
export function toDefragment(view: StorageView, facts: RecoveryFacts): string[] {
  const isFull = (m: StorageMember) => !hasFreeSpace(m.dbSizeBytes, m);
  return defragOrder(view.members)
    .filter((m) => isFull(m) && !facts.defragmented.has(m.memberId))
    .map((m) => m.name);
}

/** Returns the learners that are nearly full, which etcd cannot defragment while they run. */
export function fullLearners({ members }: StorageView): string[] {
  return members
    .filter((m) => m.role === 'learner' && (fullnessOf(m) ?? 0) >= WARN_SHARE)
    .map((m) => m.name);
}

/** Returns the unreachable members, which are presumably full too but cannot be defragmented from here. */
export function unreachableMembers(view: StorageView, facts: RecoveryFacts): string[] {
  if (facts.isDoneElsewhere) return [];
  return view.unreachable.filter(({ why }) => why !== 'notStarted').map(({ name }) => name);
}

/** Returns the steps and their states, or null without a NOSPACE alarm. Steps completed with other tools count too. */
export function recoverySteps(view: StorageView, facts: RecoveryFacts): RecoveryStep[] | null {
  if (noSpaceAlarms(view).length === 0) return null;
  const { members } = view;
  const compacted = facts.compactedTo !== null || isCompacted(view);
  const left = [...toDefragment(view, facts), ...unreachableMembers(view, facts)];
  const isFreed = members.every((member) => hasFreeSpace(member.dbSizeInUseBytes, member));
  const done: Record<StepId, boolean> = {
    findUsage: facts.isUsageKnown || facts.compactedTo !== null || (compacted && isFreed),
    compact: compacted,
    defragment: compacted && members.length > 0 && left.length === 0,
    disarm: false,
  };
  const all: StepId[] = ['findUsage', 'compact', 'defragment', 'disarm'];
  const order = view.store === 'database' ? all.filter((id) => id !== 'defragment') : all;
  const next = order.find((id) => !done[id]);
  return order.map((id) => ({
    id,
    state: done[id] ? 'done' : id === next ? 'next' : 'later',
  }));
}

/** Infers a compaction by any client: either no history is left, or the sizes show free space. */
function isCompacted(view: StorageView): boolean {
  const { members, compactRevision, revision } = view;
  const allHaveFreeSpace = (size: 'dbSizeBytes' | 'dbSizeInUseBytes') =>
    members.length > 0 && members.every((member) => hasFreeSpace(member[size], member));
  if (allHaveFreeSpace('dbSizeBytes')) return true;
  const isEver = compactRevision !== null && compactRevision > 0;
  return isEver && (compactRevision >= revision || allHaveFreeSpace('dbSizeInUseBytes'));
}

/** Returns the etcdctl command for each step, or null if the step has none. */
export function stepCommands(
  view: StorageView,
  facts: RecoveryFacts,
  reach: ClientSettings,
  defragCommands: readonly ShellText[],
): Record<StepId, ShellText | null> {
  // `alarm disarm` clears all alarms, which would re-enable writes on a corrupt cluster.
  const isCorrupt = view.alarms.some(({ type }) => type === 'CORRUPT');
  return {
    findUsage: null,
    compact: compactCommand(reach, facts.compactedTo ?? view.revision, true),
    defragment: linesOf(defragCommands),
    disarm: isCorrupt ? null : etcdctl(reach, 'alarm', 'disarm'),
  };
}

function hasFreeSpace(bytes: number, { quotaBytes }: StorageMember): boolean {
  return quotaBytes !== null && bytes < quotaBytes * WARN_SHARE;
}
