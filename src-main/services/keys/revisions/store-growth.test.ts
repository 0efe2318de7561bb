import { expect, it } from 'vitest';
import { MAX_REVISION_BYTES } from './replay-cost.ts';
import { StoreGrowth } from './store-growth.ts';

/** Records the sizes at revisions 1,000, 2,000 and so on. */
function recordSizes(...sizes: (number | null)[]): StoreGrowth {
  const growth = new StoreGrowth();
  for (const [i, databaseBytes] of sizes.entries()) {
    growth.record({ atMs: 0, revision: 1_000 * (i + 1), databaseBytes, compactedAt: 0 });
  }
  return growth;
}

it('counts from the last sample before a revision', () => {
  const growth = recordSizes(500, 600, 900);
  const estimates = [1_000, 1_999, 2_000, 3_000].map((revision) => growth.estimateAfter(revision));
  expect(estimates).toEqual([400, 400, 300, 0]);
});

it.each([
  ['the database shrinks', 50_000_000, 40_000_000, 0],
  ['a compaction frees less than was written', 500, 600, 900],
  ['the first size is unknown', null, 600, 0],
  ['the second size is unknown', 500, null, 0],
])('assumes the largest revisions if %s', (_, before, databaseBytes, compactedAt) => {
  const growth = recordSizes(before);
  growth.record({ atMs: 0, revision: 1_200, databaseBytes, compactedAt });
  expect(growth.estimateAfter(1_000)).toBe(200 * MAX_REVISION_BYTES);
});

it('has no estimate for the history before its samples', () => {
  const growth = recordSizes(500, 600, 900);
  growth.discardBefore(2_500);
  expect([growth.estimateAfter(1_000), growth.estimateAfter(2_500)]).toEqual([null, 300]);
  expect(new StoreGrowth().estimateAfter(1)).toBeNull();
});

it('ignores the sample of a member that lags', () => {
  const growth = recordSizes(500, 600);
  growth.record({ atMs: 0, revision: 1_500, databaseBytes: 9_000, compactedAt: 0 });
  expect([growth.last?.revision, growth.estimateAfter(1_000)]).toEqual([2_000, 100]);
});

it.each([
  ['trusts a small database across a gap', 1_000_000, 60_000, 100],
  ['trusts a large database across a short gap', 40_000_000, 15_000, 100],
  ['distrusts a large database across a long gap', 40_000_000, 15_001, 200 * MAX_REVISION_BYTES],
])('without the compact revision, %s', (_, databaseBytes, atMs, estimate) => {
  const growth = new StoreGrowth();
  growth.record({ atMs: 0, revision: 1_000, databaseBytes, compactedAt: null });
  growth.record({ atMs, revision: 1_200, databaseBytes: databaseBytes + 100, compactedAt: null });
  expect(growth.estimateAfter(1_000)).toBe(estimate);
});

it('keeps the newest estimates exact when it has too many samples', () => {
  const growth = recordSizes(...Array.from({ length: 3_000 }, (_, i) => 10 * i));
  expect([growth.estimateAfter(1_000), growth.estimateAfter(2_999_000)]).toEqual([29_990, 10]);
});
