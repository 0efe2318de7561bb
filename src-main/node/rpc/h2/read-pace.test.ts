import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FREE_HALF_REQUEST_BYTES, READ_PAUSE_MS, REFUSALS_BEFORE_PAUSE } from './limits.ts';
import { ReadPace } from './read-pace.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('reading pauses after every few rejected requests', () => {
  const wake = vi.fn();
  const pace = new ReadPace(wake);
  for (let rests = 1; rests <= 3; rests++) {
    for (let i = 1; i < REFUSALS_BEFORE_PAUSE; i++) expect(pace.onRefusal()).toBe(false);
    expect(pace.isPaused).toBe(false);
    expect(pace.onRefusal()).toBe(true);
    expect(pace.isPaused).toBe(true);
    vi.advanceTimersByTime(READ_PAUSE_MS);
    expect(pace.isPaused).toBe(false);
    expect(wake).toHaveBeenCalledTimes(rests);
  }
});

test('reading pauses after each chunk only while incomplete requests are large', () => {
  const pace = new ReadPace(() => {});
  pace.hold(FREE_HALF_REQUEST_BYTES);
  pace.onFullChunk();
  expect(pace.isPaused).toBe(false);
  pace.hold(1);
  pace.onFullChunk();
  expect(pace.isPaused).toBe(true);
  vi.advanceTimersByTime(READ_PAUSE_MS);
  pace.hold(-1);
  pace.onFullChunk();
  expect(pace.isPaused).toBe(false);
});
