import { describe, expect, it } from 'vitest';
import { areaPath, forecastLine, linePath, lonePoints, ticks, valueAxis } from './plot.ts';

describe('ticks', () => {
  it.each([
    [0, [0, 1]],
    [0.05, [0, 0.1]],
    [0.5, [0, 0.5]],
    [1, [0, 0.5, 1]],
    [7, [0, 5, 10]],
    [180, [0, 100, 200]],
  ])('are round numbers that cover a maximum of %d', (max, list) =>
    expect(ticks(max)).toEqual(list),
  );

  it('use binary units for sizes', () => {
    const mib = 1_024 ** 2;
    expect(ticks(3.4 * mib, 1024)).toEqual([0, 2 * mib, 4 * mib]);
    expect(ticks(2 * 1_024 ** 3, 1024)).toEqual([0, 1_024 ** 3, 2 * 1_024 ** 3]);
  });
});

describe('valueAxis', () => {
  it('labels only zero if every value is zero', () =>
    expect(valueAxis([0, 0], 0, 1024).steps).toEqual([0]));

  it('has no fractional labels for whole values', () => {
    expect(valueAxis([0, 1], 0, 1000).steps).toEqual([0, 1]);
    expect(valueAxis([0.7, 1], 0, 1000).steps).toEqual([0, 0.5, 1]);
  });

  it('ends at the ceiling unless a value exceeds it', () => {
    expect(valueAxis([7, 29], 30, 1000)).toEqual({ maxY: 30, steps: [0, 15, 30] });
    expect(valueAxis([7, 31], 30, 1000)).toEqual({ maxY: 40, steps: [0, 20, 40] });
  });
});

describe('forecastLine', () => {
  const range = { fromX: 0, toX: 30 };
  const points = [
    { x: 20, y: 10 },
    { x: 30, y: null },
  ];

  it('starts at the last measured point', () =>
    expect(forecastLine(points, { x: 35, y: 0 }, range)).toEqual({
      from: { x: 20, y: 10 },
      to: { x: 35, y: 0 },
    }));

  it('cuts a distant forecast and keeps its slope', () =>
    expect(forecastLine(points, { x: 220, y: 110 }, range)?.to).toEqual({ x: 40, y: 20 }));

  it('is absent without a measurement, and for a time in the past', () => {
    expect(forecastLine([], { x: 35, y: 0 }, range)).toBeNull();
    expect(forecastLine(points, { x: 15, y: 0 }, range)).toBeNull();
  });
});

it('fills no area under a gap', () => {
  const points = [10, 10, null, 5, 5].map((y, x) => ({ x, y }));
  expect(areaPath(points, { fromX: 0, toX: 4, maxY: 10 }, 40, 10)).toBe(
    'M0.0 0.0L10.0 0.0V10H0.0zM30.0 5.0L40.0 5.0V10H30.0z',
  );
});

describe('linePath', () => {
  const domain = { fromX: 0, toX: 10, maxY: 100 };

  it('leaves a gap for a missing value, and draws an isolated point as a dot', () => {
    const points = [
      { x: 0, y: 0 },
      { x: 5, y: 100 },
      { x: 6, y: null },
      { x: 10, y: 50 },
    ];
    expect(linePath(points, domain, 100, 50)).toBe('M0.0 50.0L50.0 0.0M100.0 25.0h0');
  });

  it('draws only the isolated points when given lonePoints', () => {
    const points = [3, null, 4, 5, null, 6].map((y, x) => ({ x, y }));
    expect(linePath(lonePoints(points), domain, 100, 50)).toBe('M0.0 48.5h0M50.0 47.0h0');
  });

  it('returns an empty path for no points', () => expect(linePath([], domain, 100, 50)).toBe(''));
});
