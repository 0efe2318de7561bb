/*
 * Decides which messages a thrifty leader (see RaftConfig) can delay or omit. Waking a member costs more CPU time than
 * the work that it then does for one request, so only a quorum is involved immediately. These choices affect only when
 * a member hears from the leader. Commits and reads still require a quorum.
 */
import { isJoint } from './confchange.ts';
import type { RaftCore } from './core.ts';
import type { Progress } from './progress.ts';
import { jointVote } from './quorum.ts';
import type { RaftId } from './types.ts';

/** A batch of this many entries is worth a wake-up. */
export const MAX_HELD_ENTRIES = 32;

const NOBODY: readonly Progress[] = [];

/** Returns true if a client of this member may be waiting for its next entry or commit index. */
export function isAwaited(progress: Progress): boolean {
  return progress.watched || progress.awaited > progress.sentCommit;
}

/** Returns the voters whose new entries can wait, because other responsive voters complete the quorum. */
export function spareVoters(core: RaftCore): readonly Progress[] {
  const { configuration, log } = core;
  if (core.config.thrifty !== true || core.releaseAll) return NOBODY;
  if (isJoint(configuration) || core.pendingConfIndex > log.applied) return NOBODY;
  let needed = (configuration.incoming.size >> 1) + (core.isVoter ? 0 : 1);
  const optional: Progress[] = [];
  for (const progress of core.progress.values()) {
    if (progress.id === core.id || progress.learner) continue;
    if (progress.state !== 'replicate' || progress.paused) continue;
    // Other members have committed an entry that this one has not acknowledged, so it may be slow or hanging.
    if (progress.match < Math.min(progress.next - 1, log.commit)) continue;
    const isDue = progress.nudge || log.lastIndex - progress.next + 1 >= MAX_HELD_ENTRIES;
    if (isDue || isAwaited(progress)) needed--;
    else optional.push(progress);
  }
  if (needed <= 0) return optional;
  // The members that were sent the most entries stay in the quorum.
  return optional.sort((a, b) => b.next - a.next).slice(needed);
}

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
