import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { systemClock } from './clock.ts';

const DAY_MS = 86_400_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a timer beyond the limit of setTimeout fires on time', () => {
  const fired = vi.fn();
  systemClock.setTimer(60 * DAY_MS, fired);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(fired).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(fired).toHaveBeenCalledOnce();
});

test('a timer beyond the limit of setTimeout can be cancelled after that limit', () => {
  const fired = vi.fn();
  const cancel = systemClock.setTimer(60 * DAY_MS, fired);
  vi.advanceTimersByTime(30 * DAY_MS);
  cancel();
  vi.advanceTimersByTime(60 * DAY_MS);
  expect(fired).not.toHaveBeenCalled();
});

test('a deadline that has passed does not give setTimeout a negative delay', () => {
  // A spy would put the fake timer back when a later test restores all mocks.
  const original = globalThis.setTimeout;
  const set = vi.fn();
  Object.assign(globalThis, { setTimeout: set });
  systemClock.setTimer(-20, () => {});
  Object.assign(globalThis, { setTimeout: original });
  expect(set).toHaveBeenCalledExactlyOnceWith(expect.any(Function), 0);
});
