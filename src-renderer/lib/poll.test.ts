import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { poll } from './poll.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('reads immediately, and pauses from the end of each read until it is stopped', async () => {
  const read = vi.fn(() => new Promise((resolve) => setTimeout(resolve, 300)));
  const stop = poll(read, 100);
  await vi.advanceTimersByTimeAsync(399);
  expect(read).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(read).toHaveBeenCalledTimes(2);
  stop();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(read).toHaveBeenCalledTimes(2);
});

test('waits for the first pause, and does not read if it is stopped before', async () => {
  const [kept, stopped] = [vi.fn(async () => {}), vi.fn(async () => {})];
  const stop = poll(kept, 100, 30);
  poll(stopped, 100, 30)();
  await vi.advanceTimersByTimeAsync(29);
  expect(kept).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect([kept.mock.calls.length, stopped.mock.calls.length]).toEqual([1, 0]);
  stop();
});

test('does not read while the window is hidden, and reads once when it is shown', async () => {
  const document = Object.assign(new EventTarget(), { hidden: true });
  vi.stubGlobal('document', document);
  const read = vi.fn(async () => {});
  const stop = poll(read, 100);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(read).not.toHaveBeenCalled();
  document.hidden = false;
  document.dispatchEvent(new Event('visibilitychange'));
  await vi.advanceTimersByTimeAsync(0);
  expect(read).toHaveBeenCalledTimes(1);
  stop();
});
