import { assert } from '#base/assert.ts';
import { EntryType, type Message, MessageType } from '#proto/raftdeck/raft.ts';
import { membersOf } from './confchange.ts';
import type { RaftCore } from './core.ts';
import { Progress } from './progress.ts';
import { jointVote } from './quorum.ts';
import { appendEntries } from './replication.ts';
import { NONE } from './types.ts';

type CampaignKind = 'preVote' | 'vote' | 'transfer';

/**
 * Starts an election if this node can become leader. A node with a committed but unapplied configuration change must
 * apply it first, because it does not know which configuration would elect it.
 */
export function campaign(core: RaftCore, kind: CampaignKind): void {
  if (core.role === 'leader' || !core.promotable) return;
  if (core.log.hasUnappliedConfChange()) {
    // A removed leader sends the transfer together with the commit index of its removal.
    core.campaignOnceApplied = kind === 'transfer';
    return;
  }
  if (kind === 'preVote') becomePreCandidate(core);
  else becomeCandidate(core);
  if (recordVote(core, core.id, true) === 'won') {
    core.electedAlone = true;
    electionWon(core);
    return;
  }
  for (const id of membersOf(core.configuration)) {
    if (id === core.id || core.configuration.learners.has(id)) continue;
    core.send({
      type: kind === 'preVote' ? MessageType.PRE_VOTE : MessageType.VOTE,
      to: id,
      // A pre-vote is for the next term, which this node has not entered yet (thesis 9.6).
      term: kind === 'preVote' ? core.term + 1 : core.term,
      index: core.log.lastIndex,
      logTerm: core.log.lastTerm,
      forced: kind === 'transfer',
      ...core.commitClaim(),
    });
  }
}

/** Resumes a leadership transfer that had to wait for a configuration change to be applied. */
export function campaignIfDeferred(core: RaftCore): void {
  if (core.campaignOnceApplied) campaign(core, 'transfer');
}

export function campaignOnTimeout(core: RaftCore): void {
  campaign(core, core.config.preVote ? 'preVote' : 'vote');
}

/**
 * Returns the election timeout after an idle (`calm`) heartbeat. The next heartbeat comes late, so a randomized timeout
 * could expire before it. The first successor waits 1.5 timeouts, the mean of the randomized range.
 */
export function idleTimeout(core: RaftCore): number {
  return Math.ceil(1.5 * core.config.electionTicks) + successionTicks(core);
}

/** Returns half a timeout for each voter that precedes this one in the order of succession. */
function successionTicks(core: RaftCore): number {
  let before = 0;
  for (const voter of core.configuration.incoming) {
    if (voter < core.id && voter !== core.leader) before++;
  }
  return Math.ceil((before * core.config.electionTicks) / 2);
}

function becomePreCandidate(core: RaftCore): void {
  core.reset(core.term);
  core.role = 'preCandidate';
}

function becomeCandidate(core: RaftCore): void {
  core.reset(core.term + 1);
  core.role = 'candidate';
  core.vote = core.id;
}

function recordVote(core: RaftCore, from: bigint, granted: boolean) {
  if (!core.votes.has(from)) core.votes.set(from, granted);
  return jointVote(core.configuration, (id) => core.votes.get(id));
}

function electionWon(core: RaftCore): void {
  if (core.role === 'preCandidate') campaign(core, 'vote');
  else becomeLeader(core);
}

function becomeLeader(core: RaftCore): void {
  assert(core.role === 'candidate', 'only a candidate becomes leader');
  const alone = core.electedAlone;
  core.reset(core.term);
  core.role = 'leader';
  core.leader = core.id;
  core.electedAlone = alone;
  trackMembers(core);
  // The log may contain a configuration change, so the next one must wait until the whole log is applied.
  core.pendingConfIndex = core.log.lastIndex;
  core.termStart = core.log.lastIndex + 1;
  // Entries of earlier terms commit only through an entry of this term (thesis 3.6.2).
  appendEntries(core, EntryType.NORMAL, [Buffer.alloc(0)]);
}

/** Updates the leader's progress map to match the configuration, keeping the progress of remaining members. */
export function trackMembers(core: RaftCore): void {
  const before = core.progress;
  core.progress = new Map();
  for (const id of membersOf(core.configuration)) {
    const learner = core.configuration.learners.has(id);
    const known = before.get(id);
    if (known !== undefined) known.learner = learner;
    const progress = known ?? newProgress(core, id, learner);
    core.progress.set(id, progress);
  }
  core.unsent = true;
}

function newProgress(core: RaftCore, id: bigint, learner: boolean): Progress {
  const next = core.log.lastIndex + 1;
  const progress = new Progress(id, next, core.config.maxInflightAppends, learner);
  // A new member counts as active until it has had time to respond.
  progress.recentActive = true;
  if (id === core.id) {
    progress.acknowledge(core.log.stable);
    progress.becomeReplicate();
  }
  return progress;
}

/** Handles VOTE and PRE_VOTE for the current or a later term, after the term has been updated. */
export function handleVoteRequest(core: RaftCore, message: Message): void {
  const preVote = message.type === MessageType.PRE_VOTE;
  const free =
    core.vote === message.from ||
    (core.vote === NONE && core.leader === NONE) ||
    (preVote && message.term > core.term);
  const grant = free && core.log.isUpToDate(message.index, message.logTerm);
  if (grant && !preVote) {
    core.electionElapsed = 0;
    core.vote = message.from;
  }
  core.send({
    type: preVote ? MessageType.PRE_VOTE_RESPONSE : MessageType.VOTE_RESPONSE,
    to: message.from,
    // A granted pre-vote carries the requested term. A rejection carries this node's term.
    term: grant ? message.term : core.term,
    reject: !grant,
    ...core.commitClaim(),
  });
}

/**
 * Returns true if a vote request must be ignored because the leader is alive and did not request the election (thesis
 * 4.2.3, 6.4.1). The leader relies on its quorum check, and a follower on the time since the leader's last message.
 */
export function inLease(core: RaftCore, message: Message): boolean {
  return (
    core.config.checkQuorum &&
    !message.forced &&
    core.leader !== NONE &&
    (core.role === 'leader' || core.electionElapsed < core.leaseTicks)
  );
}

/**
 * Returns the lease after an idle heartbeat: longer than the idle interval, shorter than the first successor's timeout.
 */
export function idleLease(core: RaftCore): number {
  return Math.ceil(1.25 * core.config.electionTicks);
}

export function stepCandidate(core: RaftCore, message: Message): void {
  const preVote = core.role === 'preCandidate';
  const expected = preVote ? MessageType.PRE_VOTE_RESPONSE : MessageType.VOTE_RESPONSE;
  if (message.type !== expected) return;
  // A grant from an earlier pre-vote round does not count for this one.
  if (preVote && !message.reject && message.term !== core.term + 1) return;
  const result = recordVote(core, message.from, !message.reject);
  if (result === 'won') electionWon(core);
  else if (result === 'lost') core.becomeFollower(core.term, NONE);
}
