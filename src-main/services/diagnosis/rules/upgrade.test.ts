// @module-tag integration
import { describe, expect, test } from 'vitest';
import type { Message } from '#base/message.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import {
  CHECK_IDS,
  type Check,
  type CheckId,
  type Detection,
  type Gap,
  withSymptoms,
} from '#contract/diagnosis/findings.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { parseDebugVars } from '../collect/debug-vars.ts';
import { situationOf } from '../plan/situation.ts';
import { planUpgrade } from '../plan/upgrade.ts';
import { detection } from '../testing/arbitrary-cases.ts';
import { readRecording } from '../testing/recordings.ts';
import { diagnose } from './diagnose.ts';
import type { MemberObservations } from './observations.ts';
import { findSafetyGaps } from './restart-safety.ts';
import { mayBeStale } from './stale.ts';
import { compareRows, judgeUpgrade, type RowDifference, worstOf } from './upgrade.ts';
import { findPath } from './upgrade-path.ts';

const CONFIGURED = 'etcd --advertise-client-urls=http://10.0.0.1:2379';
/** A restart is safe despite a warning of these kinds. Any other kind, including a new one, must block the upgrade. */
const HARMLESS: readonly CheckId[] = [
  ...(['slow-disk', 'slow-member', 'slow-peer', 'leader-flapping', 'large-reads'] as const),
  ...(['watch-leak', 'slow-watchers', 'lease-leak', 'no-compaction', 'fragmented'] as const),
  ...(['stale-endpoint', 'advertised-url', 'even-voters'] as const),
  ...(['unsafe-version', 'version-skew'] as const),
];

interface Given {
  version?: string;
  commandLine?: string;
  deployment?: DeploymentId;
  findings?: Detection[];
  checks?: Check[];
  database?: RowDifference | Message;
  /** The first member serves the v2 API. */
  v2?: { hasKeys: boolean };
  /** The number of members. The last of four is a learner. */
  size?: number;
  /** Changes every member. */
  change?: (member: MemberObservations) => void;
  limits?: { needsDownload?: boolean; wasUnlimited?: boolean; isRestricted?: boolean };
}

/** Checks the upgrade of a cluster that is healthy except for what is given. */
function check(given: Given) {
  const { version = '3.6.17', commandLine = CONFIGURED, findings = [], checks = [] } = given;
  const seen = readRecording('sound and idle').observations;
  const { flags } = parseDebugVars(JSON.stringify({ cmdline: commandLine.split(' ') }));
  const [first = expect.unreachable()] = seen.members;
  seen.members.push({ ...first, name: 'learner', id: 'f', isLearner: true });
  seen.members.length = given.size ?? 3;
  for (const member of seen.members) {
    member.flags = flags;
    member.status &&= { ...member.status, version };
    given.change?.(member);
  }
  const situation = { ...situationOf(seen), deployment: given.deployment ?? null };
  const path = findPath(situation);
  const upgrade = path.upgrade ?? expect.unreachable();
  const database = given.database ?? compareRows([], []);
  const judgements = judgeUpgrade({
    seen,
    findings,
    path,
    upgrade,
    gaps: findSafetyGaps(seen, checks),
    databases: new Map(seen.members.map(({ name }) => [name, database])),
    v2Servers: new Map(given.v2 && [[first.name, given.v2]]),
  });
  const limits = { needsDownload: false, ...given.limits };
  const steps = planUpgrade(situation, { upgrade, judgements, stale: [], ...limits });
  return {
    judgements,
    lastArgs: steps.at(-1)?.command?.args,
    result: worstOf(Object.values(judgements).flat()),
    ids: steps.map(({ id, isFallback }) => (isFallback ? `${id}?` : id)),
    textOf: (id: string) => steps.find((step) => step.id === id)?.text.text,
  };
}

function skipped(id: CheckId, reason: Message, more: Partial<Gap> = {}): Check[] {
  return [{ id, result: 'passed', gaps: [{ member: 'm1', reason, ...more }] }];
}

describe.each(CHECK_IDS)('the finding %s', (id) => {
  const withSeverity = (severity: Detection['severity']) =>
    check({ findings: [{ ...detection(id, 'm1'), severity }] });
  const isHarmless = HARMLESS.includes(id);

  test('blocks the upgrade from the severity at which a restart is unsafe', () => {
    expect(withSeverity('info').result).toBe('yes');
    expect(withSeverity('warning').result).toBe(isHarmless || id === 'quota' ? 'yes' : 'no');
    expect(withSeverity('critical').result).toBe('no');
    expect(withSeverity('critical').ids).toEqual(['repair-first', 'check-upgrade']);
  });

  test('rules out a yes if it could block the upgrade and its check was skipped', () => {
    const { result, ids } = check({ checks: skipped(id, diagnosisMessage('gap.sampling')) });
    expect(result).toBe(isHarmless ? 'yes' : 'unknown');
    expect(ids.includes('upgrade-minor')).toBe(isHarmless);
  });
});

