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
    diagnosis: { findings: [], checks: [{ id: 'diverged', result, gaps }] },
  } as unknown as ClusterOverview;
}

test('calls a cluster healthy only if the data of every voter was compared', () => {
  const unknown = 'prod: no problem found, but data not compared;';
  expect(verdictText(withGaps())).toContain('prod: healthy;');
  expect(verdictText(withGaps('learner'))).toContain('prod: healthy;');
  expect(verdictText(withGaps('voter'))).toContain(unknown);
  expect(verdictText(withGaps(null))).toContain(unknown);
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
