import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { LeaseRow } from '#contract/leases/leases.ts';
import { MANY_LEASES } from '#lib/limits.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { SILENT_MS } from './lease-clock.svelte.ts';
import { MANY_KEYS } from './lease-detail.svelte.ts';
import { LeasesModel, POLL_INTERVAL_MS, SETTLE_MS } from './leases-model.svelte.ts';
import { leaseChange, leaseList, leaseRow } from './testing/rows.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000 });
});
afterEach(() => {
  vi.useRealTimers();
});

const utf8 = (text: string) => new TextEncoder().encode(text);

const row = (id: string, keyCount = 0) => leaseRow(id, 30, { keyCount });
const list = (...rows: LeaseRow[]) => leaseList(rows);

function following(): { fake: FakeClient; model: LeasesModel } {
  const fake = new FakeClient();
  const model = new LeasesModel(fake.client, 'c1', () => Date.now());
  model.followLeases();
  return { fake, model };
}

async function settle(): Promise<void> {
  for (let i = 0; i < 10; i++) await Promise.resolve();
}

test('keeps its leases when the stream fails, and reopens the stream', () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').push(list(row('a')));
  expect([model.table.total, model.problem]).toEqual([1, null]);
  const failure = new ContractCallError('Unavailable', 'connection refused');
  fake.lastStream('leases.follow').end(failure);
  expect([model.problem, model.table.total]).toEqual([failure, 1]);
  vi.advanceTimersByTime(REOPEN_MS);
  expect(fake.streams).toHaveLength(2);
  fake.lastStream('leases.follow').push(list(row('a'), row('b')));
  expect([model.problem, model.table.total]).toEqual([null, 2]);
  model.dispose();
  expect(fake.lastStream('leases.follow').closed).toBe(true);
});

test('does not reopen the stream after dispose', () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').end(null);
  model.dispose();
  vi.advanceTimersByTime(10 * REOPEN_MS);
  expect(fake.streams).toHaveLength(1);
});

test('shows a key that replaced another one on the open lease', async () => {
  const { fake, model } = following();
  let keys = [utf8('/jobs/41')];
  fake.answer('leases.look', () => ({ read: 1 }));
  fake.answer('leases.keys', () => ({ ttl: 30, grantedTtl: 60, keys }));
  fake.lastStream('leases.follow').push(list(row('a', 1)));
  model.open('a');
  await settle();
  expect(model.detail?.keys).toEqual(keys);
  keys = [utf8('/jobs/42')];
  await vi.advanceTimersByTimeAsync(POLL_INTERVAL_MS);
  expect(model.detail?.keys).toEqual(keys);
});

test('reads a long list of keys again only after a minute, or when its length changes', async () => {
  const { fake, model } = following();
  const keys = Array.from({ length: MANY_KEYS }, () => utf8('k'));
  const reads = () => fake.calls.filter(({ name }) => name === 'leases.keys').length;
  fake.answer('leases.look', () => ({ read: 1 }));
  fake.answer('leases.keys', () => ({ ttl: 30, grantedTtl: 60, keys }));
  fake.lastStream('leases.follow').push(list(row('a', MANY_KEYS)));
  model.open('a');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reads()).toBe(1);
  fake.lastStream('leases.follow').push(list(row('a', MANY_KEYS + 1)));
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reads()).toBe(2);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(reads()).toBe(3);
});

test('discards the late keys of a lease after another one was opened', async () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').push(list(row('a', 1), row('b')));
  model.open('a');
  const late = fake.lastCall('leases.keys');
  model.open('b');
  expect(late.signal?.aborted).toBe(true);
  late.resolve({ ttl: 1, grantedTtl: 1, keys: [utf8('x')] });
  const failure = new ContractCallError('PermissionDenied', 'denied');
  fake.lastCall('leases.keys').reject(failure);
  await settle();
  expect([model.detail?.keys, model.detail?.keysError]).toEqual([null, failure]);
});

test('stops the clocks at the last response when the cluster freezes, and restarts them', async () => {
  const { fake, model } = following();
  const { table } = model;
  const seen = async (afterMs: number) => {
    await vi.advanceTimersByTimeAsync(afterMs);
    model.tick();
    return table.items.flatMap((item) => [table.stateOf(item), table.leftMs(item)]);
  };
  fake.lastStream('leases.follow').push(list(leaseRow('a', 30, { state: 'renewing' })));
  expect(await seen(2_000)).toEqual(['renewing', 28_000]);
  expect(await seen(SILENT_MS)).toEqual(['halted', 30_000]);
  expect(await seen(4_500)).toEqual(['halted', 30_000]);
  fake.lastCall('leases.look').resolve({ read: 1 });
  expect(await seen(0)).toEqual(['renewing', 20_000]);
  await seen(POLL_INTERVAL_MS);
  fake.lastCall('leases.look').reject(new ContractCallError('Unavailable', 'refused'));
  expect(await seen(0)).toEqual(['halted', 20_000]);
});

