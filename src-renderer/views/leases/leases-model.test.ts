import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { LeasesModel, POLL_INTERVAL_MS, SETTLE_MS } from './leases-model.svelte.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const utf8 = (text: string) => new TextEncoder().encode(text);

function row(id: string, keyCount = 0): LeaseRow {
  return { id, ttl: 30, grantedTtl: 60, keyCount, firstKey: null, keepAlive: false };
}

function list(...rows: LeaseRow[]): LeaseChange {
  const added = rows.map(({ id }) => id).join(' ');
  return { reset: true, added, removed: [], rows, total: rows.length };
}

function following(): { fake: FakeClient; model: LeasesModel } {
  const fake = new FakeClient();
  const model = new LeasesModel(fake.client, 'c1', () => 1_000);
  model.follow();
  return { fake, model };
}

async function settle(): Promise<void> {
  for (let i = 0; i < 10; i++) await Promise.resolve();
}

test('keeps its leases when the stream fails, and reopens the stream', () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').push(list(row('a')));
  expect([model.table.total, model.readAtMs, model.problem]).toEqual([1, 1_000, null]);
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

test('reads the keys of the open lease, and again when their number changes', async () => {
  const { fake, model } = following();
  fake.lastStream('leases.follow').push(list(row('a', 1), row('b')));
  model.open('a');
  expect(model.keys.kind).toBe('loading');
  fake.lastCall('leases.keys').resolve({ ttl: 30, grantedTtl: 60, keys: [utf8('x')] });
  await settle();
  expect(model.keys).toEqual({ kind: 'ready', keys: [utf8('x')] });
  fake.lastStream('leases.follow').push(list(row('a', 1), row('b')));
  expect(fake.calls).toHaveLength(1);
  fake.lastStream('leases.follow').push(list(row('a', 2), row('b')));
  expect(fake.calls).toHaveLength(2);
  // Another lease is opened meanwhile, so the late response is discarded.
  const late = fake.lastCall('leases.keys');
  model.open('b');
  expect(late.signal?.aborted).toBe(true);
  late.resolve({ ttl: 1, grantedTtl: 1, keys: [utf8('x'), utf8('y')] });
  await settle();
  expect(model.keys.kind).toBe('loading');
  const failure = new ContractCallError('NotFound', 'gone');
  fake.lastCall('leases.keys').reject(failure);
  await settle();
  expect(model.keys).toEqual({ kind: 'failed', error: failure });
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
  vi.advanceTimersByTime(SETTLE_MS);
  expect(fake.calls.map((call) => call.input)).toEqual([{ clusterId: 'c1', ids: ['b'] }]);
  // The next poll waits for this one to succeed or fail.
  vi.advanceTimersByTime(5 * POLL_INTERVAL_MS);
  expect(fake.calls).toHaveLength(1);
  fake.lastCall('leases.look').reject(new ContractCallError('Unavailable', 'no leader'));
  await settle();
  vi.advanceTimersByTime(POLL_INTERVAL_MS);
  expect(fake.calls).toHaveLength(2);
  fake.lastCall('leases.look').resolve({ read: 1 });
  model.dispose();
  await settle();
  vi.advanceTimersByTime(5 * POLL_INTERVAL_MS);
  expect(fake.calls).toHaveLength(2);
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
