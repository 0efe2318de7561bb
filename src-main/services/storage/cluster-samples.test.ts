import { expect, test } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { ClusterSamples } from './cluster-samples.ts';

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
  const samples = new ClusterSamples();
  samples.record(overview(1_000, null, null));
  for (let atMs = 2_000; atMs <= 6_000; atMs += 500) samples.record(overview(atMs, 10, 30, null));
  expect(samples.after(0).map(({ atMs }) => atMs)).toEqual([2_000, 4_000, 6_000]);
  expect(samples.after(4_000)).toEqual([
    { atMs: 6_000, revision: 6_000, dbSizeBytes: 30, inUseBytes: 15, latencyMs: 1 },
  ]);
});

test('keeps only the newest 600 samples', () => {
  const samples = new ClusterSamples();
  for (let i = 0; i < 1_000; i++) samples.record(overview(i * 2_000, 1));
  expect(samples.after(-1)).toHaveLength(600);
  expect(samples.after(-1).at(-1)?.atMs).toBe(999 * 2_000);
});

/** Records these sizes every two seconds, and returns the kind of forecast in each minute after the first. */
function forecasts(
  minutes: number,
  sizesAt: (second: number, samples: ClusterSamples) => (number | null)[],
): string[] {
  const samples = new ClusterSamples();
  const kinds: string[] = [];
  for (let second = 0; second <= 60 * minutes; second += 2) {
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
  const kinds = forecasts(7, (second, samples) => {
    if (isManual && second === 298) samples.noteManualCompaction(1_000 * second);
    return [1e7 + 300_000 * (second % 300)];
  });
  expect(kinds.at(-1)).toBe(kind);
});
