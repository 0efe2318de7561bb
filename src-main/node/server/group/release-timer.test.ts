import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { READ_ROUND_DELAY_MS, ReleaseTimer } from './release-timer.ts';

function setUp() {
  const clock = new FakeClock();
  const raft = {
    heldRound: undefined as number | undefined,
    released: 0,
    sendHeldRound: () => void raft.released++,
  };
  const timer = new ReleaseTimer({
    clock,
    held: () => raft.heldRound,
    release: raft.sendHeldRound,
  });
  return { clock, raft, timer };
}

test('releases a round that stays unconfirmed', () => {
  const { clock, raft, timer } = setUp();
  timer.check();
  expect(clock.pendingTimers).toBe(0);
  raft.heldRound = 1;
  timer.check();
  clock.advance(READ_ROUND_DELAY_MS - 1);
  expect(raft.released).toBe(0);
  clock.advance(1);
  expect(raft.released).toBe(1);
});

test('releases no round while rounds are confirmed in time', () => {
  const { clock, raft, timer } = setUp();
  for (let i = 0; i < 10; i++) {
    raft.heldRound = i;
    timer.check();
    clock.advance(READ_ROUND_DELAY_MS / 2);
  }
  expect(raft.released).toBe(0);
  clock.advance(2 * READ_ROUND_DELAY_MS);
  expect(raft.released).toBe(1);
});

test('releases nothing once the node has stopped', () => {
  const { clock, raft, timer } = setUp();
  raft.heldRound = 1;
  timer.check();
  timer.stop();
  clock.advance(10 * READ_ROUND_DELAY_MS);
  expect(raft.released).toBe(0);
});
