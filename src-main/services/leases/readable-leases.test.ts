// @module-tag integration
import { expect, it } from 'vitest';
import { firstIndex } from '#base/first-index.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { spanOf } from '#common/users/spans.ts';
import { type RangeRequest, RangeRequest_SortTarget } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { remoteError } from '../testing/remote-error.ts';
import type { ClusterAccess } from '../users/access.ts';
import { LeaseObserver } from './lease-observer.ts';
import { MAX_RANGE_KEYS, ReadableLeases } from './readable-leases.ts';

/** Like etcd 3.7, the server reports a key's lease only if it loads the value. */
function open(count: number, prefixes = ['/a/']) {
  const rows = Array.from({ length: count }, (_, i) => ({
    key: Buffer.from(`/a/${String(i).padStart(6, '0')}`),
    value: Buffer.alloc(0),
    modRevision: 2,
    lease: i === 0 || i === count - 1 ? BigInt(i + 1) : 0n,
  }));
  const server = { revision: 2, loaded: 0, denied: 0, ended: new Set<bigint>(), rows };
  const indexOf = (key: Buffer = Buffer.alloc(0)) =>
    firstIndex(0, count, (i) => (rows[i]?.key.compare(key) ?? 0) >= 0);
  const etcd = {
    mayBe: async () => true,
    read: async () => ({}),
    leaseTimeToLive: async (id: bigint) =>
      server.ended.has(id) ? { TTL: -1, grantedTTL: 0 } : { TTL: 600, grantedTTL: 600, keys: [] },
    range: async ({ key, rangeEnd, limit, sortTarget }: Partial<RangeRequest>) => {
      if (!String(key).startsWith('/a/')) {
        server.denied += 1;
        throw remoteError('PermissionDenied');
      }
      const all = rows.slice(indexOf(key), indexOf(rangeEnd));
      const loads = sortTarget === RangeRequest_SortTarget.VALUE;
      const kvs = all
        .slice(0, limit || undefined)
        .map((row) => (loads ? row : { ...row, lease: 0n }));
      if (loads) server.loaded += kvs.length;
      const header = { revision: server.revision, clusterId: 1n };
      return { header, kvs, count: all.length, more: kvs.length < all.length };
    },
  } as unknown as EtcdConnection;
  const readSpans = prefixes.map((one) => spanOf({ key: Buffer.from(one), isPrefix: true }));
  const current = async () => ({ kind: 'restricted', keys: { readSpans } });
  const access = { name: 'orders', generation: 0, current };
  const clock = new FakeClock();
  const leases = new ReadableLeases(
    etcd,
    clock,
    new LeaseObserver(clock),
    access as unknown as ClusterAccess,
  );
  const listLater = () => {
    clock.advance(60_000);
    return leases.list();
  };
  return { server, access, leases, listLater };
}

it('loads only the values of keys that were written since the last list', async () => {
  const { server, listLater } = open(1_000);
  expect(await listLater()).toMatchObject({ ids: [1n, 1_000n], scope: 'readable' });
  Object.assign(server, { revision: 3, loaded: 0 });
  Object.assign(server.rows[500] ?? {}, { modRevision: 3, lease: 7n });
  expect((await listLater()).ids).toEqual([1n, 1_000n, 7n]);
  expect(server.loaded).toBe(1);
});

it('keeps a lease that has lost its keys until it has ended', async () => {
  const { server, listLater } = open(2);
  await listLater();
  server.revision = 3;
  Object.assign(server.rows[0] ?? {}, { modRevision: 3, lease: 0n });
  expect((await listLater()).ids).toEqual([1n, 2n]);
  server.ended.add(1n);
  expect((await listLater()).ids).toEqual([2n]);
});

it.each([
  [MAX_RANGE_KEYS - 1, 'readable'],
  [MAX_RANGE_KEYS + 1, 'someReadable'],
])('marks the list for a range of %i keys as %s', async (count, scope) => {
  expect(await open(count).listLater()).toMatchObject({ scope });
});

it('repeats a denied range only after the permissions have changed', async () => {
  const { server, access, listLater } = open(1, ['/a/', '/b/']);
  await listLater();
  expect(await listLater()).toMatchObject({ ids: [1n], scope: 'someReadable' });
  expect(server.denied).toBe(1);
  access.generation += 1;
  await listLater();
  expect(server.denied).toBe(2);
});

it('forgets the leases of the previous user', async () => {
  const { access, leases, listLater } = open(1);
  leases.include(9n);
  expect((await listLater()).ids).toEqual([9n, 1n]);
  access.name = 'search';
  access.generation += 1;
  expect((await listLater()).ids).toEqual([1n]);
});
