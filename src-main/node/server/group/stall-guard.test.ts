import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { StallGuard } from './stall-guard.ts';

/** Returns the reports of consecutive applies, each given as the gaps between its signs of progress. */
function reportsOf(role: string, ...applies: number[][]): number[] {
  const clock = new FakeClock();
  const reports: number[] = [];
  const guard = new StallGuard({
    clock,
    intervalMs: 100,
    isLeader: () => role === 'leader',
    report: (stalledMs) => reports.push(stalledMs),
  });
  for (const gaps of applies) {
    guard.begin();
    for (const gapMs of gaps) {
      clock.advance(gapMs);
      guard.progress();
    }
    expect(guard.end()).toBe(gaps.reduce((sum, gapMs) => sum + gapMs));
  }
  return reports;
}

it.each([
  ['follower', [50, 50, 50, 1_000], [100, 1_150]],
  ['follower', [200, 1_001, 200], [200, 300, 500]],
  ['follower', [200, 5_000, 200], [200, 300, 500]],
  ['follower', [200, 5_001, 200], [200]],
  ['leader', [200, 3_000, 200], [200, 3_200, 3_400]],
  ['leader', [200, 70_000, 200], [200, 5_200, 5_400]],
])('a %s with gaps of %j ms reports %j ms of work', (role, gaps, expected) => {
  expect(reportsOf(role, gaps)).toEqual(expected);
});

it('reports the next apply of a follower that was frozen', () => {
  expect(reportsOf('follower', [70_000, 200], [300])).toEqual([300]);
});