test('names the expired peer certificate that the rules have found', () => {
  const name = 'a restart of one member with an expired peer certificate';
  const findings = withSymptoms(diagnose(readRecording(name).observations).diagnosis.findings);
  const details = check({ findings }).judgements.health.map(({ detail }) => detail?.text);
  expect(details).toContainEqual(expect.stringMatching(/^Certificate has expired\. .*peer/));
});

test('does not approve a certificate that a member shows only to its peers', () => {
  const seen = readRecording('sound and idle').observations;
  const cmdline = [...CONFIGURED.split(' '), '--peer-client-cert-file=client.crt'];
  const dates = { issuedUnixMs: seen.unixMs, expiresUnixMs: 2 * seen.unixMs };
  for (const member of seen.members) {
    member.flags = parseDebugVars(JSON.stringify({ cmdline })).flags;
    member.peerUrls = [`https://${member.name}:2380`];
    member.peerCertificate = { role: 'peer', subject: member.name, ...dates };
  }
  const checks = diagnose(seen).diagnosis.checks.filter(({ id }) => id === 'certificate-expiry');
  const { result, ids } = check({ checks });
  expect([result, ids[0]]).toEqual(['unknown', 'check-hosts']);
});

test.each([
  [6, 'no'],
  [7, 'yes'],
])('judges a certificate with %d days left as %s', (measured, result) => {
  const finding = detection('certificate-expiry', 'm1');
  const findings = [{ ...finding, evidence: { ...finding.evidence, measured } }];
  expect(check({ findings }).result).toBe(result);
});

test.each([
  ['certificate-expiry', 'noTls', 'm1', 3, 'yes'],
  ['quota', 'noQuota', 'm1', 3, 'yes'],
  ['diverged', 'memberNotHashed', 'learner', 4, 'yes'],
  ['diverged', 'memberNotHashed', 'm1', 4, 'unknown'],
  ['peer-url', 'notInFlags', 'm0', 1, 'yes'],
  ['certificate-expiry', 'peerAuthority', 'm0', 1, 'yes'],
  ['forced-start', 'notInFlags', 'm0', 1, 'unknown'],
] as const)(
  'judges a gap of %s (%s) on %s of %d members as %s',
  (id, key, member, size, result) => {
    const checks = skipped(id, diagnosisMessage(`gap.${key}`), { member });
    expect(check({ checks, size }).result).toBe(result);
  },
);

test.each([
  ['certificate-expiry', diagnosisMessage('gap.peerPort'), {}, 'kubeadm certs renew all'],
  ['certificate-expiry', diagnosisMessage('gap.peerLoopback'), {}, 'apiserver-etcd-client'],
  ['certificate-expiry', diagnosisMessage('gap.peerAuthority'), {}, 'peer-trusted-ca-file'],
  ['certificate-expiry', diagnosisMessage('gap.peerClient'), {}, 'peer-client-cert-file'],
  ['forced-start', diagnosisMessage('gap.commandLine'), {}, 'force-new-cluster'],
  ['peer-url', diagnosisMessage('gap.notInFlags'), {}, 'peer URL'],
  ['crash-loop', diagnosisMessage('gap.metric'), {}, 'repeated starts'],
  ['quota', diagnosisMessage('gap.metrics', { error: '' }), { needs: 'metrics' }, 'below 95%'],
] as const)('has the operator check %s on the hosts first', (id, reason, more, instruction) => {
  const { result, ids, textOf } = check({
    checks: skipped(id, reason, more),
    deployment: 'kubeadm',
  });
  expect([result, ids[0], ids.at(-2)]).toEqual(['unknown', 'check-hosts', 'upgrade-minor']);
  expect(textOf('check-hosts')).toContain(instruction);
});

test.each([
  [CONFIGURED, undefined, 'yes'],
  [CONFIGURED, { hasKeys: false }, 'no'],
  ['etcd', { hasKeys: false }, 'no'],
  [`${CONFIGURED} --enable-v2=false`, undefined, 'no'],
  [`${CONFIGURED} --config-file etcd.yaml`, undefined, 'unknown'],
  ['etcd', undefined, 'unknown'],
  ['k3s server', undefined, 'unknown'],
])('judges the flags of "%s" (v2 API: %j) as %s', (commandLine, v2, result) => {
  const { judgements, ids } = check({ version: '3.5.37', commandLine, ...(v2 && { v2 }) });
  expect(worstOf(judgements.flags)).toBe(result);
  expect(ids.includes('compare-flags')).toBe(result === 'unknown');
  expect(ids.includes('check-variables')).toBe(result === 'yes');
});

test('names the settings to look for, and the guide', () => {
  expect(check({ version: '3.4.23' }).textOf('check-variables')).toContain('ETCD_LOGGER=capnslog');
  expect(check({ commandLine: 'etcd' }).textOf('compare-flags')).toMatch(
    /experimental-compaction-batch-limit.* https:\/\/etcd\.io\/docs\/v3\.7\/upgrades\/upgrade_3_7\/ /,
  );
});

test('turns the v2 API off before the snapshot, and then checks the data folders', () => {
  expect(check({ version: '3.5.37', v2: { hasKeys: false } }).ids).toEqual([
    ...['save-backup', 'clear-v2', 'change-flags', 'snapshot-v2', 'check-v2', 'check-upgrade'],
  ]);
});

