import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { StorageModel } from './storage-model.svelte.ts';
import { NOSPACE, view } from './testing/states.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const alarms = [
  NOSPACE,
  { ...NOSPACE, memberId: 'id-b' },
  { ...NOSPACE, type: 'CORRUPT' as const },
];

function following(): { fake: FakeClient; model: StorageModel } {
  const fake = new FakeClient();
  const model = new StorageModel(fake.client, 'c1', () => 1_000);
  model.followStorage();
  fake.lastStream('storage.follow').push(view({ alarms }));
  return { fake, model };
}

test('disarms one type of alarm, and leaves the other active', async () => {
  const { fake, model } = following();
  fake.answer('storage.disarm', () => ({ remaining: ['CORRUPT' as const] }));
  expect(await model.disarm('NOSPACE', true)).toEqual({ remaining: ['CORRUPT'] });
  expect(fake.calls.map(({ input }) => input)).toEqual([
    { clusterId: 'c1', type: 'NOSPACE', requiresAll: true },
  ]);
});

test('a failed disarm reports its error', async () => {
  const { fake, model } = following();
  const disarming = model.disarm('NOSPACE', true);
  const failure = new ContractCallError('NoLeader', 'no leader');
  fake.lastCall('storage.disarm').reject(failure);
  expect(await disarming).toBeNull();
  const { error, isRunning } = model.disarming.NOSPACE;
  expect([error, isRunning]).toEqual([failure, false]);
});

test('keeps the last reading when the stream fails, and reopens the stream', () => {
  const { fake, model } = following();
  const failure = new ContractCallError('Unavailable', 'connection refused');
  fake.lastStream('storage.follow').end(failure);
  expect([model.problem, model.view?.revision]).toEqual([failure, 50]);
  vi.advanceTimersByTime(REOPEN_MS);
  fake.lastStream('storage.follow').push(view({ revision: 51 }));
  expect([model.problem, model.view?.revision]).toEqual([null, 51]);
  model.dispose();
  fake.lastStream('storage.follow').end(null);
  vi.advanceTimersByTime(10 * REOPEN_MS);
  expect(fake.streams).toHaveLength(2);
});

test('the revision timeline ends with the newest reading', async () => {
  const { fake, model } = following();
  const reading = model.readTimeline();
  fake.lastCall('storage.timeline').resolve([{ atMs: 500, revision: 22 }]);
  await reading;
  expect(model.timeline).toEqual([
    { atMs: 500, revision: 22 },
    { atMs: 1_000, revision: 50 },
  ]);
});
