import type { RaftId } from './types.ts';

/** The committed index of an empty half of a joint configuration, which never holds the other half back. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export type VoteResult = 'pending' | 'won' | 'lost';

/** The two sets of voters that must each have a majority. `outgoing` is empty unless the configuration is joint. */
export interface VoterSets {
  readonly incoming: ReadonlySet<RaftId>;
  readonly outgoing: ReadonlySet<RaftId>;
}

/** Returns the highest index that a majority of the voters has acknowledged. */
export function majorityCommitted(
  voters: ReadonlySet<RaftId>,
  acknowledged: (id: RaftId) => number,
): number {
  if (voters.size === 0) return NO_LIMIT;
  const indices: number[] = [];
  for (const id of voters) indices.push(acknowledged(id));
  indices.sort((a, b) => b - a);
  // In descending order, floor(n / 2) + 1 voters have reached the index at position floor(n / 2).
  return indices[Math.floor(indices.length / 2)] ?? 0;
}

/** Joint consensus needs both majorities (thesis 4.3), so this returns the lower index. */
export function jointCommitted(sets: VoterSets, acknowledged: (id: RaftId) => number): number {
  return Math.min(
    majorityCommitted(sets.incoming, acknowledged),
    majorityCommitted(sets.outgoing, acknowledged),
  );
}

export function majorityVote(
  voters: ReadonlySet<RaftId>,
  votes: (id: RaftId) => boolean | undefined,
): VoteResult {
  if (voters.size === 0) return 'won';
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = votes(id);
    if (vote === true) granted++;
    else if (vote === undefined) missing++;
  }
  const quorum = Math.floor(voters.size / 2) + 1;
  if (granted >= quorum) return 'won';
  return granted + missing >= quorum ? 'pending' : 'lost';
}

export function jointVote(sets: VoterSets, votes: (id: RaftId) => boolean | undefined): VoteResult {
  const incoming = majorityVote(sets.incoming, votes);
  const outgoing = majorityVote(sets.outgoing, votes);
  if (incoming === outgoing) return incoming;
  return incoming === 'lost' || outgoing === 'lost' ? 'lost' : 'pending';
}
