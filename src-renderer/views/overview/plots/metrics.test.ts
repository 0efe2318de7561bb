import { expect, it } from 'vitest';
import type { MetricsPoint } from '#contract/diagnosis/diagnosis.ts';
import { node, overview } from '#testing/fake-client.ts';
import { diagnosis, finding } from '#testing/findings.ts';
import { latestOf, memberToHighlight } from './metrics.ts';

it('has no latest value if nothing was measured recently', () => {
  const latest = (nowMs: number, ...points: [number, number | null][]): number | null => {
    const list = points.map(([atMs, walSyncMs]) => ({ atMs, walSyncMs }) as MetricsPoint);
    return latestOf({ member: 'n1', points: list }, 'walSyncMs', nowMs);
  };
  expect(latest(10_000, [0, 3], [5_000, null])).toBe(3);
  expect(latest(70_000, [0, 3], [70_000, null])).toBeNull();
  expect(latest(40_000, [0, 3])).toBeNull();
  expect(latest(0)).toBeNull();
});

it('highlights the member of the worst finding that has metrics, or else the leader', () => {
  const nodes = [node('n1'), node('n2', { role: 'leader' })];
  const findings = [finding('member-down', 'n4'), finding('slow-disk', 'n3')];
  const members = ['n1', 'n2', 'n3'];
  expect(memberToHighlight(overview(nodes, { diagnosis: diagnosis(findings) }), members)).toBe(
    'n3',
  );
  expect(memberToHighlight(overview(nodes), members)).toBe('n2');
});
