import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { AutoCompaction } from '../../config.ts';
import { AutoCompactor } from './auto-compaction.ts';

const MINUTE = 60_000;

function setup(settings: AutoCompaction) {
  const clock = new FakeClock();
  const state = { revision: 1 };
  const compacted: number[] = [];
  const compactor = new AutoCompactor(
    settings,
    clock,
    () => state.revision,
    (revision) => compacted.push(revision),
  );
  return { clock, state, compacted, compactor };
}

test('never compacts with a retention of 0', () => {
  for (const mode of ['periodic', 'revision'] as const) {
    const { clock, state, compacted, compactor } = setup({ mode, retention: 0 });
    compactor.start();
    state.revision = 1_000_000;
    expect(clock.pendingTimers).toBe(0);
    clock.advance(100 * 60 * MINUTE);
    expect(compacted).toEqual([]);
  }
});

test('revision mode keeps the configured number of revisions, checking every five minutes', () => {
  const { clock, state, compacted, compactor } = setup({ mode: 'revision', retention: 1_000 });
  compactor.start();
  state.revision = 900;
  clock.advance(5 * MINUTE);
  state.revision = 5_000;
  clock.advance(4 * MINUTE);
  expect(compacted).toEqual([]);
  clock.advance(MINUTE);
  expect(compacted).toEqual([4_000]);
  // Without new revisions, nothing is compacted.
  clock.advance(20 * MINUTE);
  expect(compacted).toEqual([4_000]);
  state.revision = 5_100;
  clock.advance(5 * MINUTE);
  expect(compacted).toEqual([4_000, 4_100]);
});

test('periodic mode compacts only revisions older than the retention', () => {
  const { clock, state, compacted, compactor } = setup({
    mode: 'periodic',
    retention: 60 * MINUTE,
  });
  compactor.start();
  // With one revision per minute, the revision equals the minute.
  for (let minute = 1; minute <= 180; minute++) {
    state.revision = minute;
    clock.advance(MINUTE);
    const last = compacted.at(-1);
    if (last !== undefined) expect(minute - last).toBeGreaterThanOrEqual(59);
  }
  expect(compacted.length).toBeGreaterThanOrEqual(15);
  expect(180 - (compacted.at(-1) ?? 0)).toBeLessThanOrEqual(60 + 7);
});

test('stop cancels the timer, and a restart discards the sampled revisions', () => {
  const { clock, state, compacted, compactor } = setup({
    mode: 'periodic',
    retention: 10 * MINUTE,
  });
  compactor.start();
  state.revision = 50;
  clock.advance(9 * MINUTE);
  compactor.stop();
  expect(clock.pendingTimers).toBe(0);
  clock.advance(60 * MINUTE);
  compactor.start();
  compactor.start();
  expect(clock.pendingTimers).toBe(1);
  clock.advance(9 * MINUTE);
  expect(compacted).toEqual([]);
  clock.advance(3 * MINUTE);
  expect(compacted).toEqual([50]);
});
