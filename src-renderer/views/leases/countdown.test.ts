import { expect, test } from 'vitest';
import { estimateEnd, formatLeft, remainingMs, remainingShare } from './countdown.ts';

test('readings in whole seconds do not make the countdown jump', () => {
  let end = estimateEnd(null, 60, 0);
  expect(end).toBe(60_000);
  // The server reports 60 a second later, and then 58. Both are within rounding.
  end = estimateEnd(end, 60, 1_000);
  expect(end).toBe(60_000);
  end = estimateEnd(end, 58, 2_400);
  expect(end).toBe(60_000);
});

test('a renewed or shortened TTL updates the estimate immediately', () => {
  expect(estimateEnd(10_000, 60, 5_000)).toBe(65_000);
  expect(estimateEnd(60_000, 5, 5_000)).toBe(10_000);
});

test('the remaining time is never negative, and its share never exceeds 1', () => {
  expect(remainingMs(1_000, 5_000)).toBe(0);
  expect(remainingShare(70_000, 60)).toBe(1);
  expect(remainingShare(30_000, 60)).toBe(0.5);
  expect(remainingShare(30_000, 0)).toBe(0);
});

test('the time left is rounded up, and is negative for an overdue lease', () => {
  const texts = [0, 1, 4_200, -10_000, null].map((ms) => formatLeft(ms, 'en'));
  expect(texts).toEqual(['0 s', '1 s', '5 s', '−10 s', '–']);
});
