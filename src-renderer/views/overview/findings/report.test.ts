import { expect, it } from 'vitest';
import type { Check } from '#contract/diagnosis/findings.ts';
import type { StepCommand } from '#contract/diagnosis/steps.ts';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { planMessage } from '#messages/plan.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, evidence, finding, phrase, planStep } from '#testing/findings.ts';
import { codeSpan, escaped } from './markdown.ts';
import { reportOf } from './report.ts';

const en = new I18n('en');

function event(
  kind: ClusterEvent['kind'],
  name: string,
  detail: ClusterEvent['detail'],
): ClusterEvent {
  return { id: 1, atMs: 1_000, node: name, kind, text: JSON.stringify(detail), detail };
}

it('has the time, the verdict, the findings, the plan, the members, the skipped checks and the events', () => {
  const cause = finding('member-down', 'n2', { symptoms: [finding('peer-disconnected', 'n1')] });
  const command: StepCommand = { args: ['storage', 'reclaim'], access: 'write' };
  const steps = [planStep('verify'), planStep('reclaim', { loses: 'history', command })];
  const gaps = ['n1', 'n2'].map((member) => ({
    member,
    reason: phrase(diagnosisMessage('gap.noWrites')),
  }));
  const checks: Check[] = [
    { id: 'member-down', result: 'failed', gaps: [] },
    { id: 'slow-disk', result: 'skipped', gaps },
  ];
  const o = overview([node('n1', { role: 'leader', memberId: 'a1' }), downNode('n2')], {
    diagnosis: { ...diagnosis([cause], checks), steps, members: { examined: 1, total: 2 } },
    events: [event('stopped', 'n2', {})],
    atMs: 60_000,
  });
  expect(reportOf(o, 'Member is down: n2.', en).split('\n')).toEqual(
    expect.arrayContaining([
      '# Diagnosis of dev',
      '- Time: 1970-01-01T00:01:00.000Z',
      '- Verdict: Member is down: n2. 1 of 2 members examined. 1 of 2 checks ran.',
      '### Warning: Member is down (`member-down`)',
      '- Evidence: n2: Its process is stopped.',
      '- Symptom: Link between members is down (`peer-disconnected`)',
      `- Consequence: ${cause.consequence.text}`,
      '## What to do',
      `1. ${steps[0]?.text.text}`,
      '   - Warning: This deletes old revisions permanently.',
      `   - Command: \`raftdeck storage reclaim --cluster ${o.cluster.id}\``,
      '| n1 | a1 | Leader | Up 1 min | http://127.0.0.1:2379 | 3.5.0 | 4.0 KiB | 100 |',
      '- Skipped: Disk latency (`slow-disk`)',
      `  - n1, n2: ${diagnosisMessage('gap.noWrites')}`,
      '- 1970-01-01T00:00:01.000Z n2: Stopped',
    ]),
  );
  expect(reportOf(o, '', new I18n('zh'))).toContain('### 警告：成员已宕机');
});

it('omits everything that can quote a key, a user name, a password or the URL of a proxy or database', () => {
  const error = 'user "SECRET" cannot connect through socks5://SECRET:1080';
  const certificate = diagnosisMessage('certificate.client', { subject: 'CN=SECRET' });
  const findings = [
    finding('member-down', 'n1', {
      evidence: evidence(diagnosisMessage('evidence.silent', { error })),
    }),
    finding('auth-diverged', 'n1', {
      evidence: evidence(diagnosisMessage('part.user', { name: 'SECRET' })),
    }),
    finding('certificate-expiry', null, {
      evidence: evidence(diagnosisMessage('evidence.expired', { certificate, date: '2020-01-01' })),
    }),
  ];
  const foreign = { text: error, ref: { id: 'remote.any', params: { url: 'SECRET' } } };
  const gaps = [phrase(diagnosisMessage('gap.metrics', { error })), foreign].map((reason) => ({
    member: null,
    reason,
  }));
  const stop = planMessage('stop-writer', { writtenKeys: '/SECRET/*', rate: '1 MiB' });
  const steps = [{ ...planStep('find-growth'), text: phrase(stop) }];
  const o = overview([{ ...downNode('n1', 'crashed', error), error, warnings: [error] }], {
    cluster: summary({
      user: 'SECRET',
      refusedUser: 'SECRET',
      databaseUrl: 'postgres://SECRET/db',
    }),
    diagnosis: { ...diagnosis(findings, [{ id: 'slow-disk', result: 'skipped', gaps }]), steps },
    events: [
      event('crashed', 'n1', { exit: error }),
      event('restarting', 'n1', { exit: error }),
      event('unreachable', 'n1', { error }),
      event('later' as never, 'n1', { error }),
    ],
  });
  const report = reportOf(o, 'Member is down.', en);
  expect(report).not.toContain('SECRET');
  expect(report).toContain('It does not respond: (omitted).');
  expect(report).toContain('expired on 2020-01-01');
});

it('keeps the names of members and clusters as text', () => {
  const name = 'a|b`c`<img src=x>\n# [d](e)';
  const o = overview([node(name)], {
    cluster: summary({ name }),
    diagnosis: diagnosis([finding('slow-disk', name, { symptoms: [finding('slow-peer', name)] })]),
    events: [event('noLeader', name, {})],
  });
  // The cluster's name shows its line break as an escape, as everywhere in the app.
  const report = reportOf(o, name, en).replace('\\\\x0a', ' ');
  const parts = report.split('a\\|b\\`c\\`\\<img src=x\\> \\# \\[d\\](e)');
  expect(parts).toHaveLength(8);
  expect(parts.join('')).not.toContain('img');
});

it('does not let text start a list or end a code span', () => {
  expect(['- a', '1. a', '3.5.0', 'a\\'].map(escaped)).toEqual([
    '\\- a',
    '1\\. a',
    '3.5.0',
    'a\\\\',
  ]);
  expect(codeSpan('a``b\n`')).toBe('``` a``b ` ```');
});
