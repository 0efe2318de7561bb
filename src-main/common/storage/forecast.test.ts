import { describe, expect, test } from 'vitest';
import { inFull } from '#test/support/full.ts';
import { forecast, nearMs } from './forecast.ts';
import type { SizeSample } from './growth.ts';
import { curveOf } from './testing/curves.ts';
import { checksOf } from './testing/errors.ts';

/**
 * On these shapes, a gap can hide a compaction, and a minute can hold one burst more than the average. Only there may
 * a few forecasts be wrong, and none of them by ignoring the last minute's rate.
 */
const AMBIGUOUS = /^sawtooth|^bursts$/;
const MAX_WRONG_SHARE = 0.001;

function checkCurves(count: number): void {
  const checks = Array.from({ length: count }, (_, seed) => {
    const curve = curveOf(seed);
    return checksOf(curve).map((check) => ({ seed, name: curve.name, ...check }));
  }).flat();
  const wrong = checks.filter(({ error }) => error !== null);
  expect(checks.length).toBeGreaterThan(20 * count);
  expect(
    wrong.filter(({ name, error }) => error === 'enough space' || !AMBIGUOUS.test(name)),
  ).toEqual([]);
  expect(wrong.length, JSON.stringify(wrong)).toBeLessThan(MAX_WRONG_SHARE * checks.length);
}

describe('the forecast matches the future', () => {
  test('of 140 generated curves', () => checkCurves(140));
  test('of 1,000 generated curves', inFull, () => checkCurves(1_000));
});

function sampled(
  seconds: number,
  sizesAt: (second: number) => [file: number, inUse: number],
): SizeSample[] {
  return Array.from({ length: seconds / 2 + 1 }, (_, index) => {
    const [dbSizeBytes, inUseBytes] = sizesAt(2 * index);
    return { atMs: 2_000 * index, dbSizeBytes, inUseBytes };
  });
}

test.each([
  ['the last minute if the rate has risen', 300, { overMs: 60_000, bytesPerHour: 3_600 * 300 }],
  ['the long term if that ends sooner', 80, { overMs: 600_000, bytesPerHour: 3_600 * 98 }],
  ['the last minute if the rate has collapsed', 10, { overMs: 60_000, bytesPerHour: 3_600 * 10 }],
])('the forecast rests on %s', (_, rate, basis) => {
  const inUseAt = (second: number) => 1 + 100 * second + (rate - 100) * Math.max(0, second - 540);
  const samples = sampled(600, (second) => [90_000, inUseAt(second)]);
  expect(forecast(samples, 200_000)).toMatchObject(basis);
});

test('the file counts if its free pages are not reused, or the size in use is not reported', () => {
  const fragmented = sampled(100, (second) => [800 + second, 100 + second]);
  const unreported = sampled(100, (second) => [800 + second, 0]);
  expect(nearMs(forecast(fragmented, 1_000))).toBeCloseTo(100_000);
  expect(nearMs(forecast(unreported, 1_000))).toBeCloseTo(100_000);
});

test('there is no forecast without a quota, free space or the last minute', () => {
  const samples = sampled(600, (second) => [100 + second, 100 + second]);
  expect(forecast(samples, null).kind).toBe('noQuota');
  expect(forecast(samples, 700).kind).toBe('full');
  expect(forecast([], 1_000).kind).toBe('tooEarly');
  expect(forecast(samples.slice(0, 30), 1_000).kind).toBe('tooEarly');
  expect(forecast(samples.toSpliced(100, 195), 1_000).kind).toBe('tooEarly');
});
