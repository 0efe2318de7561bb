/**
 * Computes how a membership change affects the quorum. It is separate from the calls because the renderer uses it and
 * cannot load zod.
 */

export type MemberAction = 'add' | 'promote' | 'update' | 'remove';

export interface Quorum {
  voters: number;
  /** Voters that must agree. */
  quorum: number;
  /** Voters that respond and follow the leader. */
  up: number;
  /** Voters that are not routable from this machine. They are assumed to be healthy. */
  unseen: number;
  /** How many more voters can fail before writes stop. Negative if writes have already stopped. */
  spare: number;
}

/** noQuorum: writes would stop. noSpare: the next failure would stop writes. */
export type QuorumRisk = 'none' | 'noSpare' | 'noQuorum' | 'lastVoter';

export interface QuorumEffect {
  before: Quorum;
  after: Quorum;
  risk: QuorumRisk;
}

/** The fields of a MemberRow that the quorum depends on. */
interface Voter {
  isLearner: boolean;
  isUp: boolean;
  isUnseen?: boolean | undefined;
}

/** Counts the voters and the fault tolerance. All views use this function, so that they agree. */
export function quorumOf(members: readonly Voter[]): Quorum {
  const voters = members.filter((member) => !member.isLearner);
  const quorum = Math.floor(voters.length / 2) + 1;
  const up = voters.filter((member) => member.isUp).length;
  const unseen = voters.filter((member) => member.isUnseen && !member.isUp).length;
  return { voters: voters.length, quorum, up, unseen, spare: up + unseen - quorum };
}

/**
 * Returns the quorum before and after a change. A quorum is a majority of the voters; learners do not count. A member
 * that gets new peer URLs counts as down, because it does not listen on them yet.
 */
export function quorumEffect(
  members: readonly (Voter & { id: string })[],
  action: MemberAction,
  id: string | null,
): QuorumEffect {
  const before = quorumOf(members);
  const changed = members.flatMap((member) => {
    if (member.id !== id) return [member];
    if (action === 'remove') return [];
    if (action === 'promote') return [{ ...member, isLearner: false }];
    return [action === 'update' ? { ...member, isUp: false, isUnseen: false } : member];
  });
  const after = quorumOf(changed);
  return { before, after, risk: riskOf(before, after) };
}

function riskOf(before: Quorum, after: Quorum): QuorumRisk {
  if (after.voters === 0) return 'lastVoter';
  if (after.spare < 0) return 'noQuorum';
  // The cluster could tolerate a failure before the change, but not after it.
  return after.spare === 0 && before.spare > 0 ? 'noSpare' : 'none';
}
