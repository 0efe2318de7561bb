import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import type { OrphanCheck } from '#contract/leases/leases.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { leaseToHex } from '../shared/ids.ts';
import { inParallel } from '../shared/parallel.ts';
import { lastItem } from '../testing/last-item.ts';
import { LeaseInspector } from './leases.ts';

describe('LeaseInspector with many leases', inFull, () => {
  let server: TestMember;
  let etcd: EtcdConnection;
  let leases: LeaseInspector;
  const left = async () => (await etcd.leases()).leases.length;
  const grant = async (count: number) => {
    const ids: bigint[] = [];
    for (let i = 0; i < count; i++) ids.push((await etcd.leaseGrant({ ID: 0n, TTL: 600 })).ID);
    return { ids, input: { clusterId: 'c', ids: ids.map((id) => leaseToHex(id) as string) } };
  };

  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
    leases = new LeaseInspector(etcd, systemClock);
  });
  afterAll(async () => {
    leases?.dispose();
    etcd?.dispose();
    await server?.dispose();
  });

  it('revokes them together, and ignores one that is already gone', async () => {
    const { ids, input } = await grant(200);
    await etcd.leaseRevoke(ids[3] as bigint);
    expect(await leases.revoke(input)).toEqual({ revoked: 199 });
    expect(await left()).toBe(0);
  });

  it('revokes the others if one revocation is denied, and reports the error', async () => {
    const { ids, input } = await grant(200);
    const revoke = etcd.leaseRevoke.bind(etcd);
    const rule = { code: 'PermissionDenied', outcome: 'refused', elsewhere: false } as const;
    etcd.leaseRevoke = async (id) => {
      if (id === ids[3]) throw new RemoteError({ ...rule, endpoint: '' }, 'permission denied');
      await revoke(id);
    };
    await expect(leases.revoke(input)).rejects.toMatchObject({ code: 'PermissionDenied' });
    expect(await left()).toBe(1);
  });

  it('finds leases without keys by scanning the keys, not with a call per lease', async () => {
    const ids = Array.from({ length: 1_200 }, (_, i) => BigInt(i + 1));
    await inParallel(ids, 64, async (ID) => {
      await etcd.leaseGrant({ ID, TTL: 600 });
    });
    for (const [i, lease] of [7n, 7n, 9n, 0n].entries()) {
      await etcd.put({ key: Buffer.from(`/k${i}`), lease });
    }
    let calls = 0;
    const ask = etcd.leaseTimeToLive.bind(etcd);
    etcd.leaseTimeToLive = (...lease) => {
      calls += 1;
      return ask(...lease);
    };
    const found = await lastItem<OrphanCheck>((sink) => leases.orphans(sink));
    const total = await left();
    expect(found).toEqual({ checked: total, total, orphans: total - 2, isDone: true });
    expect(calls).toBe(0);
  });
});
