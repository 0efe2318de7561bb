import { describe, expect, it } from 'vitest';
import {
  INITIAL_WINDOW_BYTES,
  MAX_WINDOW_BYTES,
  MIN_WINDOW_BYTES,
  ReceiveWindow,
  streamWindowBytes,
} from './receive-window.ts';

const PACKET_BYTES = 16 * 1024;

/** Receives a full window per round trip and probes behind it. Returns the size after each round. */
function transfer(roundTripMs: number, megabitsPerSecond: number, rounds: number): number[] {
  const bytesPerMs = megabitsPerSecond * 125;
  const window = new ReceiveWindow();
  window.onRoundTrip(roundTripMs);
  let startMs = 0;
  return Array.from({ length: rounds }, () => {
    const bytes = window.sizeBytes;
    for (let at = 0; at < bytes; at += PACKET_BYTES) {
      window.onData(PACKET_BYTES, startMs + at / bytesPerMs);
    }
    const durationMs = Math.max(roundTripMs, bytes / bytesPerMs);
    window.onProbe(bytes, durationMs);
    startMs += durationMs;
    return window.sizeBytes;
  });
}

describe('the window of a connection', () => {
  it('reaches its limit within five round trips of a fast link', () => {
    expect(transfer(100, 10_000, 5).at(-1)).toBe(MAX_WINDOW_BYTES);
  });

  it.each([
    [20, 20],
    [100, 20],
    [300, 20],
    [200, 2],
  ])('fills a link of %i ms and %i Mbit/s, and queues less than 0.6 s', (roundTripMs, megabits) => {
    const bytesPerMs = megabits * 125;
    for (const sizeBytes of transfer(roundTripMs, megabits, 20).slice(1)) {
      expect(sizeBytes / 2).toBeGreaterThanOrEqual(roundTripMs * bytesPerMs);
      expect(sizeBytes / bytesPerMs - roundTripMs).toBeLessThan(600);
    }
  });

  it('is never smaller than the default of HTTP/2', () => {
    expect(transfer(20, 0.1, 3).at(-1)).toBe(MIN_WINDOW_BYTES);
  });

  it('keeps its size if a ping is late although little data arrived, as after a stall', () => {
    const window = new ReceiveWindow();
    window.onRoundTrip(100);
    window.onProbe(20_000, 2_000);
    expect(window.sizeBytes).toBe(INITIAL_WINDOW_BYTES);
  });
});

it('divides the window of a stream among the watches', () => {
  expect(streamWindowBytes(0)).toBe(MAX_WINDOW_BYTES);
  for (const watches of [1, 3, 8, 100]) {
    expect(watches * streamWindowBytes(watches)).toBeLessThanOrEqual(MAX_WINDOW_BYTES);
  }
  expect(streamWindowBytes(10_000)).toBe(MIN_WINDOW_BYTES);
});
