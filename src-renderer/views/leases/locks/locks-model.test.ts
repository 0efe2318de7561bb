import { expect, test } from 'vitest';
import type { Contender, Lock } from '#contract/leases/locks.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { LeaseClock } from '../lease-clock.svelte.ts';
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
  leaseState: ttl < 30 ? 'stopped' : 'renewing',
});

function modelWith(isLive: boolean) {
  const fake = new FakeClient();
  const clock = Object.assign(new LeaseClock(), { isFrozen: !isLive });
  const model = new LocksModel(fake.client, 'c1', clock, () => 0);
  model.followLocks();
  const send = (...locks: Lock[]) =>
    fake.lastStream('leases.locks').push({ locks, checked: 2, leases: 2, isPartial: false });
  send(lock('/a', 40, 'a1', 'b2'), lock('/b', 20, 'b2', 'c3'));
  return { model, send };
}

test('a holder has the state and the time left of its lease, but not in a snapshot', () => {
  const seen = ({ model }: { model: LocksModel }) =>
    model.items.flatMap((item) => [model.stateOf(item), model.leftMs(item)]);
  expect(seen(modelWith(true))).toEqual(['renewing', 40_000, 'stopped', 20_000]);
  expect(seen(modelWith(false))).toEqual(['frozen', null, 'frozen', null]);
});

test('the search takes words from the name and from any contender', () => {
  const { model } = modelWith(true);
  model.query = 'B2 /b';
  expect(model.visible.map(({ id }) => id)).toEqual(['/b']);
});

test('the selection does not move to another lock when the chosen one is released', () => {
  const { model, send } = modelWith(true);
  expect([model.chosen?.id, model.roles.get('b2')?.position]).toEqual(['/a', 0]);
  send(lock('/b', 20, 'b2', 'c3'));
  expect(model.chosen).toBeNull();
});
