import type { ClusterEvent } from '#contract/overview/overview.ts';
import type { RaftEventView } from '#contract/raft/raft.ts';

/** Events that a member cannot report about itself, because its process stopped or it became unreachable. */
const PROCESS_KINDS: Partial<Record<ClusterEvent['kind'], RaftEventView['kind']>> = {
  killed: 'killed',
  crashed: 'crashed',
  restarting: 'crashed',
  stopped: 'stopped',
  paused: 'paused',
  resumed: 'resumed',
  unreachable: 'unreachable',
  reachable: 'reachable',
};

/**
 * Converts the app's own observations to Raft events, leaving out what the members report. A process reports its own
 * start and elections, but nothing about earlier processes. `reportsSinceMs` returns the time from which a member
 * reports, or null if it does not.
 */
export function observedEvents(
  events: readonly ClusterEvent[],
  reportsSinceMs: (node: string) => number | null,
): RaftEventView[] {
  const seen: RaftEventView[] = [];
  /** Returns the launch time of the first process that reported events, or infinity if none did. */
  const launchOf = (name: string): number => {
    const sinceMs = reportsSinceMs(name);
    if (sinceMs === null) return Number.POSITIVE_INFINITY;
    const isLaunch = ({ node, kind, atMs }: ClusterEvent) =>
      node === name && kind === 'started' && atMs <= sinceMs;
    return events.find(isLaunch)?.atMs ?? sinceMs;
  };
  let leader: string | null = null;
  // Go oldest first, because the previous leader is known from the preceding event.
  for (const event of events.toReversed()) {
    const { id, atMs, node, kind, detail } = event;
    if (node === null) continue;
    const add = (at: string, view: Pick<RaftEventView, 'kind'> & Partial<RaftEventView>) =>
      seen.push({
        id: `seen-${id}-${at}-${view.kind}`,
        atMs,
        node: at,
        term: Number(detail.term ?? 0),
        role: 'follower',
        member: null,
        index: 0,
        ...view,
      });
    const process = PROCESS_KINDS[kind];
    if (process !== undefined) add(node, { kind: process, ...causeOf(event) });
    const durations = durationsOf(event);
    const isReported = (name: string) => (reportsSinceMs(name) ?? Number.POSITIVE_INFINITY) <= atMs;
    const addLost = (name: string) => {
      const { electedWithinMs } = durations;
      const when = electedWithinMs === undefined ? {} : { electedWithinMs };
      if (!isReported(name)) add(name, { kind: 'leaderLost', member: name, ...when });
    };
    if (kind === 'started' && atMs < launchOf(node)) add(node, { kind });
    if (kind === 'noLeader' && detail.unconfirmed === 1) {
      if (!isReported(node)) add(node, { kind: 'leaderLost' });
    } else if (kind === 'noLeader') {
      addLost(node);
      leader = null;
    }
    if (kind === 'leader') {
      if (leader !== null && leader !== node) addLost(leader);
      leader = node;
      if (isReported(node)) continue;
      // This member was already the leader when monitoring started, so its election time is unknown.
      const known = { kind: 'leaderKnown', role: 'leader', member: node } as const;
      if (detail.replaced === 1) add(node, { ...known, isReplaced: true });
      else if (detail.unseen === 1) add(node, known);
      else add(node, { kind: 'role', role: 'leader', ...durations });
    }
  }
  return seen;
}

/**
 * Adds the overview's time without a leader to the elections that members reported themselves. Both
 * lists are newest first. Each duration is used once, because terms repeat after a restore.
 */
export function withDurations(
  reported: readonly RaftEventView[],
  events: readonly ClusterEvent[],
): RaftEventView[] {
  const unused = new Set(events.filter(({ kind }) => kind === 'leader'));
  return reported.map((event) => {
    if (event.kind !== 'role' || event.role !== 'leader') return event;
    const won = [...unused].find(
      (one) => one.node === event.node && one.detail.term === event.term,
    );
    if (won === undefined) return event;
    unused.delete(won);
    // The member knows when it won, even if the app did not observe it.
    const { electedWithinMs: _, ...durations } = durationsOf(won);
    return { ...event, ...durations };
  });
}

function causeOf({ detail }: ClusterEvent): Pick<RaftEventView, 'cause'> {
  return detail.defragmenting === 1 ? { cause: 'defragmentation' } : {};
}

type Durations = Pick<RaftEventView, 'noLeaderMs' | 'withinMs' | 'electedWithinMs'>;

function durationsOf({
  detail: { noLeaderMs, withinMs, electedWithinMs },
}: ClusterEvent): Durations {
  if (typeof noLeaderMs === 'number') return { noLeaderMs };
  if (typeof withinMs === 'number') return { withinMs };
  return typeof electedWithinMs === 'number' ? { electedWithinMs } : {};
}
