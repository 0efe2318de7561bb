import { expect, test } from 'vitest';
import { MAX_STEP_MS, SizeHistory, type SizeReading } from './size-history.ts';

function reading(atMs: number, monotonicMs = atMs, requestedAtMs = monotonicMs - 50): SizeReading {
  return { atMs, monotonicMs, requestedAtMs, dbSizeBytes: 2, inUseBytes: 1, putBytesPerMs: 1 };
}

test.each([
  ['runs on', 122_000],
  ['stands still', 2_100],
])('discards responses from before a sleep in which the monotonic clock %s', (_, wokeMs) => {
  const history = new SizeHistory();
  history.add(reading(2_000));
  expect(history.add(reading(122_000, wokeMs, 2_050))).toBe(false);
  expect(history.add(reading(124_000, wokeMs + 2_000, 2_050))).toBe(false);
  expect(history.add(reading(126_000, wokeMs + 4_000))).toBe(true);
  expect(history.samples).toMatchObject([
    { atMs: 2_000, putBytesPerMs: 1 },
    { atMs: 126_000, putBytesPerMs: null },
  ]);
});

test('keeps an old response while the polls continue', () => {
  const history = new SizeHistory();
  history.add(reading(2_000));
  expect(history.add(reading(12_000, 12_000, 2_050))).toBe(true);
});

test('keeps four hours without a gap, in a limited number of samples', () => {
  const history = new SizeHistory();
  for (let atMs = 0; atMs <= 5 * 3_600_000; atMs += 2_000) history.add(reading(atMs));
  const times = history.samples.map(({ atMs }) => atMs);
  expect(times[0]).toBe(3_600_000);
  expect(times.length).toBeLessThan(2_000);
  expect(Math.max(...times.slice(1).map((atMs, i) => atMs - (times[i] ?? 0)))).toBeLessThan(
    MAX_STEP_MS,
  );
});
