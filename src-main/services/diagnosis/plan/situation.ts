/** Reduces the observations to what a plan depends on. */

import type { Voter } from '#common/members/quorum.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { scrapesOf, stateOf } from '../rules/members.ts';
import type { MemberObservations, MemberSnapshot, Observations } from '../rules/observations.ts';
import { cutFrom, hasQuorum, isWorking } from '../rules/progress.ts';

export interface Situation
  extends Pick<Observations, 'isLocal' | 'isOnDatabase' | 'hasMemberList' | 'leader' | 'growth'> {
  /** null if it is unknown. */
  deployment: DeploymentId | null;
  hasQuorum: boolean;
  members: Member[];
  hasCorruptAlarm: boolean;
  hasNoSpaceAlarm: boolean;
  /** The members that the last comparison found equal; empty if it found a difference, or if there was none. */
  equalMembers: string[];
  /** The last comparison found a difference between current members. */
  difference: Difference | null;
}

export interface Difference {
  /** The members that differ from the majority; empty if no majority agreed. */
  minority: string[];
  compared: string[];
}

export interface Member
  extends Voter,
    Pick<MemberSnapshot, 'id' | 'isUnstarted' | 'reach' | 'process'> {
  /** Empty if they are unknown. */
  peerUrls: string[];
  /** null if the member does not report its state. */
  state: MemberSizes | null;
  /** The ID of the leader that it reports; null if it has none, and absent if it reports nothing. */
  leaderId?: string | null | undefined;
  /** A CORRUPT alarm names this member. */
  isAlarmed: boolean;
  /** Its metrics show that a defragmentation has failed since it started. */
  hasFailedDefragmentation: boolean;
}

export interface MemberSizes {
  version: string;
  downgradeTarget?: string;
  dbSizeBytes: number;
  dbSizeInUseBytes: number;
  quotaBytes: number | null;
}

export function situationOf(seen: Observations): Situation {
  const { isLocal, isOnDatabase, hasMemberList, leader, alarms, comparison } = seen;
  const namesOf = (ids: readonly string[] = []) =>
    seen.members.filter(({ id }) => ids.includes(id ?? '')).map(({ name }) => name);
  const compared = namesOf(comparison?.memberIds);
  const minority = namesOf(comparison?.minorityIds);
  // A difference is settled once the members that caused it have been removed.
  const hasSuspects = comparison?.minorityIds.length ? minority.length > 0 : compared.length > 1;
  return {
    isLocal,
    isOnDatabase,
    hasMemberList,
    leader,
    growth: seen.growth,
    deployment: findDeployment(seen),
    hasQuorum: hasQuorum(seen),
    members: seen.members.map((member) => memberOf(seen, member)),
    hasCorruptAlarm: alarms.some(({ type }) => type === 'CORRUPT'),
    hasNoSpaceAlarm: alarms.some(({ type }) => type === 'NOSPACE'),
    equalMembers: comparison?.isEqual ? compared : [],
    difference: comparison?.isEqual === false && hasSuspects ? { minority, compared } : null,
  };
}

/** Returns the chosen deployment, or the one that the command lines of all members show that were read. */
export function findDeployment({ chosenDeployment, members }: Observations): DeploymentId | null {
  const read = members.flatMap(({ flags }) => (flags === 'unread' ? [] : (flags ?? [])));
  const [only = null, ...others] = new Set(read.map(({ deployment }) => deployment));
  return chosenDeployment ?? (others.length === 0 ? only : null);
}

function memberOf(seen: Observations, member: MemberObservations): Member {
  const { name, id, isLearner, isUnstarted, reach, process, peerUrls = [] } = member;
  return {
    name,
    id,
    isLearner,
    isUnstarted,
    reach,
    process,
    peerUrls,
    isWorking: isWorking(seen, member),
    cutFrom: cutFrom(seen, member).map((peer) => peer.name),
    state: stateOf(member),
    leaderId: member.status?.leaderId,
    hasFailedDefragmentation: (scrapesOf(member).at(-1)?.failedDefragmentations ?? 0) > 0,
    isAlarmed: seen.alarms.some(({ type, memberId }) => type === 'CORRUPT' && memberId === id),
  };
}
