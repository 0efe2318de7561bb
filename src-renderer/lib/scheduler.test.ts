import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Scheduler } from './scheduler.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

function counting() {
  const run = vi.fn();
  return { scheduler: new Scheduler(run, 50), runs: () => run.mock.calls.length };
}

it('runs once, after the delay of the last call', () => {
  const { scheduler, runs } = counting();
  scheduler.schedule();
  vi.advanceTimersByTime(49);
  scheduler.schedule(200);
  vi.advanceTimersByTime(199);
  expect([runs(), scheduler.isPending]).toEqual([0, true]);
  vi.advanceTimersByTime(1);
  expect([runs(), scheduler.isPending]).toEqual([1, false]);
});

it('does not run after it is cancelled', () => {
  const { scheduler, runs } = counting();
  scheduler.schedule();
  scheduler.cancel();
  vi.runAllTimers();
  expect([runs(), scheduler.isPending]).toEqual([0, false]);
});

it('runs immediately, and only once, for each input that is not part of a burst', () => {
  const { scheduler, runs } = counting();
  scheduler.runOrDebounce();
  expect([runs(), scheduler.isPending]).toEqual([1, false]);
  vi.advanceTimersByTime(50);
  scheduler.runOrDebounce();
  expect(runs()).toBe(2);
  vi.runAllTimers();
  expect(runs()).toBe(2);
});

it('runs only for the first and the last input of a burst', () => {
  const { scheduler, runs } = counting();
  for (let input = 0; input < 100; input++) {
    scheduler.runOrDebounce();
    vi.advanceTimersByTime(49);
  }
  expect([runs(), scheduler.isPending]).toEqual([1, true]);
  vi.advanceTimersByTime(1);
  expect(runs()).toBe(2);
});
