// @module-tag integration
import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { collectGarbage, collectWhenIdle } from './idle-memory.ts';

const SECOND_MS = 1_000;

/** Simulates one second per CPU share, and returns the seconds in which memory was released. */
function tidiedIn(shares: number[], bytesPerCpuMs = 0): number[] {
  const clock = new FakeClock();
  const tidied: number[] = [];
  let cpuMs = 0;
  let second = 0;
  const stop = collectWhenIdle({
    clock,
    cpuMs: () => cpuMs,
    residentBytes: () => cpuMs * bytesPerCpuMs,
    collect: () => tidied.push(second),
  });
  for (const share of shares) {
    cpuMs += share * SECOND_MS;
    clock.advance(SECOND_MS);
    second++;
  }
  stop();
  clock.advance(60 * SECOND_MS);
  return tidied;
}

const times = (count: number, share: number) => Array.from({ length: count }, () => share);

test('a node collects garbage once when it becomes idle', () => {
  const [seconds, ...more] = tidiedIn([...times(6, 0.9), ...times(60, 0.02)]);
  expect(seconds).toBeGreaterThanOrEqual(16);
  expect(seconds).toBeLessThanOrEqual(20);
  expect(more).toEqual([]);
});

test('a node collects garbage again after each busy period', () => {
  const day = [...times(4, 0.9), ...times(20, 0)];
  expect(tidiedIn([...day, ...day, ...day])).toHaveLength(3);
});

test('a node collects garbage after light work only if memory has grown, and not during it', () => {
  const shares = [...times(60, 0.05), ...times(60, 0)];
  expect(tidiedIn(shares)).toEqual([11]);
  expect(tidiedIn(shares, 10_000)).toEqual([11, 71]);
});

test('a node collects garbage once after startup', () => {
  expect(tidiedIn(times(60, 0.02))).toHaveLength(1);
});

test('a node does not collect garbage while it is busy', () => {
  expect(tidiedIn(times(60, 0.9))).toEqual([]);
  expect(tidiedIn([...times(30, 0.9), ...times(8, 0), ...times(30, 0.9)])).toEqual([]);
});

test('a node clears its caches before it collects garbage', () => {
  const clock = new FakeClock();
  const calls: string[] = [];
  collectWhenIdle({
    clock,
    cpuMs: () => 0,
    residentBytes: () => 0,
    clearCaches: () => calls.push('clear'),
    collect: () => calls.push('collect'),
  });
  clock.advance(60 * SECOND_MS);
  expect(calls).toEqual(['clear', 'collect']);
});

test('collectGarbage frees an unreachable buffer', async () => {
  const garbage = new WeakRef(Buffer.alloc(1_000));
  // A WeakRef keeps its target alive until the end of the tick that created it.
  await new Promise((resolve) => setImmediate(resolve));
  collectGarbage();
  expect(garbage.deref()).toBeUndefined();
});
