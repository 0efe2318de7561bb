import { expect, test } from 'vitest';
import type { Clock } from '#base/clock.ts';
import { type CompactionState, HistoryCompactor } from './history-compactor.ts';

/** Creates a state with `rows` rows to remove. Each row advances `clock` by 0.1 ms. */
function setup(rows: number, pace = { sliceRows: 50, pauseMs: 0 }) {
  let left = rows;
  let now = 0;
  let fail = false;
  let paused = false;
  const operations = { put: 0, delete: 0, range: 0, txn: 0 };
  const slices: number[] = [];
  const rests: number[] = [];
  let waiting: (() => void) | undefined;
  const clock: Clock = {
    nowMs: () => now,
    setTimer(delayMs, callback) {
      rests.push(delayMs);
      waiting = callback;
      return () => {
        waiting = undefined;
      };
    },
  };
  const state: CompactionState = {
    appliedIndex: 1,
    operations,
    get pendingCompaction() {
      return left > 0 ? 9 : undefined;
    },
    compactSlice(max: number) {
      if (fail) throw new Error('disk full');
      const done = Math.min(max, left);
      left -= done;
      now += done / 10;
      slices.push(done);
      return left > 0;
    },
  };
  const failures: unknown[] = [];
  const compactor = new HistoryCompactor(
    state,
    () => paused,
    (error) => failures.push(error),
    pace,
    clock,
    setImmediate,
  );
  const passTurn = () => new Promise((resolve) => setImmediate(resolve));
  return {
    compactor,
    operations,
    slices,
    rests,
    failures,
    passTurn,
    rest: () => {
      const callback = waiting;
      waiting = undefined;
      callback?.();
    },
    isResting: () => waiting !== undefined,
    failNow: () => {
      fail = true;
    },
    pause: (value: boolean) => {
      paused = value;
    },
  };
}

test('compacts in slices, and pauses three times as long as each slice took', async () => {
  const { compactor, slices, rests, rest, passTurn, isResting } = setup(120);
  compactor.kick();
  compactor.kick();
  expect(slices).toEqual([]);
  await passTurn();
  expect(slices).toEqual([50]);
  for (let i = 0; i < 4; i++) rest();
  expect(slices).toEqual([50, 50, 20]);
  expect(rests.map(Math.round)).toEqual([15, 15, 6]);
  expect(isResting()).toBe(false);
});

test('stops pausing while no requests arrive', async () => {
  const { compactor, operations, rest, passTurn, isResting } = setup(1_000);
  compactor.kick();
  await passTurn();
  for (let i = 0; i < 5; i++) rest();
  expect(isResting()).toBe(false);
  operations.range++;
  await passTurn();
  expect(isResting()).toBe(true);
});

test('pauses at least for the configured time', async () => {
  const { compactor, rests, passTurn } = setup(10, { sliceRows: 5, pauseMs: 40 });
  compactor.kick();
  await passTurn();
  expect(rests).toEqual([40]);
});

test('stops while a snapshot replaces the state, until it is kicked again', async () => {
  const { compactor, slices, rest, pause, passTurn } = setup(100);
  compactor.kick();
  await passTurn();
  pause(true);
  rest();
  expect(slices).toEqual([50]);
  pause(false);
  compactor.kick();
  await passTurn();
  expect(slices).toEqual([50, 50]);
});

test('does nothing after stop, or if no compaction is pending', async () => {
  const { compactor, slices, isResting, passTurn } = setup(100);
  compactor.kick();
  await passTurn();
  compactor.stop();
  expect(isResting()).toBe(false);
  expect(slices).toEqual([50]);
  const idle = setup(0);
  idle.compactor.kick();
  await idle.passTurn();
  expect(idle.slices).toEqual([]);
});

test('reports a failed write and stops', async () => {
  const { compactor, failures, failNow, passTurn, isResting } = setup(100);
  failNow();
  compactor.kick();
  await passTurn();
  expect(failures).toHaveLength(1);
  expect(isResting()).toBe(false);
});
