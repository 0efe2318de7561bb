// Derives what the table of members and a member's details show beyond the member's own fields.
import type { FollowerView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { formatBytes, formatInteger, formatLatency } from '#lib/format.ts';
import type { RaftTranslate } from './messages.ts';

export interface MemberFact {
  label: string;
  hint: string;
  /** Null if the member does not report it. */
  text: string | null;
}

/** Returns the member's progress as the current leader tracks it. */
export function progressOf(
  { name }: RaftMemberView,
  { members, leader }: RaftView,
): FollowerView | undefined {
  return members.find((one) => one.name === leader)?.followers.find((one) => one.name === name);
}

/** Returns the number of the leader's entries that a member lacks, or null if that is unknown. */
export function entriesBehind(member: RaftMemberView, view: RaftView): number | null {
  const lastIndex = view.members.find(({ name }) => name === view.leader)?.lastIndex ?? null;
  const match = progressOf(member, view)?.match;
  if (lastIndex === null || match === undefined) return null;
  if (match > 0) return Math.max(0, lastIndex - match);
  // The member has not responded to this leader, but its own log shows where the two diverge.
  const log = view.logs?.nodes.find(({ node }) => node === member.name);
  if (log === undefined || log.staleSinceMs !== null) return null;
  const shared = log.conflictIndex === null ? log.lastIndex : log.conflictIndex - 1;
  return Math.max(0, lastIndex - shared);
}

export function roundTripOf(member: RaftMemberView, view: RaftView): string | null {
  const { roundTripMs = null, recentActive = false } = progressOf(member, view) ?? {};
  return roundTripMs !== null && recentActive ? formatLatency(roundTripMs) : null;
}

/** Returns the counters that have no column, or whose column a narrow table hides. */
export function factsOf(member: RaftMemberView, view: RaftView, w: RaftTranslate): MemberFact[] {
  const { log, metrics, lastIndex, lastTerm } = member;
  const progress = progressOf(member, view);
  const count = (n: number | null | undefined) => (n == null ? null : formatInteger(n));
  const texts = {
    Id: member.memberId,
    Commit: count(member.commit),
    Applied: count(member.applied),
    Last:
      lastIndex === null ? null : w('lastEntry', { index: lastIndex, term: String(lastTerm ?? 0) }),
    Snapshot: log && count(Math.max(log.compactedIndex, log.snapshotIndex)),
    Wal: log && w('walSize', { size: formatBytes(log.walBytes), n: log.walSegments }),
    Progress: progress === undefined ? null : w(progress.state),
    Match: count(progress?.match || null),
    Next: count(progress?.next),
    Inflight: count(progress?.inflight),
    RoundTrip: roundTripOf(member, view),
    Vote: member.vote,
    Pending: count(metrics?.pendingProposals),
    Failed: count(metrics?.failedProposals),
    Slow: count(metrics?.slowApplies),
    Changes: count(metrics?.leaderChanges),
  };
  return (Object.keys(texts) as (keyof typeof texts)[]).map((name) => ({
    label: w(`col${name}`),
    hint:
      name === 'Progress' && progress !== undefined
        ? w(`${progress.state}Title`)
        : w(`hint${name}`),
    text: texts[name],
  }));
}

/** Lists an etcd member's peers. The disconnected ones come first, so that a narrow column does not hide them. */
export function tripsText({ metrics }: RaftMemberView, w: RaftTranslate): string {
  if (metrics === null) return '';
  return [
    ...metrics.disconnected.map((name) => w('disconnected', { name })),
    ...metrics.roundTrips.map(({ name, ms }) => `${name} ${formatLatency(ms)}`),
  ].join(', ');
}
