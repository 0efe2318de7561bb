import { expect, test } from 'vitest';
import type { Contender, Lock } from '#contract/leases/locks.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { LeaseTable } from '../lease-table.svelte.ts';
import { LocksModel } from './locks-model.svelte.ts';

const contender = (lease: string): Contender => ({
  key: utf8Encode(`/l/${lease}`),
  createRevision: 2,
  lease,
  otherKey: null,
  isForeign: false,
  value: { kind: 'empty', label: '', text: '' },
});
const lock = (name: string, ttl: number, holder: string, waiter: string): Lock => ({
  name: utf8Encode(name),
  kind: 'lock',
  waiting: 1,
  heldMs: null,
  holder: contender(holder),
  waiters: [contender(waiter)],
  lease: { ttl, grantedTtl: 60 },
});

function modelWith(isLive: boolean) {
  const fake = new FakeClient();
  const model = new LocksModel(fake.client, 'c1', isLive, () => 0);
  model.follow();
  const send = (...locks: Lock[]) =>
    fake.lastStream('leases.locks').push({ locks, checked: 2, leases: 2, isPartial: false });
  send(lock('/a', 40, 'a1', 'b2'), lock('/b', 20, 'b2', 'c3'));
  return { model, send };
}

test('a holder is overdue after half of its TTL, but never in a snapshot', () => {
  expect(modelWith(true).model.items).toMatchObject([
    { endMs: 40_000, hasMissedRenewal: false },
    { endMs: 20_000, hasMissedRenewal: true },
  ]);
  expect(modelWith(false).model.items[1]).toMatchObject({ endMs: null, hasMissedRenewal: false });
});

test('the selection does not move to another lock when the chosen one is released', () => {
  const { model, send } = modelWith(true);
  expect([model.chosen?.id, model.roles.get('b2')?.position]).toEqual(['/a', 0]);
  send(lock('/b', 20, 'b2', 'c3'));
  expect(model.chosen).toBeNull();
});

test('a lease counts as renewed when it refills, but not because of rounding', () => {
  const table = new LeaseTable();
  const read = (ttl: number, nowMs: number) => {
    const row = { id: 'a1', ttl, grantedTtl: 60, keyCount: 0, firstKey: null, keepAlive: false };
    table.take({ reset: false, added: 'a1', removed: [], rows: [row], total: 1 }, nowMs);
    return table.items[0]?.renewal?.atMs;
  };
  expect([read(50, 0), read(50, 1_500), read(59, 10_000), read(58, 11_000)]).toEqual([
    null,
    null,
    10_000,
    10_000,
  ]);
});
