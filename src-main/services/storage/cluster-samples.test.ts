import { expect, test } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { ClusterSamples } from './cluster-samples.ts';

function overview(atMs: number, ...sizes: (number | null)[]): ClusterOverview {
  const nodes = sizes.map((dbSizeBytes, i) => ({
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
