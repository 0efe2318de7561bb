import { expect, test } from 'vitest';
import { Ticker } from './ticker.ts';

const TICK_MS = 50;

/** A Raft that does something every `every` ticks, and a clock whose timers come as late as a test wants. */
function setup({ every = 10, isLeader = false } = {}) {
  const seen: number[] = [];
  const state = { nowMs: 0, sinceEffect: 0, isWatched: false, hurries: 0 };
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
      hurried: () => {
        state.hurries++;
      },
    },
    isWatched: () => state.isWatched,
    tick,
  });
  ticker.plan();
  /** Runs the next timer, so late. */
  const fire = (lateMs = 0) => {
    const due = timer;
    timer = undefined;
    state.nowMs = (due?.atMs ?? Number.NaN) + lateMs;
    due?.callback();
    return state.nowMs;
  };
  return { ticker, state, seen, fire };
}

test('there is a timer only for the tick that has an effect', () => {
  const { fire, seen } = setup();
  expect([fire(), fire()]).toEqual([500, 1_000]);
  expect(seen).toEqual([10, 10]);
});

test('what comes in finds the ticks counted, but for the one that has an effect', () => {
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

test('whoever waits gets every tick, from now on', () => {
  const { ticker, state, seen, fire } = setup();
  state.nowMs = 220;
  state.isWatched = true;
  ticker.plan();
  expect([fire(), fire()]).toEqual([250, 300]);
  expect(seen).toEqual([4, 1, 1]);
});

test('a process that does not get its time says so', () => {
  const { fire, state } = setup();
  fire(2 * TICK_MS);
  expect(state.hurries).toBe(0);
  fire(3 * TICK_MS);
  expect(state.hurries).toBe(1);
});

test('a follower that did not run holds the silence against nobody; a leader speaks at once', () => {
  const follower = setup();
  follower.fire(5_000);
  expect(follower.seen).toEqual([1]);
  const leader = setup({ isLeader: true });
  leader.fire(5_000);
  expect(leader.seen).toEqual([10]);
});