test('checks the data folders of every cluster before 3.6', () => {
  expect(check({ version: '3.5.37' }).ids).toEqual([
    ...['save-backup', 'check-variables', 'check-v2', 'snapshot-v2?', 'clear-v2?'],
    ...['upgrade-minor', 'verify-upgrade'],
  ]);
});

test('gives a remedy before it repeats a check that could not read a database', () => {
  const database = upgradeMessage('unreadable', { error: 'permission denied' });
  expect(check({ database }).ids).toEqual(['resolve-unknown', 'check-upgrade']);
});

test.each([
  [{ needsDownload: true }, []],
  [{ needsDownload: true, isRestricted: true }, ['resolve-unknown']],
  [{ wasUnlimited: true, isRestricted: true }, ['resolve-unknown']],
])('repeats the check of a large database with --download, given %j', (limits, remedies) => {
  const { ids, lastArgs } = check({ database: upgradeMessage('notDownloaded'), limits });
  expect(ids).toEqual([...remedies, 'check-upgrade']);
  expect(lastArgs).toContain('--download');
});

test.each([
  ['https', true],
  ['http', false],
])('names the certificates that a variable may add, for peers with %s', (scheme, isNamed) => {
  const change = (member: MemberObservations) => {
    member.peerUrls = [`${scheme}://${member.name}:2380`];
  };
  expect(check({ change }).textOf('check-variables')?.includes('peer-client-cert')).toBe(isNamed);
});

test('cancels a downgrade only if no member has begun it', () => {
  const downgrading = (first: string) => (member: MemberObservations) => {
    const version = member.name === 'm0' ? first : '3.6.17';
    member.status &&= { ...member.status, version, downgradeTarget: '3.5.0' };
  };
  expect(check({ change: downgrading('3.6.17') }).ids).toContain('cancel-downgrade');
  const { textOf } = check({ change: downgrading('3.5.37'), deployment: 'kubeadm' });
  expect(textOf('downgrade')).toMatch(/unknown flag.*change the tag/);
  expect(textOf('downgrade')).not.toContain('kubeadm upgrade');
});

test('names the service that a temporary flag needs to be restarted', () => {
  const { textOf } = check({ version: '3.5.26', deployment: 'rke2' });
  for (const id of ['snapshot-v2', 'clear-v2'])
    expect(textOf(id)).toMatch(/config\.yaml\.d.*systemctl restart rke2-server/);
});

describe.each([
  ['kubeadm', 'kubeadm upgrade plan', 'etcd.local.extraArgs', 'out of the ConfigMap'],
  ['k3s', 'https://docs.k3s.io/upgrades/manual', 'k3s/config.yaml.', 'config.yaml.d'],
  ['rke2', 'https://docs.rke2.io/upgrades/manual', 'rke2/config.yaml.', 'config.yaml.d'],
  ['bitnami', 'image.tag', 'extraEnvVars', 'kubectl set env'],
] as const)('the steps for %s', (deployment, installs, lasting, temporary) => {
  test('accept 3.5.26, and name the way to change the version', () => {
    const [old, enough] = ['3.5.25', '3.5.26'].map((version) => check({ version, deployment }));
    expect(old?.textOf('upgrade')).toContain('3.5.26');
    expect(old?.textOf('upgrade')).toContain(installs);
    expect(old?.textOf('upgrade')).not.toContain('latest');
    expect(enough?.textOf('upgrade-minor')).toContain(installs);
    expect(enough?.textOf('check-v2')).toContain('etcdutl 3.5.32');
  });

  test('keep a lasting setting apart from a temporary one', () => {
    const { textOf } = check({ version: '3.5.26', deployment, v2: { hasKeys: true } });
    expect(textOf('change-flags')).toContain(lasting);
    expect(textOf('snapshot-v2')).toContain(temporary);
    expect(textOf('snapshot-v2')).not.toMatch(/extraArgs|extraEnvVars|belong under/);
  });
});

test('names the release of k3s that has the required patch, and demands more of plain etcd', () => {
  const version = '3.5.21';
  expect(check({ version, deployment: 'k3s' }).textOf('upgrade')).toContain('v1.33.7+k3s3');
  expect(check({ version: '3.5.26' }).textOf('upgrade')).toContain('at least 3.5.32');
});

test.each([
  ['3.6.17', false, true],
  ['3.6.17', true, false],
  ['3.5.37', false, false],
  ['3.7.4', false, false],
])(
  'suspects a silent member on %s (confirmed by the leader: %s): %s',
  (version, isConfirmed, expected) => {
    const seen = readRecording('a dead member').observations;
    for (const member of seen.members) member.status &&= { ...member.status, version };
    const id = seen.members.find(({ reach }) => reach !== 'answers')?.id ?? expect.unreachable();
    seen.replication = isConfirmed ? [{ atMs: 0, commitIndex: 1, matchIndexes: { [id]: 0 } }] : [];
    const suspected = seen.members.filter((member) => mayBeStale(seen, member.id ?? ''));
    expect(suspected.map((member) => member.id)).toEqual(expected ? [id] : []);
  },
);
