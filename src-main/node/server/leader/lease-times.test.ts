import { expect, it, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { LiveBackend } from '../../api/testing/live-backend.ts';
import { PeerCalls } from '../peers/peer-calls.ts';
import { LeaseTimes } from './lease-times.ts';

const TERM = 3;

it.each([
  ['a barrier of its own term', { term: TERM, index: 1 }, 0],
  ['no barrier', undefined, 1],
  ['a barrier of an earlier term', { term: TERM - 1, index: 1 }, 1],
  ['a barrier of a later term', { term: TERM + 1, index: 1 }, 1],
  ['a barrier that it has not applied', { term: TERM, index: 100 }, 1],
])(
  'the leader confirms its leadership only if needed for a renewal with %s',
  async (_, barrier, rounds) => {
    const { machine } = new LiveBackend();
    machine.grant(5n);
    const clock = new FakeClock();
    const confirmLeadership = vi.fn(async () => {});
    const times = new LeaseTimes({
      memberId: 1n,
      state: machine.state,
      clock,
      startMs: 0,
      electionTimeoutMs: 1_000,
      requestTimeoutMs: 7_000,
      logger: silentLogger,
      leader: () => 1n,
      calls: new PeerCalls(clock, () => {}),
      confirmLeadership,
      propose: async () => ({ response: {}, revision: 1 }),
    });
    times.promote(TERM);
    expect(await times.renew(5n, barrier)).toBeGreaterThan(0);
    expect(confirmLeadership).toHaveBeenCalledTimes(rounds);
  },
);
