// @module-tag integration
import { describe, expect, test } from 'vitest';
import { inFull } from '#test/support/full.ts';
import { forecast, nearMs } from './forecast.ts';
import type { SizeSample } from './size-history.ts';
import { curveOf } from './testing/curves.ts';
import { checksOf } from './testing/errors.ts';

/**
 * On these shapes, a gap can hide a compaction or a run, a minute can hold one burst more than the average, and a job's
 * last run can only just fit. Only there may a few forecasts be wrong, and none of them may be one of `NEVER`.
 */
const AMBIGUOUS = /^sawtooth|^bursts|^reuse|^job$|^download$/;
const NEVER = ['enough space', 'stable on a guess'];
const MAX_WRONG_SHARE = 0.002;
/** A run that only just fits makes every forecast of its period wrong, so the shapes with a job have their own limit. */
const MAX_WRONG_SHARE_OF_JOBS = 0.04;

function checkCurves(count: number): void {
  const checks = Array.from({ length: count }, (_, seed) => {
    const curve = curveOf(seed);
    return checksOf(curve).map((check) => ({ seed, name: curve.name, ...check }));
  }).flat();
  const wrong = checks.filter(({ error }) => error !== null);
  expect(checks.length).toBeGreaterThan(20 * count);
  expect(
    wrong.filter(({ name, error }) => NEVER.includes(error ?? '') || !AMBIGUOUS.test(name)),
  ).toEqual([]);
  for (const hasJob of [false, true]) {
    const isInGroup = ({ name }: { name: string }) => name.includes('job') === hasJob;
    const limit =
      (hasJob ? MAX_WRONG_SHARE_OF_JOBS : MAX_WRONG_SHARE) * checks.filter(isInGroup).length;
    expect(wrong.filter(isInGroup).length, JSON.stringify(wrong.filter(isInGroup))).toBeLessThan(
      limit,
    );
  }
}

