import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { RevokePlan, type RevokePort, SAMPLE_KEYS } from './revoke-plan.svelte.ts';

const notFound = () => new ContractCallError('NotFound', 'lease not found');

class Leases implements RevokePort {
  readonly living = new Map<string, number>();
  failure: Error | null = null;
  revoked: string[][] = [];

  async keys(id: string) {
    if (this.failure !== null) throw this.failure;
    const count = this.living.get(id);
    if (count === undefined) throw notFound();
    return {
      keys: Array.from({ length: count }, (_, i) => new TextEncoder().encode(`${id}/${i}`)),
    };
  }
  async revoke(ids: string[]) {
    if (this.failure !== null) throw this.failure;
    if (ids.some((id) => !this.living.has(id))) throw notFound();
    this.revoked.push(ids);
    return { revoked: ids.length };
  }
}

test('counts all keys that a revoke would delete, and skips expired leases', async () => {
  const leases = new Leases();
  leases.living.set('a', 3).set('b', 20);
  const plan = new RevokePlan('c', ['a', 'b', 'c'], leases);
  expect(await plan.run()).toBe(false);
  await plan.check();
  expect([plan.phase, plan.keyCount, plan.goneCount]).toEqual(['ready', 23, 1]);
  expect(plan.sample).toHaveLength(SAMPLE_KEYS);
  expect(plan.sample[0]).toMatchObject({ lease: 'a' });
  expect(await plan.run()).toBe(true);
  expect(leases.revoked).toEqual([['a', 'b']]);
});

test('the other leases are still revoked if one expires after the check', async () => {
  const leases = new Leases();
  leases.living.set('a', 1).set('b', 1);
  const plan = new RevokePlan('c', ['a', 'b'], leases);
  await plan.check();
  leases.living.delete('a');
  expect(await plan.run()).toBe(true);
  expect(leases.revoked).toEqual([['b']]);
});

test('a failed check can be retried, and a failed revoke is reported', async () => {
  const leases = new Leases();
  leases.living.set('a', 1);
  const plan = new RevokePlan('c', ['a'], leases);
  leases.failure = new Error('no leader');
  await plan.check();
  expect([plan.phase, plan.isRevoking]).toEqual(['failed', false]);
  leases.failure = null;
  await plan.check();
  leases.revoke = () => Promise.reject(new Error('no leader'));
  expect(await plan.run()).toBe(false);
  expect([plan.phase, plan.isRevoking]).toEqual(['failed', true]);
});

test('revokes nothing if every lease has expired', async () => {
  const plan = new RevokePlan('c', ['a'], new Leases());
  await plan.check();
  expect([plan.ids.length, plan.goneCount]).toEqual([0, 1]);
  expect(await plan.run()).toBe(false);
});

test('revokes nothing if a key was attached after the preview, or the keys cannot be read again', async () => {
  const leases = new Leases();
  leases.living.set('a', 0);
  const plan = new RevokePlan('c', ['a'], leases);
  await plan.check();
  leases.living.set('a', 1);
  expect(await plan.run()).toBe(false);
  expect([plan.phase, plan.hasNewKeys, plan.keyCount]).toEqual(['ready', true, 1]);
  leases.keys = () => Promise.reject(new Error('permission denied'));
  expect(await plan.run()).toBe(false);
  expect(leases.revoked).toEqual([]);
});

test('lists a key that was attached after the preview first', async () => {
  const leases = new Leases();
  leases.living.set('a', SAMPLE_KEYS);
  const plan = new RevokePlan('c', ['a'], leases);
  await plan.check();
  const previewed = plan.sample;
  leases.living.set('a', SAMPLE_KEYS + 1);
  await plan.run();
  expect(plan.sample).toHaveLength(SAMPLE_KEYS);
  expect(previewed).not.toContainEqual(plan.sample[0]);
});
