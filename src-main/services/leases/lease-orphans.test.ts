import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { OrphanCheck } from '#contract/leases/leases.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { checkOrphans } from './lease-orphans.ts';
import { LeaseRegister } from './lease-register.ts';

const KEYS = new Map([
  [1n, [Buffer.from('held')]],
  [2n, []],
  [3n, []],
]);
/** Revoked after the list of ids was read. */
const REVOKED = 4n;

const etcd = {
  leases: async () => ({ leases: [...KEYS.keys(), REVOKED].map((ID) => ({ ID })) }),
  leaseTimeToLive: async (id: bigint) =>
    id === REVOKED
      ? { TTL: -1, grantedTTL: 0, keys: [] }
      : { TTL: 60, grantedTTL: 60, keys: KEYS.get(id) },
} as unknown as EtcdConnection;

it('checkOrphans does not count a revoked lease as checked or as an orphan', async () => {
  const clock = new FakeClock({ startMs: 10_000 });
  const reports: OrphanCheck[] = [];
  await new Promise<void>((resolve, reject) => {
    checkOrphans(
      etcd,
      new LeaseRegister(etcd, clock, () => false),
      {
        push: (item) => reports.push(item),
        end: (error) => (error === undefined ? resolve() : reject(error)),
      },
      () => {},
    );
  });
  expect(reports).toEqual([{ checked: 3, total: 3, orphans: 2, isDone: true }]);
});
