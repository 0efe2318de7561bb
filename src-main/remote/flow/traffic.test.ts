import { setImmediate as nextTick } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Traffic } from './traffic.ts';

const STEP_MS = 250;
const NEVER = Number.NEGATIVE_INFINITY;

/** Starts a deadline of one second, next to one connection. */
function start(progressAtMs?: (nowMs: number) => number) {
  const clock = new FakeClock();
  const traffic = new Traffic(clock);
  const flow = {
    transferAtMs: NEVER,
    responseAtMs: NEVER,
    clearedAtMs: NEVER,
    drainingSilenceMs: 0,
    poll() {},
  };
  traffic.flows.add(flow);
  const startMs = clock.nowMs();
  let lateAfterMs: number | null = null;
  const onLate = () => {
    lateAfterMs = clock.nowMs() - startMs;
  };
  const progress = progressAtMs && (() => startMs + progressAtMs(clock.nowMs() - startMs));
  const cancel = traffic.setDeadline(1_000, onLate, progress);
  /** Returns when the deadline expired, or null. `onStep` receives the time at the end of each step. */
  const run = async (ms: number, onStep = (_atMs: number): void => {}) => {
    for (let passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
      onStep(clock.nowMs() + STEP_MS);
      await clock.advance(STEP_MS);
      for (let tick = 0; tick < 3; tick++) await nextTick();
    }
    return lateAfterMs;
  };
  const transfer = (atMs: number): void => {
    flow.transferAtMs = atMs;
  };
  return { clock, flow, cancel, run, transfer };
}

describe('a deadline', () => {
  it('expires on time on a silent link', async () => {
    expect(await start().run(2_000)).toBe(1_000);
  });

  it('runs only once the transfer in front of the response has stopped', async () => {
    const { run, transfer } = start();
    expect(await run(60_000, transfer)).toBeNull();
    expect(await run(2_000)).toBe(61_000);
  });

  it('expires during a transfer whose pings have prompt responses', async () => {
    const { run, transfer, flow } = start();
    const lateAfterMs = await run(3_000, (atMs) => {
      transfer(atMs);
      flow.clearedAtMs = atMs - 100;
    });
    expect(lateAfterMs).toBeLessThanOrEqual(1_250);
    expect(lateAfterMs).toBeGreaterThanOrEqual(1_000);
  });

  it('waits behind a large response that overtook the expected one', async () => {
    const { run, transfer, flow, clock } = start();
    flow.clearedAtMs = clock.nowMs() + 1;
    expect(await run(8_000, transfer)).toBeNull();
    flow.clearedAtMs = clock.nowMs();
    expect(await run(STEP_MS, transfer)).toBeGreaterThan(8_000);
  });

  it("starts again with each of the call's own steps", async () => {
    expect(await start((nowMs) => Math.min(nowMs, 10_000)).run(12_000)).toBe(11_000);
  });

  it('lets a response that arrived during an event-loop stall cancel it', async () => {
    const { run, cancel, clock } = start();
    await run(750);
    clock.setTimer(STEP_MS, () => setImmediate(cancel));
    expect(await run(2_000)).toBeNull();
  });
});
