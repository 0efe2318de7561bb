import type { RaftMemberView, RaftView } from '#contract/raft/raft.ts';

type Leadership = Pick<RaftView, 'leader' | 'term'>;

/** Returns the member that reports itself as leader in the highest term. */
export function leaderIn({ members }: Pick<RaftView, 'members'>): RaftMemberView | null {
  const leaders = members.filter(({ role, source }) => role === 'leader' && source !== null);
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0] ?? null;
}

/**
 * Returns the leader that the members' own reports show, because the monitor polls at other times and can contradict
 * them. The monitor's leader counts only if it cannot be inspected, and no member leads a later term.
 */
export function leadershipOf(members: RaftMemberView[], monitored: Leadership): Leadership {
  const inspected = members.filter(({ source }) => source === 'inspect');
  if (inspected.length === 0) return monitored;
  const leader = leaderIn({ members: inspected });
  const isHidden = members.some(
    ({ name, source, process }) =>
      name === monitored.leader && (source === 'status' || (source === null && process === null)),
  );
  if (isHidden && (leader?.term ?? 0) <= (monitored.term ?? 0)) return monitored;
  if (leader !== null) return { leader: leader.name, term: leader.term };
  return { leader: null, term: Math.max(...inspected.map(({ term }) => term ?? 0)) };
}
