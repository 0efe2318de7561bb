import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Attention } from './attention.ts';

const MINUTE_MS = 60_000;

function setup() {
  const clock = new FakeClock();
  const attention = new Attention(clock);
  /** Returns whether the cluster needs attention after one more poll. */
  const poll = (afterMs: number, dbSizeBytes: number, change: Partial<ClusterSummary> = {}) => {
    clock.advance(afterMs);
    const cluster = { kind: 'remote', health: 'healthy', upCount: 1, ...change };
    const nodes = [{ dbSizeBytes, dbSizeInUseBytes: dbSizeBytes, quotaBytes: 1_000 }];
    attention.observe({ cluster, nodes, term: 2, atMs: clock.nowMs() } as ClusterOverview, false);
    return attention.isNeeded;
  };
  return poll;
}

it('stays with a cluster for more than an hour after a burst, to see whether it repeats', () => {
  const poll = setup();
  poll(0, 100);
  expect(poll(30_000, 200)).toBe(true);
  expect([poll(69 * MINUTE_MS, 200), poll(2 * MINUTE_MS, 200)]).toEqual([true, false]);
});

it('judges growth over at least twenty seconds', () => {
  const poll = setup();
  poll(0, 100);
  expect([poll(1_000, 101), poll(29_000, 101)]).toEqual([false, false]);
});

it.each([
  ['healthy', true],
  ['stopped', false],
] as const)('needs attention for a %s local cluster: %s', (health, isNeeded) => {
  expect(setup()(0, 100, { kind: 'local', health })).toBe(isNeeded);
});
