import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { LeaseKeepAliveResponse, LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import { call, type GrpcClients } from '../compat/support/grpc.ts';
import { bytes } from '../compat/support/ops.ts';
import { type ClusterOptions, ROOT, TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

/** Starts a cluster for one test. The tests mostly wait, so they run concurrently. */
async function start({ onTestFinished }: TestContext, options: ClusterOptions = {}) {
  const cluster = await TestCluster.start({ count: 3, fastElections: true, ...options });
  onTestFinished(() => cluster.dispose());
  return cluster;
}

async function secondsLeft({ clients }: TestMember, ID: bigint): Promise<number> {
  const response = await call<LeaseTimeToLiveResponse>((...rest) =>
    clients.lease.leaseTimeToLive({ ID, keys: false }, ...rest),
  );
  return response.TTL;
}

/** Renews once on a new stream. Returns the TTL, or undefined if the call failed. */
function renew(clients: GrpcClients, ID: bigint): Promise<number | undefined> {
  return new Promise((resolve) => {
    const stream = clients.lease.leaseKeepAlive();
    stream.on('data', ({ TTL }: LeaseKeepAliveResponse) => {
      resolve(TTL);
      stream.end();
    });
    stream.on('error', () => resolve(undefined));
    stream.on('end', () => resolve(undefined));
    stream.write({ ID });
  });
}

async function countAt({ clients }: TestMember, key: string): Promise<number> {
  return (await clients.range({ key: bytes(key), serializable: true })).count;
}

/**
 * Puts a key with a new two-second lease, and returns when the lease was requested. Retries, because on a busy machine
 * the lease may expire before the put.
 */
function putOnLease(clients: GrpcClients, id: bigint, key: string): Promise<number> {
  return until('a key on a lease', async () => {
    const askedAtMs = performance.now();
    try {
      await clients.grant(id, 2);
      await clients.put({ key: bytes(key), lease: id });
      return askedAtMs;
    } catch {
      await clients.revoke(id).catch(() => {});
      return undefined;
    }
  });
}

/**
 * Renews a two-second lease while the leader is paused and after it resumes. Returns false if the lease expired
 * legitimately, because a busy machine may go two seconds without a renewal.
 */
async function outlivesPause(cluster: TestCluster, id: bigint): Promise<boolean> {
  const old = await cluster.leader();
  const others = cluster.others(old);
  const { clients } = others[0] as TestMember;
  await putOnLease(clients, id, `pl/${id}`);

  // The new leader resets the lease to its full TTL.
  let renewedAtMs = performance.now();
  old.signal('SIGSTOP');
  await cluster.leader(others);
  const paused = performance.now();
  let renewals = 0;
  let hasLapsed = false;
  const renewUntil = (what: string, holds: () => boolean | Promise<boolean>) =>
    until(what, async () => {
      if (hasLapsed) return true;
      const isSo = await holds();
      const askedAtMs = performance.now();
      const ttl = await renew(clients, id);
      hasLapsed = ttl === 0 && performance.now() - renewedAtMs > 2_000;
      if (ttl === undefined || hasLapsed) return hasLapsed;
      expect(ttl).toBe(2);
      renewedAtMs = askedAtMs;
      renewals++;
      return isSo;
    });
  // Continues well past the expiry according to the paused leader.
  await renewUntil('renewals', () => performance.now() - paused > 4_000);
  old.signal('SIGCONT');
  await renewUntil('renewals', () => performance.now() - paused > 6_000 && renewals > 3);
  for (const member of cluster.members) {
    // The paused member has to catch up first.
    await renewUntil('the key is there', async () => (await countAt(member, `pl/${id}`)) === 1);
  }
  return !hasLapsed;
}

test.concurrent('a leader that resumes after a pause does not expire a lease that was renewed meanwhile', {
  ...inFull,
}, async (context) => {
  const cluster = await start(context);
  let outlived = 0;
  for (let id = 7600n; id < 7606n && outlived < 3; id++) {
    if (await outlivesPause(cluster, id)) outlived++;
  }
  expect(outlived).toBe(3);
});

test.concurrent('leases expire under the new leader after a leader is killed, and not before their TTL', {
  ...inFull,
}, async (context) => {
  const cluster = await start(context);
  const old = await cluster.leader();
  const others = cluster.others(old);
  const { clients } = others[0] as TestMember;
  const LEASES = 200;
  let granted = 0;
  for (let i = 0; i < LEASES; i++) {
    granted = await putOnLease(clients, BigInt(7_700 + i), `kl/${i}`);
  }
  await clients.put({ key: bytes('kl-kept') });
  await old.kill();
  await cluster.leader(others);
  const range = {
    key: bytes('kl/'),
    rangeEnd: bytes('kl0'),
    serializable: true,
    countOnly: true,
  };
  const left = async () => (await clients.range(range)).count;
  const last = BigInt(7_700 + LEASES - 1);
  // A leader change does not shorten leases, so the last lease lives for at least two seconds.
  await until('the last key expires', async () => {
    const { count } = await clients.range({ key: bytes(`kl/${LEASES - 1}`), serializable: true });
    return count === 0 || undefined;
  });
  expect(performance.now() - granted).toBeGreaterThan(2_000);
  await until('all keys expire', async () => (await left()) === 0 || undefined);
  expect(await renew(clients, last)).toBe(0);
  expect(await countAt(others[0] as TestMember, 'kl-kept')).toBe(1);
});

/** Node seconds per real second. Must match support/fast-node.mjs. */
const SPEED = 60;

test.concurrent('a checkpoint keeps a leader change from resetting the TTL of a long lease', {
  ...inFull,
}, async (context) => {
  const cluster = await start(context, {
    main: join(ROOT, 'test/robustness/support/fast-node.mjs'),
    // These are in node time. The election timeout is half a real second.
    flags: ['--heartbeat-interval', '3000', '--election-timeout', '30000'],
  });
  const TTL = 3_600;
  const CHECKPOINT_SECONDS = 300;
  const first = await cluster.leader();
  await first.clients.grant(7800n, TTL);
  await first.clients.put({ key: bytes('long'), lease: 7800n });
  // Waits until the first checkpoint has been written and replicated.
  const used = CHECKPOINT_SECONDS + SPEED;
  await until('a checkpoint', async () => (await secondsLeft(first, 7800n)) < TTL - used);
  await first.kill();
  const second = await cluster.leader(cluster.others(first));
  const left = await until('the TTL of the lease', () =>
    secondsLeft(second, 7800n).catch(() => undefined),
  );
  expect(left).toBeLessThan(TTL - CHECKPOINT_SECONDS + 2 * SPEED);
  expect(left).toBeGreaterThan(TTL - CHECKPOINT_SECONDS - 20 * SPEED);

  // A renewal clears the checkpoint before it responds, so the next leader sees the renewal.
  await first.start();
  const renewed = () => renew(second.clients, 7800n);
  expect(await until('a renewal', renewed)).toBe(TTL);
  await second.kill();
  const third = await cluster.leader(cluster.others(second));
  const after = await until('the TTL of the lease', () =>
    secondsLeft(third, 7800n).catch(() => undefined),
  );
  expect(after).toBeGreaterThan(TTL - CHECKPOINT_SECONDS + 2 * SPEED);
  expect(await countAt(third, 'long')).toBe(1);
});
