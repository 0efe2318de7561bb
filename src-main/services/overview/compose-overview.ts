import { areAlarmsHidden } from '#common/overview/alarms.ts';
import type { ClusterSummary, ClusterTraits, QuotaWarning } from '#contract/clusters/summary.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { Access } from '#remote/access.ts';
import type { Assessment, MemberAssessment } from '../diagnosis/rules/diagnose.ts';
import type { GrowthEvidence } from '../diagnosis/rules/observations.ts';
import type { ClusterState } from './cluster-state.ts';
import { databaseRules } from './database-nodes.ts';
import type { MemberSampler } from './member-sampler.ts';
import type { Observation } from './overview-events.ts';
import {
  type ClusterRules,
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
  /** The app is changing the cluster's authentication, and has yet to switch to the matching login. */
  isChangingLogin?: boolean;
  growth?: GrowthEvidence | undefined;
  hasAutoCompaction?: (() => boolean) | undefined;
}

type Verdicts = Pick<Assessment, 'health' | 'diagnosis' | 'members'>;

const UNASSESSED: MemberAssessment = { isWorking: null, cutFrom: [], quotaBytes: null };

/** Builds the overview that clients receive from the members' current state, the diagnosis and the history. */
export function composeOverview(
  sources: OverviewSources,
  members: MemberFacts[],
  assessment: Verdicts,
): ClusterOverview {
  const { sampler, state } = sources;
  const { isOnDatabase } = sampler;
  const leader = state.leaderOf(members);
  const nowMs = sources.wallClockMs();
  const rules = rulesOf(sampler);
  // A member that responds keeps its role, even while reads through the cluster time out.
  const reported = isOnDatabase ? leader : state.history.leaderOf(members);
  const nodes = members.map((member, i) => {
    const role = rules.roleOf(member, member.status === null ? leader : reported);
    return toNodeView(member, role, assessment.members[i] ?? UNASSESSED);
  });
  const voting = rules.quorumOf(nodes);
  const tenure = state.history.tenureOf(leader);
  const terms = isOnDatabase ? [] : nodes.flatMap((node) => node.term ?? []);
  return {
    cluster: summarize(sources, { members, leader }, assessment),
    clusterIdHex: state.clusterIdHex,
    revision: state.revision,
    leader: leader?.name || null,
    ...(leader === null && sampler.isLeaderHidden ? { isLeaderHidden: true as const } : {}),
    ...(sampler.isServed() ? { hasServedRead: true as const } : {}),
    // A partitioned member may campaign in a higher term than the leader's.
    term: terms.length === 0 ? null : (leader?.term ?? Math.max(...terms)),
    leaderSinceMs: isOnDatabase ? state.outage.servedSinceMs : (tenure?.sinceMs ?? null),
    isLeaderSinceExact: tenure?.isExact ?? false,
    noLeaderSinceMs: state.outage.sinceMs,
    quorum: voting.quorum,
    voting,
    nodes,
    diagnosis: assessment.diagnosis,
    events: state.log.list(),
    atMs: nowMs,
  };
}

function summarize(
  sources: OverviewSources,
  current: Observation,
  { health, diagnosis }: Verdicts,
): ClusterSummary {
  const { sampler, quotaWarning } = sources;
  const { members } = current;
  const { tokens, missing, permissions } = sources.access;
  const traits = sources.traits();
  const findings = diagnosis.findings
    .filter(isProblem)
    .map(({ id, severity, member, title }) => ({ id, severity, member, title }));
  const hasNoQuorum = findings.some(({ id }) => id === 'no-quorum');
  const isImpaired = health === 'degraded' || (health === 'noQuorum' && !hasNoQuorum);
  const upCount = members.filter(({ reach }) => reach === 'answers' || reach === 'refuses').length;
  const isRejected =
    tokens?.isRefused ||
    sampler.probe.isUnauthenticated ||
    (sampler.probe.isDenied && permissions.isUnknownName) ||
    members.some(({ reach, error }) => reach === 'refuses' && error !== null);
  // A login cannot succeed during an outage, and the app logs in automatically after it has secured a cluster.
  const canLogIn = upCount > 0 && health !== 'noQuorum' && health !== 'noDatabase';
  const isSettled = !sources.isChangingLogin;
  const needsLogin = isRejected && isSettled && canLogIn && traits.securing === undefined;
  const refused = tokens?.isRefused && isSettled ? tokens : null;
  return {
    id: sources.id,
    ...traits,
    kind: sampler.connection.kind,
    skipsTlsVerification: traits.tls?.skipVerify === true,
    ...(sampler.isOnDatabase ? { store: 'database' as const } : {}),
    endpoints: sources.endpoints(),
    nodeCount: members.length,
    upCount,
    unseenCount: members.filter(({ reach }) => reach === 'unseen').length,
    isMemberListKnown: sampler.hasMemberList,
    health,
    ...(findings.length === 0 ? {} : { findings }),
    ...(isImpaired && isLeaderUnknown(sources, current) ? { isLeaderUnknown: true } : {}),
    ...lastCrashOf(members),
    ...(refused ? { refusedUser: refused.user } : {}),
    ...(refused && !refused.hasPassword ? { lacksPassword: true as const } : {}),
    ...(needsLogin ? { needsLogin: true as const } : {}),
    ...(missing === null ? {} : { missingKey: missing }),
    ...(quotaWarning === null ? {} : { quotaWarning }),
    alarms: [...new Set(members.flatMap((m) => warningsOf(m.status)))].filter(isAlarm),
    ...(areAlarmsHidden(members) ? { areAlarmsHidden: true as const } : {}),
  };
}

export function isLeaderUnknown(
  { sampler, state }: OverviewSources,
  { members, leader }: Observation,
): boolean {
  if (leader !== null || sampler.isOnDatabase) return false;
  return state.history.leaderOf(members) !== null || !state.history.isLeaderMissing(members);
}

export function rulesOf({ isOnDatabase }: MemberSampler): ClusterRules {
  return isOnDatabase ? databaseRules : raftRules;
}

function isAlarm(warning: string): boolean {
  return warning === 'NOSPACE' || warning === 'CORRUPT';
}
