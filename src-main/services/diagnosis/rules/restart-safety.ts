/** Decides which findings make a rolling restart unsafe, and which skipped checks leave that open. */
import type { Check, CheckId, Detection, Gap } from '#contract/diagnosis/findings.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import type { Observations } from './observations.ts';

/** A certificate must outlast the upgrade, which can take days. */
export const MIN_CERTIFICATE_DAYS = 7;

/**
 * The lowest severity at which a finding can cost the quorum or data during a restart. null means that it cannot, so
 * its check need not run. Even so, no critical finding is accepted.
 */
const UNSAFE_FROM: Readonly<Record<CheckId, 'warning' | 'critical' | null>> = {
  'split-brain': 'warning',
  'mixed-clusters': 'warning',
  'no-quorum': 'warning',
  'no-database': 'warning',
  diverged: 'warning',
  'auth-diverged': 'warning',
  'member-foreign': 'warning',
  'member-stale': 'warning',
  'forced-start': 'warning',
  'peer-url': 'warning',
  'certificate-expiry': 'warning',
  'wrong-certificate': 'warning',
  // The clients of the stopped member move to the others.
  descriptors: 'warning',
  'crash-loop': 'warning',
  'member-down': 'warning',
  'member-stalled': 'warning',
  'member-isolated': 'warning',
  'peer-disconnected': 'warning',
  'member-unstarted': 'warning',
  quota: 'critical',
  // These slow the cluster down. If a member stalls as a result, that is another finding.
  'slow-disk': null,
  'slow-member': null,
  'slow-peer': null,
  'leader-flapping': null,
  'large-reads': null,
  'watch-leak': null,
  'slow-watchers': null,
  'lease-leak': null,
  'no-compaction': null,
  fragmented: null,
  // A restart changes neither these addresses nor the number of voters.
  'stale-endpoint': null,
  'advertised-url': null,
  'even-voters': null,
  // The upgrade is the cure for these.
  'unsafe-version': null,
  'version-skew': null,
};

const OF_PEER_TLS = (['peerPort', 'peerLoopback', 'peerAuthority', 'peerClient'] as const).map(
  (reason) => diagnosisMessage(`gap.${reason}`).text,
);
/** The operator can close these gaps on the member's host, as well as those that lack the metrics. */
const HIDDEN = (['notInFlags', 'commandLine', 'metric'] as const)
  .map((reason) => diagnosisMessage(`gap.${reason}`).text)
  .concat(OF_PEER_TLS);
const NOTHING_TO_CHECK = [
  diagnosisMessage('gap.noTls'),
  diagnosisMessage('gap.noQuota'),
  // These versions must be patched first, and the check after that compares the users.
  diagnosisMessage('gap.authFailed', { error: diagnosisMessage('reason.authUnsafe') }),
].map(String);

export interface SafetyGap extends Gap {
  id: CheckId;
  /** The member's host shows the result, although this connection does not. */
  isHidden: boolean;
}

export function makesRestartUnsafe({ id, severity, evidence }: Detection): boolean {
  if (severity !== 'warning') return severity === 'critical';
  if (id === 'certificate-expiry') return evidence.measured < MIN_CERTIFICATE_DAYS;
  return UNSAFE_FROM[id] === 'warning';
}

/** Returns what was not examined, although it could have shown that a restart is unsafe. */
export function findSafetyGaps(seen: Observations, checks: readonly Check[]): SafetyGap[] {
  return checks
    .filter(({ id }) => UNSAFE_FROM[id] !== null)
    .flatMap(({ id, gaps }) =>
      gaps.map((gap) => {
        const isHidden = gap.needs === 'metrics' || HIDDEN.includes(gap.reason.text);
        return { ...gap, id, isHidden };
      }),
    )
    .filter((gap) => !isIrrelevant(seen, gap));
}

/** Returns whether there was nothing to examine. */
function isIrrelevant(seen: Observations, { id, member, reason }: SafetyGap): boolean {
  const isLearner = seen.members.some((one) => one.name === member && one.isLearner);
  // etcd returns neither the hash nor the users of a learner, which does not vote.
  if (isLearner && (id === 'diverged' || id === 'auth-diverged')) return true;
  const hasNoPeers = seen.hasMemberList && seen.members.length === 1;
  if (hasNoPeers && (id === 'peer-url' || OF_PEER_TLS.includes(reason.text))) return true;
  return NOTHING_TO_CHECK.includes(reason.text);
}
