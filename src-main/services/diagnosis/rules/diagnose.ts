/** Applies all rules to a cluster's observations. This is the only place that decides whether a cluster is healthy. */

import type { ClusterHealth } from '#contract/clusters/summary.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import {
  CHECK_IDS,
  type Check,
  type CheckId,
  type Detection,
  type Diagnosis,
  isProblem,
  SEVERITIES,
} from '#contract/diagnosis/findings.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { planRepair } from '../plan/plan.ts';
import { authDiverged } from './auth-diverged.ts';
import { memberDown, memberUnstarted, noDatabase } from './availability.ts';
import { groupByCause } from './causes.ts';
import { certificateExpiry, wrongCertificate } from './certificates.ts';
import { largeReads, leaseLeak, slowWatchers, watchLeak } from './clients.ts';
import { evenVoters, unsafeVersion, versionSkew } from './configuration.ts';
import { crashLoop } from './crash-loop.ts';
import { descriptors } from './descriptors.ts';
import { diverged } from './diverged.ts';
import { advertisedUrl, staleEndpoint } from './endpoints.ts';
import { forcedStart, peerUrl } from './flags.ts';
import { memberForeign, mixedClusters, splitBrain } from './identity.ts';
import { leaderFlapping } from './leader-flapping.ts';
import { isRunning, stateOf } from './members.ts';
import type { MemberObservations, Observations } from './observations.ts';
import { cutFrom, hasQuorum, isWorking } from './progress.ts';
import { noQuorum } from './quorum.ts';
import { memberIsolated, memberStalled, peerDisconnected } from './replication.ts';
import { slowDisk } from './slow-disk.ts';
import { slowMember } from './slow-member.ts';
import { slowPeer } from './slow-peer.ts';
import { memberStale, withoutStale } from './stale.ts';
import { fragmented, noCompaction, quota } from './storage.ts';
import { type Rule, sampling, type Verdict } from './verdict.ts';

const RULES: Record<CheckId, Rule> = {
  'split-brain': splitBrain,
  'mixed-clusters': mixedClusters,
  'no-quorum': noQuorum,
  'no-database': noDatabase,
  diverged,
  'auth-diverged': authDiverged,
  'member-foreign': memberForeign,
  'member-stale': memberStale,
  'forced-start': forcedStart,
  'peer-url': peerUrl,
  'certificate-expiry': certificateExpiry,
  'wrong-certificate': wrongCertificate,
  descriptors,
  'crash-loop': crashLoop,
  'member-down': memberDown,
  'member-stalled': memberStalled,
  'member-isolated': memberIsolated,
  'peer-disconnected': peerDisconnected,
  'member-unstarted': memberUnstarted,
  quota,
  'slow-disk': slowDisk,
  'slow-member': slowMember,
  'slow-peer': slowPeer,
  'leader-flapping': leaderFlapping,
  'large-reads': largeReads,
  'watch-leak': watchLeak,
  'slow-watchers': slowWatchers,
  'lease-leak': leaseLeak,
  'no-compaction': noCompaction,
  fragmented,
  'stale-endpoint': staleEndpoint,
  'advertised-url': advertisedUrl,
  'unsafe-version': unsafeVersion,
  'version-skew': versionSkew,
  'even-voters': evenVoters,
};

/** The other rules would take a stale member for one that is down, or for the owner of its successor's address. */
const SEES_STALE: readonly CheckId[] = ['member-stale', 'no-quorum'];

export interface Assessment {
  health: ClusterHealth;
  diagnosis: Diagnosis;
  /** The samples so far suggest a problem that more samples will confirm or rule out. */
  isSuspect: boolean;
  /** One more sample will show whether a member makes progress. */
  isProgressPending: boolean;
  /** In the order of the observed members. */
  members: MemberAssessment[];
}

export type MemberAssessment = Pick<NodeView, 'isWorking' | 'isStale' | 'cutFrom' | 'quotaBytes'>;

export function diagnose(listed: Observations): Assessment {
  const seen = withoutStale(listed);
  const verdicts = new Map(
    CHECK_IDS.map((id) => [id, verdictsOf(id, SEES_STALE.includes(id) ? listed : seen)]),
  );
  const all = [...verdicts.values()].flat();
  const found = all.flatMap(({ finding }) => finding ?? []);
  const rank = ({ severity }: Detection) => SEVERITIES.indexOf(severity);
  const findings = groupByCause(seen, found).sort((a, b) => rank(a) - rank(b));
  const checks = [...verdicts].flatMap(([id, some]) =>
    some.length > 0 ? [checkOf(id, some)] : [],
  );
  const members = listed.members.map((member) => assessMember(seen, member));
  return {
    health: healthOf(seen, findings, members),
    diagnosis: {
      ...planRepair(seen, findings),
      checks,
      isSampling: all.some(({ waits }) => waits !== undefined),
      members: {
        examined: seen.members.filter(isRunning).length,
        total: seen.hasMemberList ? seen.members.length : null,
      },
    },
    isSuspect: seen.availability === 'starting' || all.some(({ waits }) => waits === 'suspect'),
    isProgressPending:
      seen.examined !== 'all' ||
      verdicts.get('member-stalled')?.some(({ waits }) => waits === 'sampling') === true,
    members,
  };
}

function assessMember(seen: Observations, member: MemberObservations): MemberAssessment {
  if (!seen.members.includes(member)) {
    return { isWorking: false, isStale: true, cutFrom: [], quotaBytes: null };
  }
  return {
    isWorking: isWorking(seen, member),
    cutFrom: cutFrom(seen, member).map(({ name }) => name),
    quotaBytes: seen.isOnDatabase ? null : (stateOf(member)?.quotaBytes ?? null),
  };
}

function verdictsOf(id: CheckId, seen: Observations): Verdict[] {
  if (seen.availability === 'stopped') return [];
  const verdicts = RULES[id](seen);
  return seen.availability === 'starting' && verdicts.length > 0 ? [sampling(null)] : verdicts;
}

function checkOf(id: CheckId, verdicts: readonly Verdict[]): Check {
  const gaps = verdicts.flatMap(({ gap }) => gap ?? []);
  if (verdicts.some(({ finding }) => finding !== undefined)) return { id, result: 'failed', gaps };
  return { id, result: gaps.length < verdicts.length ? 'passed' : 'skipped', gaps };
}

function healthOf(
  seen: Observations,
  findings: readonly Detection[],
  members: readonly MemberAssessment[],
): ClusterHealth {
  const { availability } = seen;
  const quorum = findings.map((finding) => factsOf(finding, 'quorum')).find(Boolean);
  if (quorum?.isConfirmed || (quorum && seen.members.some(isRunning))) return 'noQuorum';
  if (availability === 'interrupted') return 'degraded';
  if (availability === 'noQuorum' && hasQuorum(seen)) return 'degraded';
  if (availability !== 'served') return availability;
  const isImpaired = members.some((member) => member.isWorking === false);
  if (isImpaired || findings.some(isProblem)) return 'degraded';
  return seen.examined === 'all' ? 'healthy' : seen.examined === 'none' ? 'starting' : 'degraded';
}
