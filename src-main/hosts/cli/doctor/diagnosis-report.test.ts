import { expect, test } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { diagnose } from '#services/diagnosis/rules/diagnose.ts';
import { readRecording } from '#services/diagnosis/testing/recordings.ts';
import { skippedText, verdictText } from './diagnosis-report.ts';

const HEALTHY = {
  name: 'prod',
  kind: 'remote',
  health: 'healthy',
  alarms: [],
  upCount: 2,
  nodeCount: 2,
  unseenCount: 0,
  isMemberListKnown: true,
};

function withGaps(...members: (string | null)[]): ClusterOverview {
  const error = diagnosisMessage('reason.hashLate').text;
  const reason = diagnosisMessage('gap.hashFailed', { error });
  const gaps = members.map((member) => ({ member, reason }));
  const result = members.includes(null) ? 'skipped' : 'passed';
  return {
    cluster: HEALTHY,
    leader: 'voter',
    nodes: [
      { name: 'voter', reach: 'answers' },
      { name: 'learner', reach: 'answers', isLearner: true },
    ],
    diagnosis: {
      findings: [],
      checks: [{ id: 'diverged', result, gaps }],
    },
  } as unknown as ClusterOverview;
}

test('calls a cluster healthy only if the data of every voter was compared', () => {
  const unknown = /^prod serves writes: .*\nNo problem found, but data not compared;/;
  expect(verdictText(withGaps())).toContain('prod is healthy:');
  expect(verdictText(withGaps('learner'))).toContain('prod is healthy:');
  expect(verdictText(withGaps('voter'))).toMatch(unknown);
  expect(verdictText(withGaps(null))).toMatch(unknown);
});

test('does not call a cluster healthy if the user may not read its alarms', () => {
  const nodes = [{ name: 'voter', reach: 'refuses' }] as ClusterOverview['nodes'];
  expect(verdictText({ ...withGaps(), nodes })).toContain('No problem found, but alarms not read;');
  expect(verdictText({ ...withGaps(null), nodes })).toContain('compared and alarms not read;');
});

test.each([{ nodeCount: 3, unseenCount: 1 }, { isMemberListKnown: false }])(
  'does not call a cluster healthy that may have other members: %o',
  (change) => {
    const overview = withGaps();
    overview.cluster = { ...overview.cluster, ...change };
    expect(verdictText(overview)).toMatch(/^prod serves writes: .*\nNo problem found;/);
  },
);

test('names the flag that compares the data after the time ran out', () => {
  expect(skippedText(withGaps(null))).toContain('add --hash');
});

function diagnosed(recording: string): ClusterOverview {
  const { diagnosis } = diagnose(readRecording(recording).observations);
  return { cluster: HEALTHY, leader: null, nodes: [], diagnosis } as unknown as ClusterOverview;
}

test('sums up the skipped checks in one line without a quorum', () => {
  expect(skippedText(diagnosed('a lost quorum')).trim()).toMatch(/^Without a quorum, \d+ .*$/);
});

test('counts a problem that several members share once', () => {
  const overview = diagnosed('a fragmented database');
  expect(overview.diagnosis.findings).toHaveLength(3);
  expect(verdictText(overview)).toContain('\n1 problem found;');
});
