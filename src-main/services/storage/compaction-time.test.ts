import { expect, it } from 'vitest';
import { CompactionTime } from './compaction-time.ts';

it('dates a compaction only if it happened between two close observations, or in this app', () => {
  const time = new CompactionTime();
  time.observed(10, 1_000);
  expect(time.of(10)).toBeNull();
  time.observed(20, 3_000);
  time.observed(20, 900_000);
  expect([time.of(20), time.of(30), time.of(null)]).toEqual([3_000, null, null]);
  time.observed(30, 2_000_000);
  expect(time.of(30)).toBeNull();
  time.compacted(40, 9_000_000);
  expect(time.of(40)).toBe(9_000_000);
});
