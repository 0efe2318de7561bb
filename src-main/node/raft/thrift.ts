/*
 * Decides which messages of a linearizable read a thrifty leader (see RaftConfig) can omit. Waking a member costs more CPU
 * time than the work that it then does for one request, so only one quorum is involved. Entries and commit indexes are
 * never delayed, because clients would see that on the followers.
 */
import type { RaftCore } from './core.ts';
import { jointVote } from './quorum.ts';
import type { RaftId } from './types.ts';

/** Returns true if the members that confirmed the last read round first can confirm the next one too. */
export function hasReadQuorum(core: RaftCore): boolean {
  return isQuorum(core, (id) => {
    const progress = core.progress.get(id);
    return progress?.confirmsReads === true && progress.state === 'replicate';
  });
}

/**
 * Returns true if a forwarded read needs no heartbeat round. The follower was in `term` after the read began, and this
 * leader still is. If the two are a quorum, no later leader can have been elected before the read began, which is all
 * that a round would prove.
 */
export function confirmsOwnRead(core: RaftCore, from: RaftId, term: number): boolean {
  if (core.role !== 'leader' || term !== core.term || !core.committedInTerm) return false;
  return isQuorum(core, (id) => id === from);
}

/** Returns true if the leader and the selected members are a quorum. */
function isQuorum(core: RaftCore, isSelected: (id: RaftId) => boolean): boolean {
  return jointVote(core.configuration, (id) => id === core.id || isSelected(id)) === 'won';
}
