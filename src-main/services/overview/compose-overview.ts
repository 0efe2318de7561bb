import type {
  ClusterHealth,
  ClusterSummary,
  ClusterTraits,
  QuotaWarning,
} from '../../contract/clusters/summary.ts';
import type { ClusterOverview } from '../../contract/overview/overview.ts';
import type { Access } from '../../remote/access.ts';
import type { ClusterState } from './cluster-state.ts';
import { databaseRules } from './database-nodes.ts';
import type { MemberSampler } from './member-sampler.ts';
import type { Observation } from './overview-events.ts';
import {
  type HealthRules,
  lastCrashOf,
  type MemberFacts,
  raftRules,
  toNodeView,
  warningsOf,
} from './overview-model.ts';

export interface OverviewSources {
  id: string;
  traits: () => ClusterTraits;
  endpoints: () => string[];
  access: Access;
  wallClockMs: () => number;
  sampler: MemberSampler;
  state: ClusterState;
  quotaWarning: QuotaWarning | null;
}

/** Builds the overview that clients receive from the members' current state and the cluster's history. */
export function composeOverview(sources: OverviewSources, members: MemberFacts[]): ClusterOverview {
  const { sampler, state } = sources;
  const { isOnDatabase } = sampler;
  const leader = state.leaderOf(members);
  const nowMs = sources.wallClockMs();
  const rules = rulesOf(sampler);
  const voting = rules.votersOf(members, leader);
  // A member that responds keeps its role, even while reads through the cluster time out.
  const reported = isOnDatabase ? leader : state.history.leaderOf(members);
  const nodes = members.map((member) =>
    toNodeView(member, rules.roleOf(member, member.status === null ? leader : reported)),
  );
  const tenure = state.history.tenureOf(leader);
  const terms = isOnDatabase ? [] : nodes.flatMap((node) => node.term ?? []);
  return {
    cluster: summarize(sources, { members, leader }, nowMs),
    clusterIdHex: state.clusterIdHex,
    revision: state.revision,
    leader: leader?.name || null,
    // A partitioned member may campaign in a higher term than the leader's.
    term: terms.length === 0 ? null : (leader?.term ?? Math.max(...terms)),
    leaderSinceMs: isOnDatabase ? state.outage.servedSinceMs : (tenure?.sinceMs ?? null),
    isLeaderSinceExact: tenure?.isExact ?? false,
    noLeaderSinceMs: state.outage.sinceMs,
    quorum: voting.quorum,
    voting,
    nodes,
    events: state.log.list(),
    atMs: nowMs,
  };
}

function summarize(sources: OverviewSources, current: Observation, nowMs: number): ClusterSummary {
  const { sampler, quotaWarning } = sources;
  const { members } = current;
  const { tokens, missing } = sources.access;
  const traits = sources.traits();
  const health = healthOf(sources, current, nowMs);
  const isImpaired = health === 'degraded' || health === 'noQuorum';
  return {
    id: sources.id,
    ...traits,
    kind: sampler.connection.kind,
    skipsTlsVerification: traits.tls?.skipVerify === true,
    ...(sampler.isOnDatabase ? { store: 'database' as const } : {}),
    endpoints: sources.endpoints(),
    nodeCount: members.length,
    upCount: members.filter(({ reach }) => reach === 'answers' || reach === 'refuses').length,
    unseenCount: members.filter(({ reach }) => reach === 'unseen').length,
    isMemberListKnown: sampler.hasMemberList,
    health,
    ...(isImpaired && isLeaderUnknown(sources, current) ? { isLeaderUnknown: true } : {}),
    ...lastCrashOf(members),
    ...(tokens?.isRefused ? { refusedUser: tokens.user } : {}),
    ...(missing === null ? {} : { missingKey: missing }),
    ...(quotaWarning === null ? {} : { quotaWarning }),
    alarms: [...new Set(members.flatMap((m) => warningsOf(m.status)))].filter(isAlarm),
  };
}

function healthOf(sources: OverviewSources, current: Observation, nowMs: number): ClusterHealth {
  const { sampler, state } = sources;
  // A snapshot has no members that could be slow or lose their quorum.
  const { snapshot, startFailure } = sources.traits();
  if (snapshot !== undefined) return startFailure === undefined ? 'healthy' : 'unreachable';
  const health = rulesOf(sampler).healthOf(sampler.connection, current.members, current.leader, {
    isServed: sampler.isServed(),
    noLeaderForMs: state.isPolled ? nowMs - (state.outage.sinceMs ?? nowMs) : 0,
    isLeaderUnknown: isLeaderUnknown(sources, current),
  });
  const isFailing = health === 'noQuorum' || health === 'noDatabase' || health === 'unreachable';
  // A member that has not been polled yet is not missing.
  return isFailing && state.isPolled && !state.isComplete ? 'starting' : health;
}

function isLeaderUnknown(
  { sampler, state }: OverviewSources,
  { members, leader }: Observation,
): boolean {
  if (leader !== null || sampler.isOnDatabase) return false;
  return state.history.leaderOf(members) !== null || !state.history.isLeaderMissing(members);
}

function rulesOf({ isOnDatabase }: MemberSampler): HealthRules {
  return isOnDatabase ? databaseRules : raftRules;
}

function isAlarm(warning: string): boolean {
  return warning === 'NOSPACE' || warning === 'CORRUPT';
}
