import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { LeaseChange } from '#contract/leases/leases.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { bytes, text } from '../testing/client.ts';
import { AuthRig, permission, SERVERS } from '../users/testing/auth-rig.ts';

describe.each(SERVERS)('the leases of a restricted user on %s', (name, options, command) => {
  // Older servers list all leases to any user.
  const deniesList = name === 'etcd 3.7';

  describe('beside a lease of another team', options, () => {
    const rig = new AuthRig(command);

    async function register(key: (id: string) => string, TTL = 600) {
      const { ID } = await rig.direct.leaseGrant({ TTL, ID: 0n });
      const id = ID.toString(16);
      await rig.direct.put({ key: Buffer.from(key(id)), lease: ID });
      onTestFinished(() => rig.direct.leaseRevoke(ID).then(null, () => {}) as Promise<void>);
      return id;
    }
    const revoke = (id: string) => rig.direct.leaseRevoke(BigInt(`0x${id}`));

    async function logIn() {
      const writable = ['/apps/orders/*', '/services/orders/*'].map((one) =>
        permission('both', one),
      );
      await rig.addRole('orders', ...writable, permission('read', '/shared/*'));
      await rig.addUser('orders', 'word', 'orders');
      await rig.enable();
      await rig.call('users.logIn', { name: 'orders', password: 'word' });
    }

    function listed(changes: LeaseChange[]) {
      const ids = new Set<string>();
      for (const { added, removed } of changes) {
        for (const id of added.split(' ').filter(Boolean)) ids.add(id);
        for (const id of removed) ids.delete(id);
      }
      return [...ids].sort();
    }

    it('follows the leases of the readable keys after one denial', async ({ skip }) => {
      skip(!deniesList);
      const own = await register(() => '/services/orders/a');
      const { ID: keyless } = await rig.direct.leaseGrant({ TTL: 600, ID: 0n });
      await logIn();
      const { items, ends } = rig.open('leases.follow', { acceptsReadable: true });
      await expect.poll(() => listed(items)).toEqual([own, keyless.toString(16)]);

      const lists = vi.spyOn(EtcdConnection.prototype, 'leases');
      onTestFinished(() => lists.mockRestore());
      const foreign = await register(() => '/services/search/a');
      await expect.poll(() => items.at(-1)?.scope === 'readable').toBe(true);
      const listCount = lists.mock.calls.length;
      const added = await register(() => '/shared/b');
      await revoke(own);
      const expected = [keyless.toString(16), added];
      const readable = () => listed(items).filter((id) => id !== foreign);
      await expect.poll(readable, { timeout: 60_000 }).toEqual(expected);
      expect(await rig.call('leases.ended', { id: own })).toMatchObject([{ cause: 'revoked' }]);
      expect(lists).toHaveBeenCalledTimes(listCount);
      expect(ends).toEqual([]);
      await rig.direct.leaseRevoke(keyless);
    });

    it('gives a part only to a caller that accepts one', async ({ skip }) => {
      skip(!deniesList);
      const foreign = await register(() => '/services/search/a');
      const own = await register((id) => `/apps/orders/lock/${id}`);
      await logIn();
      const part = rig.open('leases.follow', { acceptsReadable: true });
      await expect.poll(() => listed(part.items)).toEqual([own]);
      for (const stream of ['leases.follow', 'leases.count', 'leases.locks'] as const) {
        const { items, ends } = rig.open(stream, {});
        await expect.poll(() => ends).toMatchObject([{ code: 'PermissionDenied' }]);
        expect(items).toEqual([]);
      }
      await expect(rig.call('leases.choices', {})).rejects.toMatchObject({
        code: 'PermissionDenied',
      });
      expect(await rig.call('leases.choices', { acceptsReadable: true })).toMatchObject({
        leases: [{ id: own }],
      });

      const { id: granted } = await rig.call('leases.grant', { ttl: 600 });
      expect(await rig.call('leases.ended', { id: foreign })).toEqual([]);
      await expect.poll(() => listed(part.items)).toEqual([foreign, own, granted].sort());
      await revoke(granted);
    });

    it('lists the lock of the user', async () => {
      await register(() => '/services/search/a');
      const holder = await register((id) => `/apps/orders/lock/${id}`);
      await logIn();
      const { items } = rig.open('leases.locks', { acceptsReadable: true });
      const locks = () => items.at(-1)?.locks.map((lock) => [text(lock.name), lock.holder.lease]);
      await expect.poll(locks).toEqual([['/apps/orders/lock', holder]]);
    });

    it('names the cause for a watched lease while the count is denied', async () => {
      await register(() => '/services/search/a');
      const before = await register(() => '/services/orders/a');
      await logIn();
      const range = { key: bytes('/services/orders/'), rangeEnd: bytes('/services/orders0') };
      const watch = rig.open('watch.open', { ...range, observesLeases: true });
      await expect.poll(() => watch.items.length > 0).toBe(true);
      const after = await register(() => '/services/orders/b');
      for (const id of [before, after]) {
        await expect.poll(() => rig.call('leases.history', { id })).not.toBeNull();
      }
      const count = rig.open('leases.count', {});
      await expect.poll(() => count.items.length + count.ends.length > 0).toBe(true);
      for (const id of [before, after]) {
        await revoke(id);
        expect(await rig.call('leases.ended', { id })).toMatchObject([{ cause: 'revoked' }]);
      }
    });
  });
});
