import { expect, it } from 'vitest';
import { findRecentBurst, type StorePoint } from './recent-burst.ts';

const MIB = 1024 * 1024;
const CALM = 0.05;

/** Returns points from revision 1,000, between which the store grows by these MiB. */
function points(steps: number[], { revisions = 100, stepMs = 2_000 } = {}): StorePoint[] {
  let inUseBytes = 500 * MIB;
  return [0, ...steps].map((mib, i) => {
    inUseBytes += mib * MIB;
    return { atMs: i * stepMs, revision: 1_000 + i * revisions, inUseBytes };
  });
}

it('starts before a burst', () => {
  expect(findRecentBurst(points([CALM, 5, CALM]))).toMatchObject({
    before: { atMs: 2_000 },
    fromRevision: 1_101,
  });
});

it('replays only the end of a large burst', () => {
  expect(findRecentBurst(points([CALM, 64]))?.fromRevision).toBe(1_151);
});

it.each<[string, StorePoint[]]>([
  ['steady growth', points([5, 6, 5])],
  ['a small step', points([0, 0.2, 0])],
  ['a burst that is too large', points([CALM, CALM, 129])],
  ['a burst before a compaction', points([CALM, 5, -50, CALM])],
  ['a burst before a gap', points([CALM, 5, CALM], { stepMs: 7_000 })],
  ['an old burst', points([5, ...Array(8).fill(CALM)])],
  ['too many revisions', points([CALM, 5, CALM], { revisions: 6_000 })],
  ['unknown sizes', points([CALM, 5]).map((point) => ({ ...point, inUseBytes: null }))],
])('replays nothing for %s', (_name, given) => {
  expect(findRecentBurst(given)).toBeNull();
});
