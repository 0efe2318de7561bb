import { expect, test } from 'vitest';
import { findLeftovers, judgeBlockage, judgeDials, judgeDuration, judgeLogins } from './limits.ts';

test.each([
  [4_900, 0, 'yes'],
  [5_100, 0, 'no'],
  [9_000, 3_000, 'no'],
  [9_000, 4_500, 'unknown'],
])('Recovery: judges %i ms with stalls of %i ms as %s', (tookMs, stalledMs, result) => {
  expect(judgeDuration({ tookMs, stalledMs, boundMs: 5_000 }, 'a view').result).toBe(result);
});

test.each([
  ['computed on an idle machine', 30_000, 0, 'no'],
  ['computed on a machine that stalled throughout', 6_000, 30_000, 'no'],
  ['slept in a synchronous call', 0, 2_000, 'no'],
  ['waited for a CPU', 1_000, 29_000, 'unknown'],
])('Recovery: judges a freeze of 30 s in which the app %s', (_, cpuMs, queuedMs, result) => {
  expect(judgeBlockage({ fromMs: 0, toMs: 30_000, cpuMs, queuedMs }, queuedMs).result).toBe(result);
});

test.each([
  [3, 'yes'],
  [4, 'no'],
  [0, 'unknown'],
])('Restraint: judges %i rejected logins as %s', (count, result) => {
  expect(judgeLogins(count, 'SSH').result).toBe(result);
});

test('Restraint: allows quick dials only while the app backs off', () => {
  expect(judgeDials([0, 100, 300, 700, 20_000, 80_000]).result).toBe('yes');
  expect(judgeDials([0, 40_000, 60_000, 80_000, 100_000]).result).toBe('no');
});

test('No leftovers: reports a timer or a socket beyond the baseline', () => {
  const baseline = { timersMs: [30_000], sockets: 4 };
  expect(findLeftovers(baseline, { timersMs: [], sockets: 4 })).toBeNull();
  expect(findLeftovers(baseline, { timersMs: [30_000, 1_000], sockets: 4 })).toContain('1000');
  expect(findLeftovers(baseline, { ...baseline, sockets: 5 })).toContain('5 sockets');
});
