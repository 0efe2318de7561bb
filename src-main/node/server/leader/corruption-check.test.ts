import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import type { StateMachine } from '../../apply/types.ts';
import { PeerCalls, replyTo } from '../peers/peer-calls.ts';
import { CorruptionChecker } from './corruption-check.ts';

/** Runs the check on a leader at revision 5 whose only peer returns `peer`. `reads` implement its ReadIndex rounds. */
async function check(peer: { revision: number; hash: number }, reads: (() => Promise<void>)[]) {
  const alarms: bigint[] = [];
  let revision = 5;
  const state = {
    get revision() {
      return revision;
    },
    members: () => [{ ID: 1n }, { ID: 2n }],
    alarms: () => [],
  } as unknown as StateMachine;
  const calls: PeerCalls = new PeerCalls(systemClock, (_to, call) =>
    calls.replies([replyTo(call, { ...peer, compactRevision: 0 })]),
  );
  const checker = new CorruptionChecker({
    memberId: 1n,
    state,
    calls,
    clock: systemClock,
    logger: silentLogger,
    electionTimeoutMs: 100,
    intervalMs: 0,
    isLeader: () => true,
    isReachable: () => true,
    linearizableRead: () => (reads.shift() ?? (() => Promise.reject(new Error('not asked for'))))(),
    hashKv: async (at) => ({
      hash: 7,
      revision,
      hashRevision: at === 0 ? revision : at,
      compactRevision: 0,
    }),
    propose: async (request) => {
      if (request.$case === 'alarm') alarms.push(request.value.memberID);
    },
  });
  const catchUp = async () => {
    revision = 6;
  };
  const done = checker.checkNow();
  return { done, alarms, catchUp };
}

const fine = async () => {};

test("raises an alarm for a peer with a different hash or a revision beyond the leader's", async () => {
  for (const peer of [
    { revision: 5, hash: 8 },
    { revision: 6, hash: 7 },
  ]) {
    const { done, alarms } = await check(peer, [fine, fine]);
    await done;
    expect(alarms).toEqual([2n]);
  }
  const { done, alarms } = await check({ revision: 5, hash: 7 }, [fine, fine]);
  await done;
  expect(alarms).toEqual([]);
});

test('raises no alarm for a peer that is ahead only until the leader catches up', async () => {
  let catchUp = fine;
  const run = await check({ revision: 6, hash: 7 }, [fine, () => catchUp()]);
  catchUp = run.catchUp;
  await run.done;
  expect(run.alarms).toEqual([]);
});

test('raises no alarm for a peer that is ahead if the leader has been deposed', async () => {
  const deposed = () => Promise.reject(new Error('there is another leader'));
  const { done, alarms } = await check({ revision: 6, hash: 7 }, [fine, deposed]);
  await expect(done).rejects.toThrow('another leader');
  expect(alarms).toEqual([]);
});
