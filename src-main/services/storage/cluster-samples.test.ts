// @module-tag integration
import { expect, test } from 'vitest';
import { nearMs } from '#common/storage/forecast.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { ClusterSamples } from './cluster-samples.ts';

const UNKNOWN = { read: () => ({ monotonicMs: 0, requestedAtMs: 0 }) };

function overview(atMs: number, ...sizes: (number | null)[]): ClusterOverview {
  const nodes = sizes.map((dbSizeBytes, i) => ({
    name: `m${i}`,
    quotaBytes: 1e8,
    dbSizeBytes,
    dbSizeInUseBytes: dbSizeBytes === null ? null : dbSizeBytes / 2,
    latencyMs: dbSizeBytes === null ? null : i,
  }));
  return { atMs, revision: atMs, nodes } as unknown as ClusterOverview;
}

test('samples the largest size and latency every two seconds, if any member responds', () => {
  const samples = new ClusterSamples(UNKNOWN);
  samples.record(overview(1_000, null, null));
  for (let atMs = 2_000; atMs <= 6_000; atMs += 500) samples.record(overview(atMs, 10, 30, null));
  expect(samples.after(0).map(({ atMs }) => atMs)).toEqual([2_000, 4_000, 6_000]);
  expect(samples.after(4_000)).toEqual([
    { atMs: 6_000, revision: 6_000, dbSizeBytes: 30, inUseBytes: 15, latencyMs: 1 },
  ]);
});

test('keeps only the newest 600 samples', () => {
  const samples = new ClusterSamples(UNKNOWN);
  for (let i = 0; i < 1_000; i++) samples.record(overview(i * 2_000, 1));
  expect(samples.after(-1)).toHaveLength(600);
  expect(samples.after(-1).at(-1)?.atMs).toBe(999 * 2_000);
});

test('leaves a response that spans a sleep out of the plot', () => {
  const times = { monotonicMs: 2_000, requestedAtMs: 1_900 };
  const samples = new ClusterSamples({ read: () => times });
  samples.record(overview(2_000, 10));
  Object.assign(times, { monotonicMs: 3_100, requestedAtMs: 3_000 });
  samples.record(overview(122_000, 10));
  Object.assign(times, { monotonicMs: 4_100, requestedAtMs: 4_000 });
  samples.record(overview(123_000, 90));
  expect(samples.after(0).map(({ dbSizeBytes }) => dbSizeBytes)).toEqual([10, 90]);
});

test('forecasts nothing once the alarm is raised, although the file is below its quota', () => {
  const samples = new ClusterSamples(UNKNOWN);
  const at = (second: number) => overview(1_000 * second, 1e6 * second);
  for (let second = 0; second <= 98; second += 2) samples.record(at(second));
  expect(nearMs(samples.forecast(at(98).nodes))).not.toBeNull();
  expect(samples.forecast(at(98).nodes, ['NOSPACE'])).toEqual({ kind: 'full' });
});

/** Records these sizes every two seconds, and returns the kind of forecast in each minute after the first. */
function forecasts(
  minutes: number,
  sizesAt: (second: number, samples: ClusterSamples) => (number | null)[],
  compactRevisionAt: (second: number) => number | null = () => null,
): string[] {
  let second = 0;
  const samples = new ClusterSamples({
    read: () => ({ ...UNKNOWN.read(), compactRevision: compactRevisionAt(second) }),
  });
  const kinds: string[] = [];
  for (; second <= 60 * minutes; second += 2) {
    const seen = overview(1_000 * second, ...sizesAt(second, samples));
    // The file keeps its size, and only the size in use changes.
    for (const node of seen.nodes) node.dbSizeBytes &&= 7e7;
    samples.record(seen);
    if (second > 60 && second % 60 === 30) kinds.push(samples.forecast(seen.nodes).kind);
  }
  return kinds;
}

test('does not take the return of the largest member for growth', () => {
  const kinds = forecasts(5, (second) => [2e7, second % 100 < 30 ? null : 4e7]);
  expect(new Set(kinds)).toEqual(new Set(['notGrowing']));
});

test('remembers hourly compactions for longer than the samples of the plot', () => {
  const kinds = forecasts(150, (second) => [1e7 + 30_000 * ((second + 1_000) % 3_600)]);
  expect(new Set(kinds.slice(60))).toEqual(new Set(['compacted']));
});

test.each([
  [false, 'compacted'],
  [true, 'hits'],
])('expects a compaction to be repeated unless it was manual: %s', (isManual, kind) => {
  const sizesAt = (second: number, samples: ClusterSamples) => {
    if (isManual && second === 298) samples.noteManualCompaction(1_000 * second);
    return [1e7 + 300_000 * (second % 300)];
  };
  expect(forecasts(7, sizesAt).at(-1)).toBe(kind);
  // The metrics report the compaction late.
  expect(forecasts(7, sizesAt, (second) => (second < 316 ? 0 : 9)).at(-1)).toBe(kind);
});

/** Returns the seconds from 120 on at which the forecast warns. The quota is 100 MB, and half of each size is in use. */
function warnings(sizesAt: (second: number) => number[]): number[] {
  const samples = new ClusterSamples(UNKNOWN);
  const seconds: number[] = [];
  for (let second = 0; second <= 300; second += 2) {
    const seen = overview(1_000 * second, ...sizesAt(second));
    samples.record(seen);
    if (second >= 120 && nearMs(samples.forecast(seen.nodes)) !== null) seconds.push(second);
  }
  return seconds;
}

test.each<[string, (second: number) => number[]]>([
  ['a burst that was reclaimed', (s) => [s < 120 ? 1e7 + Math.max(0, s - 90) * 1e6 : 1e7]],
  ['a size that rebounds after a reclaim', (s) => [s < 120 ? 6e7 : s < 124 ? 1e7 : 2e7]],
  ['a learner with a larger file', (s) => (s < 120 ? [4e7] : [4e7, s < 160 ? 1e5 : 5e7])],
])('does not warn of %s', (_, sizesAt) => {
  expect(warnings(sizesAt)).toEqual([]);
});

test('warns again within a minute if a writer continues after a reclaim', () => {
  const [first] = warnings((s) => [1e7 + 3e5 * (s < 120 ? s : s - 120)]);
  expect(first).toBeLessThan(180);
});
