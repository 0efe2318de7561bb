import { describe, expect, it } from 'vitest';
import { LockService } from '#proto/etcd/v3lock.ts';
import { nodeError } from '../errors.ts';
import { RpcStatus } from '../rpc/status.ts';
import { TestCaller } from './testing/call.ts';
import { LiveBackend } from './testing/live-backend.ts';

/** Runs all pending callbacks by waiting one event-loop tick. */
const settle = () => new Promise((resolve) => setImmediate(resolve));

function setUp(leases: bigint[] = []) {
  const backend = new LiveBackend();
  const stopping = new AbortController();
  const caller = new TestCaller(backend, { stopping: stopping.signal });
  for (const id of leases) backend.machine.grant(id);
  /** The leases that acquired the lock, in order. */
  const acquired: bigint[] = [];
  const lock = (lease: bigint, name = 'l', metadata = {}) => {
    const abort = new AbortController();
    const request = { name: Buffer.from(name), lease };
    const response = caller.unary(LockService.lock, request, metadata, abort.signal);
    response.then(
      () => acquired.push(lease),
      () => {},
    );
    return { response, cancel: () => abort.abort() };
  };
  const unlock = (key: string) => caller.unary(LockService.unlock, { key: Buffer.from(key) });
  return { backend, caller, lock, unlock, acquired, stopping };
}

describe('a lock', () => {
  it('is a key built from its name and lease, created without a read barrier', async () => {
    const { backend, lock, unlock } = setUp([0x1abn]);
    const { header, key } = await lock(0x1abn).response;
    expect(key.toString()).toBe('l/1ab');
    expect(header).toMatchObject({ revision: 2, memberId: 22n });
    expect(backend.machine.range('l/', 'l0').kvs[0]).toMatchObject({ lease: 0x1abn });
    expect(backend.quorumReads).toBe(0);
    expect((await unlock('l/1ab')).header?.revision).toBe(3);
    expect(backend.machine.read('l/', 'l0')).toEqual([]);
  });

  it('gets a 60-second lease if the caller passes none', async () => {
    const { backend, lock } = setUp();
    const { key } = await lock(0n).response;
    const [lease] = backend.state.leases();
    expect(lease?.ttl).toBe(60);
    expect(key.toString()).toBe(`l/${lease?.id.toString(16)}`);
  });

  it('is acquired again immediately by the lease that holds it', async () => {
    const { lock } = setUp([1n]);
    const first = await lock(1n).response;
    expect(await lock(1n).response).toEqual(first);
  });

  it('is handed over in the order of arrival, waking one candidate each time', async () => {
    const leases = [1n, 2n, 3n, 4n, 5n, 6n];
    const { backend, lock, unlock, acquired } = setUp(leases);
    for (const lease of leases) {
      lock(lease);
      await settle();
    }
    expect(acquired).toEqual([1n]);
    expect(backend.state.hub.watcherCount).toBe(5);
    for (const lease of leases) {
      const before = backend.quorumReads;
      await unlock(`l/${lease}`);
      await settle();
      expect(acquired).toEqual(leases.slice(0, Number(lease) + 1));
      expect(backend.quorumReads - before).toBeLessThanOrEqual(1);
    }
    expect(backend.state.hub.watcherCount).toBe(0);
  });

  it('skips a waiter that cancelled in the middle of the queue', async () => {
    const { backend, lock, unlock, acquired } = setUp([1n, 2n, 3n]);
    lock(1n);
    await settle();
    const second = lock(2n);
    await settle();
    lock(3n);
    await settle();
    second.cancel();
    await settle();
    expect(backend.machine.read('l/', 'l0')).toEqual(['l/1=', 'l/3=']);
    expect(acquired).toEqual([1n]);
    await unlock('l/1');
    await settle();
    expect(acquired).toEqual([1n, 3n]);
  });

  it('leaves no key if the call is cancelled while the key is created', async () => {
    const { backend, lock } = setUp([1n]);
    const call = lock(1n);
    backend.beforeApply = () => call.cancel();
    await expect(call.response).rejects.toMatchObject({ status: RpcStatus.CANCELLED });
    expect(backend.machine.read('l/', 'l0')).toEqual([]);
  });

  it('stays with its holder when the holder cancels a repeated call', async () => {
    const { backend, lock } = setUp([1n]);
    await lock(1n).response;
    const again = lock(1n);
    backend.beforeApply = () => again.cancel();
    await again.response;
    expect(backend.machine.read('l/', 'l0')).toEqual(['l/1=']);
  });

  it('fails for a waiter whose lease was revoked, even if the ID is granted again', async () => {
    const { backend, lock, unlock } = setUp([1n, 2n]);
    await lock(1n).response;
    const { response } = lock(2n);
    await settle();
    backend.machine.do('leaseRevoke', { ID: 2n });
    // A new lease with the same ID does not restore the old position in the queue.
    backend.machine.grant(2n);
    backend.machine.put('l/2', '', { lease: 2n });
    await unlock('l/1');
    await expect(response).rejects.toMatchObject({
      status: RpcStatus.UNKNOWN,
      message: 'mutex: session is expired',
    });
  });

  it('removes a waiter whose read of the queue fails', async () => {
    const { backend, lock } = setUp([1n, 2n]);
    await lock(1n).response;
    backend.readFailure = nodeError('Timeout');
    await expect(lock(2n).response).rejects.toMatchObject({
      status: RpcStatus.UNKNOWN,
      message: 'etcdserver: request timed out',
    });
    expect(backend.machine.read('l/', 'l0')).toEqual(['l/1=']);
  });

  it('fails its waiters and removes their keys when the server stops', async () => {
    const { backend, lock, stopping } = setUp([1n, 2n, 3n]);
    await lock(1n).response;
    const waiting = lock(2n);
    await settle();
    stopping.abort();
    const stopped = { status: RpcStatus.UNAVAILABLE, message: 'etcdserver: server stopped' };
    await expect(waiting.response).rejects.toMatchObject(stopped);
    await expect(lock(3n).response).rejects.toMatchObject(stopped);
    expect(backend.machine.read('l/', 'l0')).toEqual(['l/1=']);
  });

  it('rejects an unknown lease, an empty key and an oversized name', async () => {
    const { backend, lock, unlock } = setUp();
    const refused = async (response: Promise<unknown>, message: string) =>
      expect(response).rejects.toMatchObject({ status: RpcStatus.UNKNOWN, message });
    await refused(lock(77n).response, 'etcdserver: requested lease not found');
    await refused(unlock(''), 'etcdserver: key is not provided');
    const name = 'x'.repeat(backend.limits.maxRequestBytes);
    await refused(lock(1n, name).response, 'etcdserver: request is too large');
  });

  it('is rejected without a Raft leader if the client requires one', async () => {
    const { backend, lock } = setUp([1n]);
    backend.status = () => ({ ...LiveBackend.prototype.status.call(backend), leader: 0n });
    await expect(lock(1n, 'l', { hasleader: 'true' }).response).rejects.toMatchObject({
      status: RpcStatus.UNAVAILABLE,
      message: 'etcdserver: no leader',
    });
  });
});
