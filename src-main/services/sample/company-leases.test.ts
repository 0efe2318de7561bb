import { expect, test } from 'vitest';
import type { EtcdConnection } from '#remote/connection.ts';
import type { LeaseHolder } from './company.ts';
import { CompanyLeases } from './company-leases.ts';

test('counts the edited keys of a lease, and those that still expire with it', async () => {
  const lease = 0x54eca2c0_00000100n;
  const stored = new Map([
    ['/unedited', { version: 1, lease }],
    ['/edited', { version: 2, lease }],
    ['/detached', { version: 2, lease: 0n }],
  ]);
  const etcd = {
    leases: async () => ({ leases: [{ ID: lease }] }),
    range: async ({ key }: { key: Buffer }) => ({
      kvs: [stored.get(key.toString())].filter((kv) => kv !== undefined),
    }),
  } as unknown as EtcdConnection;
  const keys = [...stored.keys(), '/deleted'].map((key) => ({ key, value: '' }));
  const holder = { keysOn: () => keys } as unknown as LeaseHolder;
  expect(await new CompanyLeases(etcd, [holder]).countEdited()).toEqual({ edited: 2, expiring: 1 });
});
