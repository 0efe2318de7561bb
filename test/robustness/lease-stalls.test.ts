/** Freezes a real follower inside an apply. The simulator checks the same in test/sim/frozen-member.ts. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, type TestContext, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TxnRequest } from '#proto/etcd/rpc.ts';
import { bytes } from '../compat/support/ops.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

const KEYS = 20_000;
const KEYS_PER_TXN = 2_000;
const ALL = { key: bytes('bulk/'), rangeEnd: bytes('bulk0') };
/** The shortest apply in which the follower can be frozen reliably. */
const MIN_APPLY_MS = 1_500;
const FREEZE_MS = 20_000;
const TTL_SECONDS = 15;
/** The time from the follower's resumption to the deadline of the lease. */
const DEADLINE_AFTER_MS = 1_000;
/** Allows for a busy machine. If the freeze counts as work, the lease is about FREEZE_MS late. */
const MAX_LATE_MS = 3_000;

async function startFilled({ onTestFinished }: TestContext): Promise<TestCluster> {
  const cluster = await TestCluster.start({ count: 3, flags: [`--max-txn-ops=${KEYS_PER_TXN}`] });
  onTestFinished(() => cluster.dispose());
  for (let first = 0; first < KEYS; first += KEYS_PER_TXN) {
    const success = Array.from({ length: KEYS_PER_TXN }, (_, i) => ({
      request: { $case: 'requestPut' as const, value: { key: bytes(`bulk/${first + i}`) } },
    }));
    await cluster.at(0).clients.txn({ success });
  }
  return cluster;
}

/** Returns a write whose apply scans all keys `scans` times. */
function longWrite(scans: number): TxnRequest {
  const compare = Array.from({ length: scans }, () => ({
    ...ALL,
    targetUnion: { $case: 'version' as const, value: 1n },
  }));
  const put = { request: { $case: 'requestPut' as const, value: { key: bytes('written') } } };
  return TxnRequest.fromPartial({ compare, success: [put] });
}

/** Finds a write that takes this machine long enough, and returns it with its duration. */
async function calibrate(leader: TestMember): Promise<{ write: TxnRequest; tookMs: number }> {
  for (let scans = 16; ; scans *= 2) {
    const write = longWrite(scans);
    const startedMs = performance.now();
    expect((await leader.clients.txn(write)).succeeded).toBe(true);
    const tookMs = performance.now() - startedMs;
    if (tookMs >= MIN_APPLY_MS) return { write, tookMs };
  }
}

async function countAt({ clients }: TestMember, key: string): Promise<number> {
  return (await clients.range({ key: bytes(key), serializable: true })).count;
}

test('a follower that is paused inside a long apply does not keep a dead lease alive', {
  ...inFull,
  timeout: 180_000,
}, async (context) => {
  const cluster = await startFilled(context);
  const leader = await cluster.leader();
  const follower = cluster.others(leader)[0] as TestMember;
  const { write, tookMs } = await calibrate(leader);
  // A linearizable read waits until the follower has applied the earlier writes.
  await until('the follower catches up', () => follower.clients.revision().catch(() => undefined));

  const written = leader.clients.txn(write);
  await sleep(tookMs / 4);
  // A follower that is inside the apply cannot serve even a serializable read.
  const probe = countAt(follower, 'written').catch(() => {});
  const state = await Promise.race([probe.then(() => 'idle'), sleep(tookMs / 8, 'applying')]);
  follower.signal('SIGSTOP');
  let deadlineMs: number;
  try {
    const frozen = sleep(FREEZE_MS);
    const grantDue = sleep(FREEZE_MS + DEADLINE_AFTER_MS - TTL_SECONDS * 1_000);
    expect(state).toBe('applying');
    await Promise.all([written, grantDue]);
    await leader.clients.grant(7900n, TTL_SECONDS);
    deadlineMs = performance.now() + TTL_SECONDS * 1_000;
    await leader.clients.put({ key: bytes('lock'), lease: 7900n });
    await frozen;
    expect(await countAt(leader, 'lock')).toBe(1);
  } finally {
    follower.signal('SIGCONT');
  }

  await until('the lease expires', async () => (await countAt(leader, 'lock')) === 0 || undefined);
  expect(performance.now() - deadlineMs).toBeLessThan(MAX_LATE_MS);
  expect(await cluster.leader()).toBe(leader);
});
