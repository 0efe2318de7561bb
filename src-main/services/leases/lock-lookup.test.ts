import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { type RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MAX_LOOKED_UP_KEYS } from './lock-lookup.ts';
import { LockTracker } from './lock-tracker.ts';

/** Looks for a prefix among keys that are each given with their lease. The cluster cannot list its leases. */
function lookFor(prefix: string, keys: [string, bigint][]) {
  const readLeases = new Set<bigint>();
  const etcd = {
    range: async ({ key, rangeEnd, limit }: RangeRequest) => {
      const kvs = keys
        .map(([name, lease]) => KeyValue.create({ key: Buffer.from(name), lease }))
        .filter((kv) => kv.key.compare(key) >= 0 && kv.key.compare(rangeEnd) < 0)
        .sort((a, b) => a.key.compare(b.key));
      const page = kvs.slice(0, limit || undefined);
      const more = page.length < kvs.length;
      return RangeResponse.create({ header: { revision: 9 }, kvs: page, count: kvs.length, more });
    },
    leaseTimeToLive: async (ID: bigint) => {
      readLeases.add(ID);
      const own = keys.filter(([, lease]) => lease === ID).map(([key]) => Buffer.from(key));
      return { ID, TTL: 50, grantedTTL: 60, keys: own };
    },
  } as unknown as EtcdConnection;
  const clock = new FakeClock();
  const tracker = new LockTracker(etcd, clock, undefined, { prefix: Buffer.from(prefix) });
  const update = async () => {
    clock.advance(5_000);
    await tracker.update();
    return tracker.list().locks.map(({ name, waiting }) => `${Buffer.from(name)} ${waiting}`);
  };
  return { tracker, update, readLeases };
}

it.each(['/locks/rep', '/locks/report', '/locks/report/'])(
  'finds a lock by %s, and reads only the leases of its contenders',
  async (prefix) => {
    const { tracker, update, readLeases } = lookFor(prefix, [
      ['/locks/other/c3', 0xc3n],
      ['/locks/report/a1', 0xa1n],
      ['/locks/report/b2', 0xb2n],
    ]);
    expect(await update()).toEqual(['/locks/report 1']);
    expect([...readLeases]).toEqual([0xa1n, 0xb2n]);
    expect(tracker.list().isPartial).toBe(false);
  },
);

it('finds a lock that is taken later, and drops it when it is released', async () => {
  const keys: [string, bigint][] = [];
  const { update } = lookFor('/locks/report', keys);
  expect(await update()).toEqual([]);
  keys.push(['/locks/report/a1', 0xa1n]);
  expect(await update()).toEqual(['/locks/report 0']);
  keys.pop();
  expect(await update()).toEqual([]);
});

it('finds a complete name behind too many other keys, and marks the list as partial', async () => {
  const others = Array.from({ length: MAX_LOOKED_UP_KEYS + 1 }, (_, i): [string, bigint] => [
    `/locks/report-${i}`,
    0n,
  ]);
  const { tracker, update } = lookFor('/locks/report', [...others, ['/locks/report/a1', 0xa1n]]);
  expect(await update()).toEqual(['/locks/report 0']);
  expect(tracker.list().isPartial).toBe(true);
});
