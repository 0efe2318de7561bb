import { setImmediate as nextTick } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { LeaseGrantResponse, LeaseService } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { RpcStatus } from '../rpc/status.ts';
import { TestBackend } from './testing/backend.ts';
import { TestCaller } from './testing/call.ts';

function setUp() {
  const backend = new TestBackend();
  backend.timesToLive.set(5n, { ttl: 40, grantedTtl: 60 });
  return { backend, caller: new TestCaller(backend) };
}

describe('leases', () => {
  it('are granted with the requested ID, or a generated one for ID 0', async () => {
    const { backend, caller } = setUp();
    backend.responses.leaseGrant = LeaseGrantResponse.fromPartial({ ID: 9n, TTL: 60 });
    expect(await caller.unary(LeaseService.leaseGrant, { ID: 9n, TTL: 60 })).toMatchObject({
      ID: 9n,
      TTL: 60,
      header: { revision: 10 },
    });
    await caller.unary(LeaseService.leaseGrant, { ID: 0n, TTL: 60 });
    expect(backend.proposed.map(({ value }) => value)).toEqual([
      { ID: 9n, TTL: 60 },
      { ID: 4242n, TTL: 60 },
    ]);
  });

  it('have a short TTL raised to the minimum', async () => {
    const { backend, caller } = setUp();
    await caller.unary(LeaseService.leaseGrant, { ID: 9n, TTL: 1 });
    const TTL = backend.limits.minLeaseTtlSeconds;
    expect(backend.proposed.map(({ value }) => value)).toEqual([{ ID: 9n, TTL }]);
  });

  it('return the revision of their revocation', async () => {
    const { backend, caller } = setUp();
    backend.proposalRevision = 12;
    const response = await caller.unary(LeaseService.leaseRevoke, { ID: 5n });
    expect(response.header?.revision).toBe(12);
  });

  it('report their TTL, and their keys after a second read barrier', async () => {
    const { backend, caller } = setUp();
    const ask = (ID: bigint, keys: boolean) =>
      caller.unary(LeaseService.leaseTimeToLive, { ID, keys });
    expect(await ask(5n, false)).toMatchObject({ TTL: 40, grantedTTL: 60, keys: [] });
    expect(backend.asked).toEqual(['linearizableRead', 'leaseTimeToLive']);
    const { keys } = await ask(5n, true);
    expect(keys.map(String)).toEqual(['attached']);
    expect(backend.asked).toEqual([
      'linearizableRead',
      'leaseTimeToLive',
      'linearizableRead',
      'leaseTimeToLive',
      'linearizableRead',
    ]);
    expect(await ask(6n, true)).toMatchObject({ ID: 6n, TTL: -1, grantedTTL: 0, keys: [] });
  });

  it('are checked over several event-loop ticks for a restricted user', async () => {
    const { backend, caller } = setUp();
    backend.leases = Array.from({ length: 500 }, (_, i) => ({
      id: BigInt(i),
      ttl: 9,
      remainingTtl: 0,
    }));
    vi.spyOn(backend.state.access, 'isRoot').mockReturnValue(false);
    const listed = caller.unary(LeaseService.leaseLeases, {});
    expect(await Promise.race([listed, nextTick('in progress')])).toBe('in progress');
    expect((await listed).leases).toHaveLength(500);
  });

  it('are listed after a read barrier', async () => {
    const { backend, caller } = setUp();
    backend.leases = [
      { id: 1n, ttl: 10, remainingTtl: 0 },
      { id: 2n, ttl: 10, remainingTtl: 0 },
    ];
    const { leases } = await caller.unary(LeaseService.leaseLeases, {});
    expect(leases).toEqual([{ ID: 1n }, { ID: 2n }]);
    expect(backend.asked).toEqual(['linearizableRead']);
  });
});

describe('keepalive', () => {
  it('responds to each request in order, with TTL 0 for an unknown lease', async () => {
    const { caller } = setUp();
    const stream = caller.bidi(LeaseService.leaseKeepAlive);
    for (const ID of [5n, 6n, 5n]) stream.send({ ID });
    stream.halfClose();
    await stream.ended;
    expect(stream.received.map(({ ID, TTL }) => [ID, TTL])).toEqual([
      [5n, 60],
      [6n, 0],
      [5n, 60],
    ]);
    expect(stream.received[0]?.header?.revision).toBe(10);
  });

  it('shares one barrier among the requests that have arrived, and responds in order', async () => {
    const { backend, caller } = setUp();
    const pending: (() => void)[] = [];
    backend.leaseRenew = () => new Promise((resolve) => pending.push(() => resolve(60)));
    const stream = caller.bidi(LeaseService.leaseKeepAlive);
    const ids = Array.from({ length: 100 }, (_, i) => BigInt(i + 1));
    for (const ID of ids) stream.send({ ID });
    stream.halfClose();
    await new Promise(setImmediate);
    expect(pending).toHaveLength(ids.length);
    for (const renew of pending.reverse()) renew();
    await stream.ended;
    expect(backend.asked).toEqual(['linearizableRead']);
    expect(stream.received.map(({ ID }) => ID)).toEqual(ids);
  });

  it('stops reading requests once a full batch is waiting', () => {
    const stream = setUp().caller.bidi(LeaseService.leaseKeepAlive);
    for (let i = 0; i < 5000; i++) stream.send({ ID: 5n });
    expect(stream.paused).toBe(true);
    stream.cancel();
  });

  it('renews no more leases while the response stream is full', async () => {
    const { backend, caller } = setUp();
    const stream = caller.bidi(LeaseService.leaseKeepAlive);
    stream.full = true;
    stream.send({ ID: 5n });
    while (stream.received.length < 1) await new Promise(setImmediate);
    stream.send({ ID: 6n });
    stream.halfClose();
    for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
    expect(backend.asked).toEqual(['linearizableRead', 'leaseRenew 5']);
    stream.drain();
    await stream.ended;
    expect(backend.asked).toEqual([
      'linearizableRead',
      'leaseRenew 5',
      'linearizableRead',
      'leaseRenew 6',
    ]);
  });

  it('finishes when the client cancels while the response stream is full', async () => {
    const { caller } = setUp();
    const stream = caller.bidi(LeaseService.leaseKeepAlive);
    stream.full = true;
    stream.send({ ID: 5n });
    while (stream.received.length < 1) await new Promise(setImmediate);
    stream.cancel();
    await stream.ended;
  });

  it('fails with the error of a failed renewal', async () => {
    const { backend, caller } = setUp();
    backend.failures['leaseRenew 5'] = nodeError('LeaderChanged');
    const stream = caller.bidi(LeaseService.leaseKeepAlive);
    const ended = expect(stream.ended).rejects.toMatchObject({
      status: RpcStatus.UNAVAILABLE,
      message: 'etcdserver: leader changed',
    });
    stream.send({ ID: 5n });
    await ended;
  });
});
