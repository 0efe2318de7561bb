/** Describes the result of the Status polls in the form that the diagnosis takes. */
import { idToHex } from '#base/bytes.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import type {
  Availability,
  ClusterSnapshot,
  MemberSnapshot,
  MemberState,
} from '../diagnosis/rules/observations.ts';
import type { CountedMember } from '../shared/key-counter.ts';
import { isLeaderUnknown, type OverviewSources, rulesOf } from './compose-overview.ts';
import {
  alarmsIn,
  follows,
  type Leadership,
  type MemberFacts,
  processState,
} from './overview-model.ts';

export function snapshotOf(sources: OverviewSources, members: MemberFacts[]): ClusterSnapshot {
  const { sampler, state } = sources;
  // The members keep their leader even while reads through the cluster time out.
  const leader = sampler.isOnDatabase ? null : state.history.leaderOf(members);
  const errors = new Set(members.flatMap(({ status }) => status?.errors ?? []));
  return {
    availability: availabilityOf(sources, members),
    isLocal: sampler.hasProcesses,
    isOnDatabase: sampler.isOnDatabase,
    hasMemberList: sampler.hasMemberList,
    hasAutoCompaction: sources.hasAutoCompaction?.() ?? false,
    clusterId: state.clusterIdHex,
    leader: leader?.name ?? null,
    alarms: alarmsIn([...errors]),
    fullInMinutes: sources.quotaWarning?.fullInMinutes ?? null,
    growth: sources.growth,
    members: members.map((member) => memberOf(member, leader)),
    givenUrls: sampler.toCluster.endpoints,
    strayUrls: sampler.strayUrls(),
  };
}

export function availabilityOf(sources: OverviewSources, members: MemberFacts[]): Availability {
  const { sampler, state } = sources;
  if (state.isOutdated) return 'starting';
  const nowMs = sources.wallClockMs();
  const leader = state.leaderOf(members);
  const availability = rulesOf(sampler).availabilityOf(sampler.connection, members, leader, {
    isServed: sampler.isServed(),
    noLeaderForMs: state.isPolled ? nowMs - (state.outage.sinceMs ?? nowMs) : 0,
    isLeaderUnknown: isLeaderUnknown(sources, { members, leader }),
  });
  const isFailing = ['noQuorum', 'noDatabase', 'unreachable'].includes(availability);
  // A member that has not been polled yet is not missing.
  return isFailing && state.isPolled && !state.isComplete ? 'starting' : availability;
}

export function countedMembers(members: readonly MemberFacts[]): CountedMember[] {
  return members.flatMap(({ memberId, clientUrl, status }) => {
    if (status === null) return [];
    const revision = status.header?.revision ?? 0;
    return { memberId, clientUrl, revision, dbSizeInUseBytes: status.dbSizeInUse };
  });
}

function memberOf(member: MemberFacts, leader: Leadership | null): MemberSnapshot {
  const { status, process } = member;
  return {
    name: member.name,
    id: member.memberId,
    isLearner: member.isLearner || status?.isLearner === true,
    isUnstarted: member.isUnstarted === true,
    reach: member.reach,
    url: member.clientUrl,
    advertisedUrls: member.advertisedUrls ?? [],
    peerUrls: member.peerUrl === null ? [] : [member.peerUrl],
    error: member.error,
    isSlow: member.isSlow,
    isDefragmenting: member.isDefragmenting === true,
    process: process && processState(process),
    isFollowing: status && follows(member, leader),
    status: status && stateOf(status),
  };
}

function stateOf(status: StatusResponse): MemberState {
  return {
    leaderId: status.leader === 0n ? null : idToHex(status.leader),
    term: status.raftTerm,
    revision: status.header?.revision ?? 0,
    dbSizeBytes: status.dbSize,
    dbSizeInUseBytes: status.dbSizeInUse,
    quotaBytes: Math.max(0, Number(status.dbSizeQuota ?? 0)) || null,
    version: status.version,
    ...(status.downgradeInfo?.enabled && { downgradeTarget: status.downgradeInfo.targetVersion }),
  };
}