describe('the forecast matches the future', () => {
  test('of 84 generated curves', () => checkCurves(84));
  test('of 1,120 generated curves', { ...inFull, timeout: 300_000 }, () => checkCurves(1_120));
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

test('there is no forecast without a quota, free space or half a minute of samples', () => {
  const samples = sampled(600, (second) => [100 + second, 100 + second]);
  expect(forecast(samples, null).kind).toBe('noQuota');
  expect(forecast(samples, 700).kind).toBe('full');
  expect(forecast([], 1_000).kind).toBe('tooEarly');
  expect(forecast(samples.slice(0, 15), 1_000).kind).toBe('tooEarly');
  expect(forecast(samples.toSpliced(100, 195), 1_000).kind).toBe('tooEarly');
});

const MB = 1_000_000;
const QUOTA = 2_000 * MB;

/** Samples a database whose file has free pages, and which has 600 MB left at the second `nowAt`. */
function observed(
  seconds: number,
  at: (second: number) => Partial<SizeSample> & { mb: number },
  nowAt = seconds,
): SizeSample[] {
  return Array.from({ length: seconds / 2 + 1 }, (_, index) => {
    const { mb, ...signals } = at(2 * index);
    const inUseBytes = QUOTA - (600 + at(nowAt).mb - mb) * MB;
    return {
      atMs: 2_000 * index,
      dbSizeBytes: QUOTA - 1,
      inUseBytes,
      compactRevision: 0,
      ...signals,
    };
  });
}

function minutesLeft(samples: SizeSample[]): number | string {
  const result = forecast(samples, QUOTA);
  return result.kind === 'hits' ? Math.round(result.inMs / 60_000) : result.kind;
}

/** Writes 1 MB/s. Every 100 s, a compaction frees the next of these sizes. */
function compacting(freedMb: number[]) {
  return (second: number) => {
    const done = freedMb.slice(0, Math.floor(second / 100));
    return { mb: second - done.reduce((sum, mb) => sum + mb, 0), compactRevision: done.length };
  };
}

test.each([
  [10, 10],
  [30, 'compacted'],
])('two compactions that are %i s apart give the forecast %s', (apart, expected) => {
  const at = (second: number) => {
    const done = [300, 300 + apart].filter((time) => time <= second);
    return { mb: second - (done.at(-1) ?? 0), compactRevision: done.length };
  };
  expect(minutesLeft(observed(308 + apart, at))).toBe(expected);
});

describe('the examples in forecast.ts', () => {
  test('steady growth is continued', () => {
    expect(minutesLeft(observed(300, (second) => ({ mb: second })))).toBe(10);
  });

  test('periodic compaction is stable until it is overdue', () => {
    const at = compacting([100, 100, 100]);
    expect(forecast(observed(430, at), QUOTA)).toMatchObject({
      kind: 'compacted',
      hasRepeated: true,
    });
    expect(minutesLeft(observed(432, at))).toBe(10);
  });

  test('a compaction that frees too little ends the stable state', () => {
    expect(minutesLeft(observed(408, compacting([100, 100, 100, 60]), 400))).toBe(23);
    expect(minutesLeft(observed(420, compacting([100, 100, 100, 0])))).toBe(10);
  });

  test('a regular job counts until it is overdue', () => {
    const at = (second: number) => ({
      mb: 250 * [100, 1_000].filter((run) => second >= run).length,
    });
    expect(minutesLeft(observed(1_300, at))).toBe(40);
    expect(minutesLeft(observed(2_000, at))).toBe(30);
    expect(minutesLeft(observed(2_020, at))).toBe('notGrowing');
  });

  test('a download neither shortens the forecast nor counts as a compaction', () => {
    const at = (second: number) => {
      const isDownloading = second > 600 && second <= 840;
      return { mb: 0.1 * second + (isDownloading ? 0.4 * (second - 600) : 0), isDownloading };
    };
    const seconds = [600, 720, 840, 860, 900, 960];
    expect(seconds.map((now) => minutesLeft(observed(now, at, 600)))).toEqual([
      100, 98, 96, 96, 95, 94,
    ]);
  });
});

test('steady growth has a forecast after half a minute, but a single burst only after a minute', () => {
  const burst = (second: number) => ({ mb: second < 10 ? 0 : 60 });
  expect(minutesLeft(observed(30, (second) => ({ mb: second })))).toBe(10);
  expect([58, 60].map((now) => minutesLeft(observed(now, burst)))).toEqual(['tooEarly', 10]);
});

test('troughs that climb in steps are a leak until the pause is the longest so far', () => {
  // Compactions free 1 MB/s. At three times, clients add another 30 MB over 100 s, which remain.
  const at = (second: number) => {
    const added = [300, 1_000, 1_400].map(
      (from) => 0.3 * Math.min(100, Math.max(0, second - from)),
    );
    const mb = (second % 100) + added.reduce((sum, part) => sum + part);
    return { mb, compactRevision: Math.floor(second / 100) };
  };
  const kinds = [1_350, 2_250, 2_350].map((now) => forecast(observed(now, at), QUOTA).kind);
  expect(kinds).toEqual(['compacted', 'hits', 'compacted']);
});

test('regular drops are stable only if the compact revision confirms them', () => {
  const drops = (compactRevision: number | null) =>
    observed(450, (second) => ({ mb: second % 100, compactRevision }));
  expect(forecast(drops(null), QUOTA)).toMatchObject({
    kind: 'compacted',
    hasRepeated: false,
    isInferred: true,
  });
  expect(forecast(drops(7), QUOTA).kind).not.toBe('compacted');
});

describe('during a download', () => {
  /** A stable cluster, on which a download starts after 450 s and makes the size grow at that rate. */
  function downloading(seconds: number, mbPerSecond: number, putBytesPerMs: number | null) {
    const stable = compacting([100, 100, 100, 100]);
    return observed(450 + seconds, (second) => {
      if (second <= 450) return stable(second);
      return {
        ...stable(450),
        mb: 50 + mbPerSecond * (second - 450),
        isDownloading: true,
        putBytesPerMs,
      };
    });
  }

  test('the size is confirmed as stable only while the metrics show the usual writes', () => {
    expect(forecast(downloading(100, 1.9, 1_400), QUOTA)).toMatchObject({ hasRepeated: true });
    expect(forecast(downloading(100, 1.9, null), QUOTA)).toMatchObject({ hasRepeated: false });
    expect(minutesLeft(downloading(100, 1.9, 1_600))).toBe(6);
  });

  test('the space that it holds counts if the database would be full within five minutes', () => {
    expect(minutesLeft(downloading(100, 2.1, null))).toBe(5);
  });

  test('the space that it holds counts after half an hour', () => {
    expect(minutesLeft(downloading(1_790, 0.5, null))).toBe('compacted');
    expect(minutesLeft(downloading(1_850, 0.5, null))).toBe(20);
  });

  test('an app that has just opened forecasts from the bytes put', () => {
    const at = (second: number) => ({ mb: second, isDownloading: true, putBytesPerMs: 500 });
    expect([28, 30].map((now) => minutesLeft(observed(now, at)))).toEqual(['tooEarly', 20]);
  });
});
