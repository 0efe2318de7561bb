import { expect, it, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { Access, type AccessSettings } from './access.ts';

function setUp(settings: AccessSettings = {}) {
  const clock = new FakeClock();
  const access = new Access(settings, clock);
  const poll = (...durationsMs: number[]): void => {
    for (const ms of durationsMs) {
      clock.advance(5_000);
      access.roundTrip.observe(ms);
    }
  };
  return { clock, access, poll };
}

it('keeps the timeouts of a nearby cluster, even while a member stalls', () => {
  const { access, poll } = setUp();
  poll(250);
  expect(access.timeoutFactor).toBe(1);
  poll(1, 2_900, 2_900);
  expect(access.timeoutFactor).toBe(1);
});

it('lengthens the timeouts when the link stays slow, and shortens them with one fast response', () => {
  expectToCross('timeouts: distant cluster');
  const { access, poll } = setUp();
  poll(1, 2_100, 2_000, 2_300);
  expect(access.timeoutFactor).toBe(8);
  poll(20);
  expect(access.timeoutFactor).toBe(1);
});

it('uses a slow handshake only once the responses have stopped, as after a change of network', () => {
  const { clock, access, poll } = setUp();
  poll(1);
  access.roundTrip.observeHandshake(2_000);
  expect(access.timeoutFactor).toBe(1);
  clock.advance(10_000);
  access.roundTrip.observeHandshake(2_000);
  poll(2_000);
  expect(access.timeoutFactor).toBe(8);
});

it('ignores the shorter handshake steps of a nearby proxy', () => {
  const { access } = setUp();
  access.roundTrip.observeHandshake(1);
  expect(access.roundTrip.ms).toBe(null);
  for (const ms of [300, 2_000, 400]) access.roundTrip.observeHandshake(ms);
  expect(access.roundTrip.ms).toBe(2_000);
  access.roundTrip.observe(2_100);
  expect(access.roundTrip.ms).toBe(2_100);
});

it('forgets the distance when the settings are replaced', () => {
  const { access, poll } = setUp();
  poll(2_000);
  access.replace({});
  expect(access.timeoutFactor).toBe(1);
});

it.each([
  [1_000, 0.2],
  [10_000, 8],
  [60_000, 12],
])('with a configured timeout of %i ms, scales by %f on a distant link', (timeoutMs, factor) => {
  const { access, poll } = setUp({ timeoutMs });
  poll(2_000);
  expect(access.timeoutFactor).toBe(factor);
});

it('extends a running deadline when the distance becomes known, and never shortens it', () => {
  const { clock, access } = setUp();
  const onLate = vi.fn();
  access.deadline(3_000).setTimer(onLate);
  clock.advance(2_000);
  access.roundTrip.observeHandshake(2_000);
  clock.advance(2_000);
  access.roundTrip.observe(1);
  clock.advance(19_999);
  expect(onLate).not.toHaveBeenCalled();
  clock.advance(1);
  expect(onLate).toHaveBeenCalledOnce();
});

it('raises an unscaled timeout to a number of round trips only on a distant link', () => {
  const { access, poll } = setUp();
  poll(2_000);
  expect([access.atLeast(6, 3_000), access.atLeast(6, 60_000)]).toEqual([12_000, 60_000]);
  poll(250);
  expect(access.atLeast(6, 100)).toBe(100);
});
