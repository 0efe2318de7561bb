import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { LeaseCheck } from '../keys/bulk/lease-check.ts';
import { requireUndoable } from '../keys/edit-undo.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { LeaseRegister } from './lease-register.ts';
import { LeaseInspector } from './leases.ts';

function serverWith(TTL: number, grantedTTL: number): EtcdConnection {
  return {
    leases: async () => ({ leases: [{ ID: 7n }] }),
    leaseTimeToLive: async () => ({ TTL, grantedTTL, keys: [] }),
    range: async () => ({ kvs: [] }),
  } as unknown as EtcdConnection;
}

it.each([
  [5, 60, { ttl: 5, grantedTtl: 60 }],
  [0, 60, { ttl: 0, grantedTtl: 60 }],
  [-1, 60, { ttl: 0, grantedTtl: 60, overdueSeconds: 1 }],
  [-10, 4, { ttl: 0, grantedTtl: 4, overdueSeconds: 10 }],
  [-1, 0, null],
])('every reader agrees about a lease with TTL %d of %d', async (TTL, grantedTTL, time) => {
  const etcd = serverWith(TTL, grantedTTL);
  const isGone = time === null;
  expect(leaseTimeOf({ TTL, grantedTTL })).toEqual(time);
  expect(await new LeaseCheck(etcd).isExpired(7n)).toBe(isGone);

  const deletion = {
    key: Buffer.from('/a'),
    revision: 5,
    written: null,
    formerLease: 7n,
  };
  const refusal = await requireUndoable(etcd, deletion).catch((error: unknown) => error);
  expect(refusal).toEqual(
    isGone ? expect.objectContaining({ code: 'FailedPrecondition' }) : undefined,
  );

  const register = new LeaseRegister(etcd, new FakeClock(), () => false);
  await register.read(await register.reloadIds(), 'never');
  expect(register.total).toBe(isGone ? 0 : 1);
  expect(register.row(7n)).toMatchObject(time ?? { ttl: -1 });
});

it('rejects the renewal of an overdue lease instead of waiting for its revocation', async () => {
  const leases = new LeaseInspector(serverWith(-10, 4), new FakeClock());
  await expect(leases.renew({ clusterId: 'c', id: '7' })).rejects.toMatchObject({
    code: 'FailedPrecondition',
    message: expect.stringContaining('overdue by 10 s'),
  });
  leases.dispose();
});
