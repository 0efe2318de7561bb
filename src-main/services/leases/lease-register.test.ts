import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { LeaseRegister } from './lease-register.ts';

const OWN = 1n;
const FOREIGN = 2n;

/** Responds as newer etcd versions do to a user who may read only some keys. */
const etcd = {
  leases: async () => ({ leases: [OWN, FOREIGN].map((ID) => ({ ID })) }),
  leaseTimeToLive: async (id: bigint, keys: boolean) => {
    const rule = { code: 'PermissionDenied', outcome: 'refused', elsewhere: false } as const;
    if (keys && id === FOREIGN) throw new RemoteError({ ...rule, endpoint: '' }, 'denied');
    return { TTL: 60, grantedTTL: 60, keys: keys ? [Buffer.from('/app/a')] : [] };
  },
} as unknown as EtcdConnection;

it('LeaseRegister reports the TTL of a lease whose keys the user may not read', async () => {
  const clock = new FakeClock({ startMs: 10_000 });
  const register = new LeaseRegister(etcd, clock, () => false);
  await register.reloadIds();
  await register.read(register.ids(), 'always');
  expect(register.row(OWN)).toMatchObject({ ttl: 60, keyCount: 1 });
  expect(register.row(FOREIGN)).toMatchObject({ ttl: 60, keyCount: null });
});

it('LeaseRegister re-reports a lease that is about to expire, and removes an expired one only once', async () => {
  let ttl = 3;
  const store = {
    leases: async () => ({ leases: [OWN, FOREIGN].map((ID) => ({ ID })) }),
    leaseTimeToLive: async (id: bigint) => ({
      TTL: id === OWN ? ttl : 60,
      grantedTTL: id === OWN && ttl === -1 ? 0 : 60,
      keys: [],
    }),
  } as unknown as EtcdConnection;
  let nowMs = 10_000;
  const register = new LeaseRegister(
    store,
    { nowMs: () => nowMs, setTimer: () => () => {} },
    () => false,
  );
  const read = async () => {
    nowMs += 1_000;
    await register.read(register.ids(), 'never');
    return register.takeChange().rows;
  };
  await register.reloadIds();
  expect(await read()).toEqual([OWN, FOREIGN]);
  ttl = 2;
  expect(await read()).toEqual([OWN]);
  ttl = -1;
  await read();
  expect(register.total).toBe(1);
  // The server still lists it.
  await register.reloadIds();
  expect(register.total).toBe(1);
  register.remove(OWN);
  expect([register.total, register.size]).toEqual([1, 1]);
});

it('LeaseRegister uses the results of a key scan, and reads leases without keys first', async () => {
  const clock = new FakeClock({ startMs: 10_000 });
  const register = new LeaseRegister(etcd, clock, () => false);
  const ids = await register.reloadIds();
  const firstKey = Buffer.from('/app/a');
  register.takeKeys(ids, new Map([[OWN, { keyCount: 2, firstKey }]]));
  expect(register.firstUnread(1)).toEqual([FOREIGN]);
  await register.read(ids, 'never');
  expect(register.row(OWN)).toMatchObject({ ttl: 60, keyCount: 2, firstKey });
  expect(register.row(FOREIGN)).toMatchObject({ ttl: 60, keyCount: 0, firstKey: null });
});

it("LeaseRegister reads a lease's keys less often if reading them is slow", async () => {
  let nowMs = 0;
  const asked: boolean[] = [];
  const keys = Array.from({ length: 1_000 }, () => Buffer.from('k'));
  let isTooSlow = false;
  const store = {
    leases: async () => ({ leases: [{ ID: OWN }] }),
    leaseTimeToLive: async (_id: bigint, withKeys: boolean) => {
      asked.push(withKeys);
      if (withKeys) nowMs += 4_000;
      const rule = { code: 'Timeout', outcome: 'unknown', elsewhere: true, endpoint: '' } as const;
      if (withKeys && isTooSlow) throw new RemoteError(rule, 'no answer in time');
      return { TTL: 600, grantedTTL: 600, keys: withKeys ? keys : [] };
    },
  } as unknown as EtcdConnection;
  const clock = { nowMs: () => nowMs, setTimer: () => () => {} };
  const register = new LeaseRegister(store, clock, () => false);
  await register.reloadIds();
  const readAfter = async (ms: number) => {
    nowMs += ms;
    await register.read([OWN], 'due');
    return asked.splice(0);
  };
  expect(await readAfter(0)).toEqual([true]);
  expect(await readAfter(390_000)).toEqual([false]);
  expect(register.row(OWN)).toMatchObject({ keyCount: 1_000 });
  isTooSlow = true;
  expect(await readAfter(10_000)).toEqual([true, false]);
  expect(await readAfter(390_000)).toEqual([false]);
  expect(register.row(OWN)).toMatchObject({ keyCount: 1_000, grantedTtl: 600 });
});

it("LeaseRegister retries a lease's keys that timed out behind another lease's slow read", async () => {
  let nowMs = 0;
  let areBlocked = true;
  const store = {
    leases: async () => ({ leases: [OWN, FOREIGN].map((ID) => ({ ID })) }),
    leaseTimeToLive: async (id: bigint, withKeys: boolean) => {
      const rule = { code: 'Timeout', outcome: 'unknown', elsewhere: true, endpoint: '' } as const;
      if (withKeys && (areBlocked || id === OWN)) throw new RemoteError(rule, 'no answer in time');
      return { TTL: 600, grantedTTL: 600, keys: withKeys ? [Buffer.from('/a')] : [] };
    },
  } as unknown as EtcdConnection;
  const clock = { nowMs: () => nowMs, setTimer: () => () => {} };
  const register = new LeaseRegister(store, clock, () => false);
  const ids = await register.reloadIds();
  await register.read(ids, 'due');
  expect(register.keyCount(FOREIGN)).toBeNull();
  areBlocked = false;
  nowMs += 20_000;
  await register.read(ids, 'due');
  expect([register.keyCount(OWN), register.keyCount(FOREIGN)]).toEqual([null, 1]);
});
