import { expect, it } from 'vitest';
import { StoreGrowth } from './store-growth.ts';

/** Records the sizes at revisions 1,000, 2,000 and so on, for a watch that receives 7 bytes per revision. */
function recordSizes(...sizes: (number | null)[]): StoreGrowth {
  const growth = new StoreGrowth();
  for (const [i, databaseBytes] of sizes.entries()) {
    growth.record({ revision: 1_000 * (i + 1), databaseBytes }, 7);
  }
  return growth;
}

it('counts from the last sample before a revision', () => {
  const growth = recordSizes(500, 600, 900);
  const estimates = [1_000, 1_999, 2_000, 3_000].map((revision) => growth.estimateAfter(revision));
  expect(estimates).toEqual([400, 400, 300, 0]);
});

it.each([
  ['a compaction frees space', [500, 600, 50, 80], 7_130],
  ['one size is unknown', [500, null, 600], 14_000],
  ['every size is unknown', [null, null], 7_000],
])('falls back to the received bytes if %s', (_, sizes, wanted) => {
  expect(recordSizes(...sizes).estimateAfter(1_000)).toBe(wanted);
});

it('has no estimate for the history before its samples', () => {
  const growth = recordSizes(500, 600, 900);
  growth.discardBefore(2_500);
  expect([growth.estimateAfter(1_000), growth.estimateAfter(2_500)]).toEqual([null, 300]);
  expect(new StoreGrowth().estimateAfter(1)).toBeNull();
});

it('ignores the sample of a member that lags', () => {
  const growth = recordSizes(500, 600);
  growth.record({ revision: 1_500, databaseBytes: 9_000 }, 7);
  expect([growth.revision, growth.estimateAfter(1_000)]).toEqual([2_000, 100]);
});