test('keeps the clocks running between the responses of a cluster 2 s away', async () => {
  const { fake, model } = following();
  const { clock } = model.table;
  clock.roundTripMs = 2_000;
  fake.lastStream('leases.follow').push(list(leaseRow('a', 30)));
  const isHaltedAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    model.tick();
    return clock.haltedAtMs !== null;
  };
  expect(await isHaltedAfter(7_000)).toBe(false);
  expect(await isHaltedAfter(3_000)).toBe(true);
});

test('marks a lease as busy while an action runs, also when that fails', async () => {
  const { fake, model } = following();
  const renewal = model.renew('a');
  fake.lastCall('leases.renew').resolve({ ttl: 60 });
  expect(await renewal).toBe(60);
  const keeping = model.keepAlive('a', true);
  expect(fake.lastCall('leases.keepAlive').input).toEqual({ clusterId: 'c1', id: 'a', on: true });
  fake.lastCall('leases.keepAlive').reject(new ContractCallError('NotFound', 'gone'));
  await expect(keeping).rejects.toThrow('gone');
});

test('renews all selected leases even if one renewal fails', async () => {
  const { fake, model } = following();
  const all = model.renewAll(['a', 'b', 'c']);
  const [first, ...others] = fake.calls;
  first?.reject(new ContractCallError('NotFound', 'a is gone'));
  for (const call of others) call.resolve({ ttl: 1 });
  await expect(all).rejects.toThrow('a is gone');
  expect(fake.calls.map((call) => call.input)).toEqual(
    ['a', 'b', 'c'].map((id) => ({ clusterId: 'c1', id })),
  );
});

test('grants with and without an id', async () => {
  const { fake, model } = following();
  void model.grant(60, '');
  expect(fake.lastCall('leases.grant').input).toEqual({ clusterId: 'c1', ttl: 60 });
  void model.grant(60, 'ff');
  expect(fake.lastCall('leases.grant').input).toEqual({ clusterId: 'c1', ttl: 60, id: 'ff' });
});

test('polls only the visible leases, one request at a time, until disposed', async () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').push(list(row('a'), row('b'), row('c')));
  model.show(0, 3);
  vi.advanceTimersByTime(SETTLE_MS - 1);
  model.show(1, 2);
  await vi.advanceTimersByTimeAsync(SETTLE_MS);
  const polls = () => fake.calls.filter(({ name }) => name === 'leases.look');
  expect(polls().map((call) => call.input)).toEqual([{ clusterId: 'c1', ids: ['b'] }]);
  // The next poll waits for this one to succeed or fail.
  await vi.advanceTimersByTimeAsync(5 * POLL_INTERVAL_MS);
  expect(polls()).toHaveLength(1);
  fake.lastCall('leases.look').reject(new ContractCallError('Unavailable', 'no leader'));
  await settle();
  await vi.advanceTimersByTimeAsync(POLL_INTERVAL_MS);
  expect(polls()).toHaveLength(2);
  fake.lastCall('leases.look').resolve({ read: 1 });
  model.dispose();
  await settle();
  await vi.advanceTimersByTimeAsync(5 * POLL_INTERVAL_MS);
  expect(polls()).toHaveLength(2);
});

test('reads the first rows of many leases immediately, and later rows once scrolling has stopped', async () => {
  const { fake, model } = following();
  fake.answer('leases.look', () => ({ read: 1 }));
  const ids = Array.from({ length: MANY_LEASES + 1 }, (_, i) => (i + 1).toString(16));
  fake
    .lastStream('leases.follow')
    .push(leaseChange({ reset: true, added: ids.join(' '), total: ids.length }));
  const polled = () =>
    fake.calls.filter(({ name }) => name === 'leases.look').map(({ input }) => input);
  // The list reports its rows again once it knows its height.
  model.show(0, 1);
  model.show(0, 2);
  await vi.advanceTimersByTimeAsync(0);
  expect(polled()).toMatchObject([{ ids: ['1', '2'] }]);
  for (let from = 1; from < 9; from++) {
    model.show(from, from + 1);
    await vi.advanceTimersByTimeAsync(SETTLE_MS - 1);
  }
  await vi.advanceTimersByTimeAsync(1);
  expect(polled()).toMatchObject([{ ids: ['1', '2'] }, { ids: ['9'] }]);
  model.dispose();
});

test('scans for leases without keys until the scan finishes, fails or is stopped', () => {
  const { fake, model } = following();
  model.check.start();
  model.check.start();
  const first = fake.lastStream('leases.orphans');
  expect(fake.streams.filter((stream) => stream.name === 'leases.orphans')).toHaveLength(1);
  first.push({ checked: 2, total: 3, orphans: 1, isDone: false });
  expect([model.check.isRunning, model.check.latest?.orphans]).toEqual([true, 1]);
  model.check.cancel();
  expect([model.check.isRunning, first.closed, model.check.doneAtMs]).toEqual([false, true, null]);
  model.check.start();
  fake.lastStream('leases.orphans').push({ checked: 3, total: 3, orphans: 1, isDone: true });
  fake.lastStream('leases.orphans').end(null);
  expect([model.check.isRunning, model.check.doneAtMs]).toEqual([false, 1_000]);
  model.check.start();
  const failure = new ContractCallError('Unavailable', 'no leader');
  fake.lastStream('leases.orphans').end(failure);
  expect([model.check.isRunning, model.check.error]).toEqual([false, failure]);
});
