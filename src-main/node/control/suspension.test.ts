import { expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { followSuspensions } from './suspension.ts';

it('reports a suspension before any timer has fired, and none while the timers are punctual', () => {
  const clock = new FakeClock();
  let sleptMs = 0;
  const sleepy = { nowMs: () => clock.nowMs() + sleptMs, setTimer: clock.setTimer.bind(clock) };
  const lastResumedMs = followSuspensions(sleepy, silentLogger);
  clock.advance(60_000);
  expect(lastResumedMs()).toBe(Number.NEGATIVE_INFINITY);
  sleptMs = 120_000;
  const wokeAtMs = sleepy.nowMs();
  expect(lastResumedMs()).toBe(wokeAtMs);
  clock.advance(60_000);
  expect(lastResumedMs()).toBe(wokeAtMs);
});
