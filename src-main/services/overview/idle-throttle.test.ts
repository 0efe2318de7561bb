import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { throttleWhenIdle } from './idle-throttle.ts';

function throttled(health: 'healthy' | 'degraded') {
  const clock = new FakeClock();
  const reported: number[] = [];
  const report = throttleWhenIdle(({ atMs }) => reported.push(atMs), clock);
  /** Delivers the next overview one second later. */
  const next = (change: object = {}) => {
    clock.advance(1_000);
    const atMs = clock.nowMs();
    const nodes = [{ name: 'n1', latencyMs: atMs / 1_000 }];
    const seen = { cluster: { health }, leader: 'n1', nodes, events: [], atMs, ...change };
    report(seen as unknown as ClusterOverview);
  };
  return { next, told: reported };
}

test('sends every second overview of an idle cluster, and changes immediately', () => {
  const { next, told } = throttled('healthy');
  for (let i = 0; i < 5; i++) next();
  expect(told).toEqual([1_000, 3_000, 5_000]);
  next({ leader: 'n2' });
  next({ leader: 'n2', events: [{ id: 1 }] });
  next({ leader: 'n2', events: [{ id: 1 }] });
  expect(told.slice(3)).toEqual([6_000, 7_000]);
});

test('sends every overview of a degraded cluster', () => {
  const { next, told } = throttled('degraded');
  for (let i = 0; i < 3; i++) next();
  expect(told).toHaveLength(3);
});
