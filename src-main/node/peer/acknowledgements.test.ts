import { PassThrough } from 'node:stream';
import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Acknowledger, PROGRESS_BYTES, StallDetector } from './acknowledgements.ts';

/** Sends a frame at each interval. Returns true if the connection survives. */
async function survives(
  intervalMs: number,
  receive?: (acknowledger: Acknowledger) => void,
): Promise<boolean> {
  const clock = new FakeClock();
  const socket = new PassThrough().on('error', () => {});
  const detector = new StallDetector(socket, clock, 5_000);
  const acknowledger = receive && new Acknowledger(socket, clock);
  for (let i = 0; i < 20; i++) {
    await tick();
    clock.advance(intervalMs);
    detector.sent();
    if (acknowledger !== undefined) receive?.(acknowledger);
  }
  return !socket.destroyed;
}

test.each([500, 2_100, 60_000])(
  'keeps a connection that delivers a frame every %i ms',
  async (ms) => {
    expect(await survives(ms, (acknowledger) => acknowledger.received(30, 1))).toBe(true);
  },
);

test('keeps a slow connection during a large frame', async () => {
  expect(await survives(1_000, (one) => one.received(PROGRESS_BYTES / 2, 0))).toBe(true);
});

test('closes a connection that never gets its first acknowledgement', async () => {
  expect(await survives(1_000)).toBe(false);
});

test('closes a connection that delivers nothing', async () => {
  expect(await survives(1_000, () => {})).toBe(false);
});

test('closes a connection whose heartbeats disappear into an incomplete frame', async () => {
  expect(await survives(1_000, (acknowledger) => acknowledger.received(300, 0))).toBe(false);
});
