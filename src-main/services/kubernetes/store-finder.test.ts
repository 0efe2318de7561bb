import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { type RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { ClusterAccess } from '../users/access.ts';
import { below, readableRanges } from './readable-ranges.ts';
import { StoreFinder, type StoreSource } from './store-finder.ts';

it.each([
  [100, 5],
  [500_000, 1],
])('searches %i changing keys %i times in the first minute', async (count, searches) => {
  const clock = new FakeClock();
  const observe = vi.fn();
  const range = async () => RangeResponse.create({ count });
  const source = { etcd: { range }, monitor: { observe } };
  const find = vi.spyOn(new StoreFinder(source as unknown as StoreSource, clock), 'find');
  for (let second = 0; second < 60; second++) {
    observe.mock.lastCall?.[0]({ cluster: { upCount: 1 }, revision: 2 + second, nodes: [] });
    await setImmediate();
    clock.advance(1_000);
  }
  expect(find).toHaveBeenCalledTimes(searches);
});

/** Returns a finder for a store with 200,000 keys in its last folder, in which every count takes 100 ms. */
function inLargeStore() {
  const clock = new FakeClock();
  const observe = vi.fn();
  const folders = ['/audit/a/', '/cache/a/', '/jobs/a/', '/locks/a/', '/runs/a/'];
  const counts: { atMs: number; count: number }[] = [];
  const range = async ({ key, rangeEnd = Buffer.of() }: RangeRequest) => {
    const inside = folders.filter((one) => one >= String(key) && one < String(rangeEnd));
    const count = inside.includes('/runs/a/') ? 200_000 : 100 * inside.length;
    counts.push({ atMs: clock.nowMs(), count });
    clock.advance(100);
    const kvs = inside.slice(0, 1).map((one) => KeyValue.create({ key: Buffer.from(`${one}1`) }));
    return RangeResponse.create({ count, kvs, more: count > 0 });
  };
  const source = { etcd: { range }, monitor: { observe } };
  const finder = new StoreFinder(source as unknown as StoreSource, clock);
  return { clock, observe, counts, finder };
}

it.each([
  ['twice if the database looks small', 1e6, [500, 500]],
  ['once in a large database', 1e9, [500]],
])(
  'counts a large folder only %s, and then lets writes catch up',
  async (_name, dbSizeInUseBytes, pauses) => {
    const { clock, observe, counts } = inLargeStore();
    observe.mock.lastCall?.[0]({
      cluster: { upCount: 1 },
      revision: 2,
      nodes: [{ dbSizeInUseBytes }],
    });
    for (let i = 0; i < 100; i++) {
      await setImmediate();
      clock.advance(50);
    }
    const pausesMs = counts.flatMap(({ atMs, count }, i) =>
      count === 200_000 ? (counts[i + 1]?.atMs ?? 0) - atMs - 100 : [],
    );
    expect(pausesMs).toEqual(pauses);
  },
);

it('does not pause while a caller waits for the search', async () => {
  expect(await inLargeStore().finder.find()).toBeNull();
});

it('fails, and searches again without a write, if the role cannot be read after a denial', async () => {
  const clock = new FakeClock();
  const observe = vi.fn();
  const timeout = new CodedError('Unavailable', 'request timed out');
  const etcd = {
    range: vi.fn().mockRejectedValue(new CodedError('PermissionDenied', 'permission denied')),
    read: vi.fn().mockRejectedValue(timeout),
  } as unknown as EtcdConnection;
  const access = new ClusterAccess({ etcd, clock, name: () => 'team' });
  const source = { etcd, access, monitor: { observe } };
  const finder = new StoreFinder(source as unknown as StoreSource, clock);
  await expect(finder.find()).rejects.toBe(timeout);
  const { signal } = new AbortController();
  await expect(readableRanges(etcd, access, below('/registry/'), signal)).rejects.toBe(timeout);

  const find = vi.spyOn(finder, 'find');
  for (let poll = 0; poll < 2; poll++) {
    observe.mock.lastCall?.[0]({ cluster: { upCount: 1 }, revision: 2, nodes: [] });
    await setImmediate();
    clock.advance(2_000);
  }
  expect(find).toHaveBeenCalledTimes(2);
});
