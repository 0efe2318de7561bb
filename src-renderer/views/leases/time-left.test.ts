import { expect, test } from 'vitest';
import { timeLeftPoints } from './time-left.ts';

test('the plot rises to the TTL at a renewal, and leaves an unobserved time empty', () => {
  const spans = [
    { fromMs: -30_000, toMs: -29_000, expiresAtMs: -22_000, isJoined: false },
    { fromMs: -29_000, toMs: -27_000, expiresAtMs: -19_000, isJoined: true },
    { fromMs: 0, toMs: 0, expiresAtMs: 11_000, isJoined: false },
  ];
  expect(timeLeftPoints(spans, 30_000, 10).map(({ x, y }) => [x / 1_000, y])).toEqual([
    [0, 8],
    [1, 7],
    [1, 10],
    [2, 9],
    [3, 8],
    [30, null],
    [30, 10],
  ]);
});

test('a history of days has a limited number of points', () => {
  const span = { fromMs: -200_000_000, toMs: 0, expiresAtMs: 1_000, isJoined: false };
  expect(timeLeftPoints([span], 0, 300_000).length).toBeLessThan(130);
});
