// Formats the Raft status, member states, events and active faults.

import type { RaftEventView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { formatGap, joinSentences, type Language } from '#lib/format.ts';
import type { Sentence } from '#lib/view.ts';
import { type ActiveFault, activeFaults, type FaultedMember, isolatedIn } from './fault-plan.ts';
import { progressOf } from './member-facts.ts';
import type { RaftTranslate } from './messages.ts';

/** The lag that is normal under write load. */
export const BEHIND_ENTRIES = 100;
/** A member that is cut off from all others names at most this many of them. */
const MAX_NAMED_PEERS = 2;
/** A member's state has one text for all cut links of a kind. */
const CUT_LABELS = [
  ['cutBoth', 'stateCutOff'],
  ['cutOut', 'stateCutOut'],
  ['cutIn', 'stateCutIn'],
] as const;

/** Joins names as in “n1, n2 and n3”. */
export function listOf(names: readonly string[], w: RaftTranslate): string {
  const last = names.at(-1) ?? '';
  if (names.length < 2) return last;
  return w('listEnd', { first: names.slice(0, -1).join(w('listSeparator')), last });
}

/** Returns the number of committed entries that the member has not applied, or 0 if that is unknown. */
function lagOf({ applied }: RaftMemberView, { members }: RaftView): number {
  const commit = Math.max(0, ...members.map((member) => member.commit ?? 0));
  return applied === null ? 0 : commit - applied;
}

/** Returns the names of the members that lag by more than `BEHIND_ENTRIES`. */
export function behind(view: RaftView): string[] {
  return view.members
    .filter((member) => lagOf(member, view) > BEHIND_ENTRIES)
    .map(({ name }) => name);
}

/**
 * Returns whether the leader reports this member as inactive. The leader detects that within an election timeout, long
 * before the app's own request times out.
 */
function isMissed(member: RaftMemberView, view: RaftView): boolean {
  return progressOf(member, view)?.recentActive === false;
}

/** Reports the entries that can never be committed, because the leader has committed another one in their place. */
function conflictsText({ logs, leader }: RaftView, w: RaftTranslate): string {
  const nodes = logs?.nodes ?? [];
  const commit = nodes.find(({ node }) => node === leader)?.commit ?? 0;
  const texts = nodes.flatMap(({ node, conflictIndex, lastIndex }) =>
    conflictIndex === null || conflictIndex > commit
      ? []
      : w('summaryConflicts', { node, n: lastIndex - conflictIndex + 1 }),
  );
  return joinSentences(...texts);
}

/** Summarizes the Raft state in one sentence. */
export function sentenceOf(
  view: RaftView,
  w: RaftTranslate,
  /** Whether the member list is complete. */
  isMemberListKnown = true,
): Sentence {
  const responding = view.members.filter(({ source }) => source !== null);
  if (responding.length === 0) {
    const isAccessDenied = view.members.some(({ reach }) => reach === 'refuses');
    if (isAccessDenied) return { lead: w('summaryAccessDenied'), rest: '', tone: 'plain' };
    return { lead: w('summaryUnreachable'), rest: '', tone: 'danger' };
  }
  if (view.isLeaderUnknown) return { lead: w('summaryLeaderUnknown'), rest: '', tone: 'warn' };
  if (view.leader === null) {
    return {
      lead: w('summaryNoLeader'),
      rest: noLeaderReason(view, responding, w),
      tone: 'danger',
    };
  }
  const lead = w('summaryLeader', { leader: view.leader, term: String(view.term ?? 0) });
  const conflicts = conflictsText(view, w);
  if (conflicts !== '') return { lead, rest: conflicts, tone: 'warn' };
  const late = behind(view);
  if (late.length > 0) {
    return { lead, rest: w('summaryBehind', { names: late.join(', ') }), tone: 'warn' };
  }
  if (view.members.length === 1 || !isMemberListKnown) return { lead, rest: '', tone: 'plain' };
  const notFollowing = view.members.filter(
    (one) => one.leader !== view.leader || isMissed(one, view),
  );
  if (notFollowing.length === 0) return { lead, rest: w('summaryFollows'), tone: 'plain' };
  const lost = notFollowing.filter(({ reach }) => reach === 'answers' || reach === 'silent');
  const names = (lost.length > 0 ? lost : notFollowing).map(({ name }) => name).join(', ');
  if (lost.length > 0) return { lead, rest: w('summaryLost', { names }), tone: 'warn' };
  return { lead, rest: w('summaryUnseen', { names }), tone: 'plain' };
}

function noLeaderReason(
  { members, quorum, term }: RaftView,
  responding: readonly RaftMemberView[],
  w: RaftTranslate,
): string {
  // Members that are not visible from here may still be voting.
  const voters = members.filter(({ role, reach }) => role !== 'learner' && reach !== 'silent');
  if (voters.length < quorum) {
    return w('summaryTooFew', { n: responding.length, total: members.length, quorum });
  }
  const isElecting = responding.some(({ role }) => role === 'candidate');
  return isElecting ? w('summaryElecting', { term: String(term ?? 0) }) : '';
}

export interface MemberState {
  text: string;
  tone: 'plain' | 'warn' | 'danger';
}

/** Returns a short state label for a member, including a healthy one. */
export function stateOf(member: RaftMemberView, view: RaftView, w: RaftTranslate): MemberState {
  const { process, reach, source, role } = member;
  const warn = (text: string): MemberState => ({ text, tone: 'warn' });
  const plain = (text: string): MemberState => ({ text, tone: 'plain' });
  if (process === 'paused') return warn(w('paused'));
  if (member.installing) return warn(w('installing'));
  if (reach === 'unseen') return plain(w('notSeen'));
  if (reach === 'refuses') return plain(w('accessDenied'));
  const hasEnded = process !== null && process !== 'running';
  if (source === null)
    return hasEnded ? plain(w('stopped')) : { text: w('stateUnreachable'), tone: 'danger' };
  const faults = memberFaultTexts(member, view, w);
  if (faults.length > 0) return warn(faults.join(' · '));
  if (isMissed(member, view)) return { text: w('stateUnreachable'), tone: 'danger' };
  if (role === 'leader') return plain(w('stateLeads'));
  if (view.isLeaderUnknown && role !== 'candidate') return plain(w('stateOnline'));
  if (member.leader === null || role === 'candidate') return warn(w('stateAlone'));
  const n = lagOf(member, view);
  return n > BEHIND_ENTRIES ? warn(w('stateBehind', { n })) : plain(w('stateFollows'));
}

/** Describes a member's faults. The links of an isolated member are listed only for that member. */
function memberFaultTexts(
  member: RaftMemberView,
  { members }: RaftView,
  w: RaftTranslate,
): string[] {
  const isolated = isolatedIn(members);
  const faults = activeFaults({ members: [member] });
  const isIsolated = isolated.includes(member.name);
  const cuts = CUT_LABELS.flatMap(([cut, label]) => {
    const peers = faults
      .filter(({ kind, peer }) => kind === cut && (isIsolated || !isolated.includes(peer)))
      .map(({ peer }) => peer);
    if (peers.length === 0) return [];
    if (isIsolated && cut === 'cutBoth' && peers.length > MAX_NAMED_PEERS)
      return w('stateIsolated');
    return w(label, { names: listOf(peers.sort(), w) });
  });
  const others = faults.filter(({ kind }) => !CUT_LABELS.some(([cut]) => cut === kind));
  return [...cuts, ...others.map((fault) => activeText(fault, w))];
}

export function eventText(event: RaftEventView, w: RaftTranslate, language: Language): string {
  const {
    kind,
    role,
    index,
    node,
    noLeaderMs,
    withinMs,
    electedWithinMs,
    voters = [],
    count: n = 1,
  } = event;
  const term = String(event.term);
  const member = event.member ?? '';
  switch (kind) {
    case 'started':
      return w('evStarted');
    case 'role': {
      const labels = {
        follower: 'evRoleFollower',
        preCandidate: 'evRolePreCandidate',
        candidate: 'evRoleCandidate',
        leader: 'evRoleLeader',
      } as const;
      const votes =
        voters.length === 0 ? '' : w('evVotes', { n: voters.length, names: listOf(voters, w) });
      const lasting = (ms: number) => ({ term, votes, for: formatGap(ms, language) });
      if (noLeaderMs !== undefined) return w('evRoleLeaderAfter', lasting(noLeaderMs));
      if (withinMs !== undefined) return w('evRoleLeaderWithin', lasting(withinMs));
      if (electedWithinMs !== undefined)
        return w('evRoleLeaderUnobserved', lasting(electedWithinMs));
      return w(labels[role], { term, votes });
    }
    case 'leaderKnown':
      if (event.isReplaced) return w('evLeaderReplaced', { term });
      return member === node ? w('evLeaderSelf', { term }) : w('evLeaderKnown', { member, term });
    case 'leaderLost':
      if (event.member === null) return w('evReportsNoLeader');
      return member === node ? w('evLeadsNoMore') : w('evLeaderLost', { member });
    case 'voteRefused':
      return w('evVoteRefused', { member, n });
    case 'entriesReplaced':
      return w('evReplaced', { member, n, index: String(index), last: String(index + n - 1) });
    case 'confChange':
      return w('evConfChange', { index });
    case 'snapshotSent':
      return w('evSnapshotSent', { member, index });
    case 'snapshotFailed':
      return w('evSnapshotFailed', { member });
    case 'snapshotInstalled':
      return w('evSnapshotInstalled', { index });
    case 'faults':
      return w(event.faultChange ? `evFaults_${event.faultChange}` : 'evFaults');
    case 'killed':
      return w('evKilled');
    case 'crashed':
      return w('evCrashed');
    case 'stopped':
      return w('evStopped');
    case 'paused':
      return w('evPaused');
    case 'resumed':
      return w('evResumed');
    case 'unreachable':
      return w(event.cause === 'defragmentation' ? 'evDefragmenting' : 'evUnreachable');
    case 'reachable':
      return w('evReachable');
  }
}

export function activeText({ kind, node, peer, amount }: ActiveFault, w: RaftTranslate): string {
  const labels = {
    cutBoth: 'actCutBoth',
    cutOut: 'actCutOut',
    cutIn: 'actCutIn',
    delay: 'actDelay',
    loss: 'actLoss',
    slowDisk: 'actSlowDisk',
    fullDisk: 'actFullDisk',
    brokenDisk: 'actBrokenDisk',
    slowResponses: 'actSlowResponses',
    paused: 'actPaused',
    down: 'actDown',
  } as const;
  return w(labels[kind], { node, peer, ms: amount, amount });
}

/**
 * Describes the faults of the running members, one text for each. The cut links of an isolated member count as one
 * fault, because they were injected as one.
 */
export function faultTexts(members: readonly FaultedMember[], w: RaftTranslate): string[] {
  const faults = activeFaults({ members }).filter(({ kind }) => kind !== 'down');
  const isolated = isolatedIn(members);
  const isCovered = ({ kind, node, peer }: ActiveFault) =>
    kind === 'cutBoth' && (isolated.includes(node) || isolated.includes(peer));
  return [
    ...isolated.map((node) => w('actIsolated', { node })),
    ...faults.filter((fault) => !isCovered(fault)).map((fault) => activeText(fault, w)),
  ];
}
