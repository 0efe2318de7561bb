import { expect, test } from 'vitest';
import { FakeClock } from '../../../base/testing/fake-clock.ts';
import { NOTICE_DELAY_MS, ReleaseTimer } from './release-timer.ts';

function setUp() {
  const clock = new FakeClock();
  const raft = {
    heldSince: undefined as number | undefined,
    told: 0,
    sendWithheld: () => void raft.told++,
  };
  const notices = new ReleaseTimer({
    clock,
    delayMs: NOTICE_DELAY_MS,
    held: () => raft.heldSince,
    release: raft.sendWithheld,
  });
  return { clock, raft, notices };
}

test('followers learn of a commit when no append has taken it along', () => {
  const { clock, raft, notices } = setUp();
  notices.check();
  expect(clock.pendingTimers).toBe(0);
  raft.heldSince = 1;
  notices.check();
  clock.advance(NOTICE_DELAY_MS - 1);
  expect(raft.told).toBe(0);
  clock.advance(1);
  expect(raft.told).toBe(1);
});

test('while appends follow each other they need no notices, and the last one gets its own', () => {
  const { clock, raft, notices } = setUp();
  for (let i = 0; i < 10; i++) {
    raft.heldSince = i;
    notices.check();
    clock.advance(NOTICE_DELAY_MS / 2);
  }
  expect(raft.told).toBe(0);
  clock.advance(2 * NOTICE_DELAY_MS);
  expect(raft.told).toBe(1);
});

test('nothing is told once the node has stopped', () => {
  const { clock, raft, notices } = setUp();
  raft.heldSince = 1;
  notices.check();
  notices.stop();
  clock.advance(10 * NOTICE_DELAY_MS);
  expect(raft.told).toBe(0);
});
