import { expect, test } from 'vitest';
import { Ticker } from './ticker.ts';

const TICK_MS = 50;

/** Creates a fake Raft that acts every `every` ticks, and a clock whose timers the test can delay. */
function setup({ every = 10, isLeader = false } = {}) {
  const seen: number[] = [];
  const state = { nowMs: 0, sinceEffect: 0, needsEveryTick: false, lateTimers: 0 };
  let timer: { atMs: number; callback(): void } | undefined;
  const tick = (count = 1) => {
    seen.push(count);
    state.sinceEffect = (state.sinceEffect + count) % every;
  };
  const ticker = new Ticker({
    clock: {
      nowMs: () => state.nowMs,
      setTimer(delayMs, callback) {
        timer = { atMs: state.nowMs + delayMs, callback };
        return () => {
          timer = undefined;
        };
      },
    },
    schedule: (task) => task(),
    tickMs: TICK_MS,
    pauseMs: 500,
    raft: {
      isLeader,
      tick,
      get ticksAhead() {
        return every - state.sinceEffect;
      },
      timerLate: () => {
        state.lateTimers++;
      },
    },
    needsEveryTick: () => state.needsEveryTick,
    tick,
  });
  ticker.plan();
  /** Fires the next timer `lateMs` late. */
  const fire = (lateMs = 0) => {
    const due = timer;
    timer = undefined;
    state.nowMs = (due?.atMs ?? Number.NaN) + lateMs;
    due?.callback();
    return state.nowMs;
  };
  return { ticker, state, seen, fire };
}

test('sets a timer only for the next tick that has an effect', () => {
  const { fire, seen } = setup();
  expect([fire(), fire()]).toEqual([500, 1_000]);
  expect(seen).toEqual([10, 10]);
});

test('catchUp delivers the elapsed ticks, except the one that has an effect', () => {
  const { ticker, state, seen, fire } = setup();
  state.nowMs = 320;
  ticker.catchUp();
  ticker.catchUp();
  expect(seen).toEqual([6]);
  state.nowMs = 505;
  ticker.catchUp();
  expect(seen).toEqual([6, 3]);
  fire(5);
  expect(seen).toEqual([6, 3, 1]);
});

test('every tick is delivered while requests are pending', () => {
  const { ticker, state, seen, fire } = setup();
  state.nowMs = 220;
  state.needsEveryTick = true;
  ticker.plan();
  expect([fire(), fire()]).toEqual([250, 300]);
  expect(seen).toEqual([4, 1, 1]);
});

test('a late timer is reported to Raft', () => {
  const { fire, state } = setup();
  fire(2 * TICK_MS);
  expect(state.lateTimers).toBe(0);
  fire(3 * TICK_MS);
  expect(state.lateTimers).toBe(1);
});

test('a paused follower does not count the pause; a leader sends heartbeats immediately', () => {
  const follower = setup();
  follower.fire(5_000);
  expect(follower.seen).toEqual([1]);
  const leader = setup({ isLeader: true });
  leader.fire(5_000);
  expect(leader.seen).toEqual([10]);
});
