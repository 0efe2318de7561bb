import { expect, test } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { diagnose } from '#services/diagnosis/rules/diagnose.ts';
import { readRecording } from '#services/diagnosis/testing/recordings.ts';
import { skippedText, verdictText } from './diagnosis-report.ts';

function withGaps(...members: (string | null)[]): ClusterOverview {
  const error = diagnosisMessage('reason.hashLate').text;
  const reason = diagnosisMessage('gap.hashFailed', { error });
  const gaps = members.map((member) => ({ member, reason }));
  const result = members.includes(null) ? 'skipped' : 'passed';
  return {
    cluster: { name: 'prod' },
    nodes: [{ name: 'voter' }, { name: 'learner', isLearner: true }],
    diagnosis: {
      findings: [],
      checks: [{ id: 'diverged', result, gaps }],
      members: { examined: 2, total: 2 },
    },
  } as unknown as ClusterOverview;
}

test('calls a cluster healthy only if the data of every voter was compared', () => {
  const unknown = 'prod: no problem found, but data not compared;';
  expect(verdictText(withGaps())).toContain('prod: healthy;');
  expect(verdictText(withGaps('learner'))).toContain('prod: healthy;');
  expect(verdictText(withGaps('voter'))).toContain(unknown);
  expect(verdictText(withGaps(null))).toContain(unknown);
});

test('does not call a cluster healthy if the user may not read its alarms', () => {
  const nodes = [{ name: 'voter', reach: 'refuses' }] as ClusterOverview['nodes'];
  expect(verdictText({ ...withGaps(), nodes })).toContain('no problem found, but alarms not read;');
  expect(verdictText({ ...withGaps(null), nodes })).toContain('compared and alarms not read;');
});

test.each([3, null])('does not call a cluster healthy after examining 2 of %s members', (total) => {
  const overview = withGaps();
  overview.diagnosis.members = { examined: 2, total };
  expect(verdictText(overview)).toContain('prod: no problem found;');
});

test('names the flag that compares the data after the time ran out', () => {
  expect(skippedText(withGaps(null))).toContain('add --hash');
});

function diagnosed(recording: string): ClusterOverview {
  const { diagnosis } = diagnose(readRecording(recording).observations);
  return { cluster: { name: 'prod' }, nodes: [], diagnosis } as unknown as ClusterOverview;
}

test('sums up the skipped checks in one line without a quorum', () => {
  expect(skippedText(diagnosed('a lost quorum')).trim()).toMatch(/^Without a quorum, \d+ .*$/);
});

test('counts a problem that several members share once', () => {
  const overview = diagnosed('a fragmented database');
  expect(overview.diagnosis.findings).toHaveLength(3);
  expect(verdictText(overview)).toContain('prod: 1 problem;');
});
