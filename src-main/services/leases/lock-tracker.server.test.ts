// @module-tag full
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inParallel } from '../shared/parallel.ts';
import { LockTracker } from './lock-tracker.ts';

let server: TestMember;
let etcd: EtcdConnection;
let clock: FakeClock;
let tracker: LockTracker;

const grant = async (ID: bigint) => void (await etcd.leaseGrant({ TTL: 600, ID }));
const put = (key: string, lease: bigint, value = '') =>
  etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });

async function update(): Promise<Record<string, string[]>> {
  await clock.advance(1_000);
  await tracker.update();
  return Object.fromEntries(
    tracker
      .list()
      .locks.map(({ kind, name, holder, waiters }) => [
        `${kind} ${Buffer.from(name)}`,
        [holder, ...waiters].map(
          ({ key, isForeign }) => `${isForeign ? '!' : ''}${Buffer.from(key)}`,
        ),
      ]),
  );
}

describe('the lock tracker', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(() => {
    clock = new FakeClock();
    tracker = new LockTracker(etcd, clock);
  });

  it('orders contenders by create revision, and includes other keys that block them', async () => {
    for (const id of [0xa1n, 0xb2n, 0xc3n]) await grant(id);
    await put('/a/inner/c3', 0xc3n);
    await put('/a/b2', 0xb2n);
    await put('/a/a1', 0xa1n);
    await put('election/e/178', 0xb2n, 'the Node.js client writes decimal IDs');
    await put('user.rpc/178', 0xb2n, '10.0.0.1:80');
    await put('/vt/keyspaces/shop/locks/195', 0xc3n, '{"Action":"Reshard"}');
    await put('/not-a-lock/b2', 0xa1n);
    expect(await update()).toEqual({
      'lock /a': ['!/a/inner/c3', '/a/b2', '/a/a1'],
      'lock /a/inner': ['/a/inner/c3'],
      'lock /vt/keyspaces/shop/locks': ['/vt/keyspaces/shop/locks/195'],
      'election election/e': ['election/e/178'],
    });
    expect(tracker.list().locks[0]?.heldMs).toBeNull();
    expect(tracker.list().possible).toMatchObject([
      {
        name: new TextEncoder().encode('user.rpc'),
        holder: { lease: 'b2' },
        lease: { grantedTtl: 600 },
        isPossible: true,
      },
    ]);

    await etcd.leaseRevoke(0xc3n);
    await put('/late/a1', 0xa1n);
    await etcd.deleteRange({ key: Buffer.from('election/e/178') });
    expect(await update()).toEqual({ 'lock /a': ['/a/b2', '/a/a1'], 'lock /late': ['/late/a1'] });
    expect(tracker.list().locks[0]).toMatchObject({ heldMs: 0, lease: { grantedTtl: 600 } });
    for (const id of [0xa1n, 0xb2n]) await etcd.leaseRevoke(id);
    expect(await update()).toEqual({});
  });

  it('reads a bounded number of leases per round, and none while nothing changes', async () => {
    const ids = Array.from({ length: 600 }, (_, i) => 0x1000n + BigInt(i));
    await inParallel(ids, 100, grant);
    const reads = vi.spyOn(etcd, 'leaseTimeToLive');
    const readsOfRound = async () => {
      reads.mockClear();
      await update();
      return reads.mock.calls.filter(([, withKeys]) => withKeys).length;
    };
    expect([await readsOfRound(), tracker.list().checked]).toEqual([500, 500]);
    expect([await readsOfRound(), await readsOfRound()]).toEqual([100, 0]);
    await put('/l/1100', 0x1100n);
    for (let round = 0; round < 6; round++) expect(await readsOfRound()).toBe(100);
    expect(await update()).toEqual({ 'lock /l': ['/l/1100'] });
  });
});
