import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { StorageModel } from './storage-model.svelte.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function view(change: Partial<StorageView> = {}): StorageView {
  return {
    members: ['n1', 'n2'].map((name, i) => ({
      name,
      memberId: `id-${name}`,
      role: i === 0 ? 'leader' : 'follower',
      dbSizeBytes: 100,
      dbSizeInUseBytes: 95,
      quotaBytes: 100,
    })),
    quotaBytes: 100,
    revision: 50,
    compactRevision: null,
    keyCount: 1,
    autoCompaction: null,
    alarms: ['n1', 'n2'].map((name) => ({ memberId: `id-${name}`, name, type: 'NOSPACE' })),
    samples: [],
    unreachable: [],
    atMs: 0,
    ...change,
  };
}

function following(): { fake: FakeClient; model: StorageModel } {
  const fake = new FakeClient();
  const model = new StorageModel(fake.client, 'c1', () => 1_000);
  model.follow();
  fake.lastStream('storage.follow').push(view());
  expect(states(model)).toEqual(['next', 'later', 'later', 'later']);
  model.skipScan();
  return { fake, model };
}

async function settle(): Promise<void> {
  for (let i = 0; i < 10; i++) await Promise.resolve();
}

const states = (model: StorageModel) => model.steps?.map((step) => step.state);

test('the NOSPACE recovery steps advance with compaction, defragmentation and disarming', async () => {
  const { fake, model } = following();
  expect(states(model)).toEqual(['done', 'next', 'later', 'later']);
  const compacting = model.compact(45, true);
  expect(fake.lastCall('storage.compact').input).toEqual({
    clusterId: 'c1',
    revision: 45,
    physical: true,
  });
  expect(states(model)).toEqual(['done', 'next', 'later', 'later']);
  fake.lastCall('storage.compact').resolve({ revision: 45 });
  await compacting;
  expect(states(model)).toEqual(['done', 'done', 'next', 'later']);

  model.prepareDefrag();
  const running = model.startDefrag();
  for (const node of ['n2', 'n1']) {
    const call = fake.lastCall('storage.defragment');
    expect(call.input).toEqual({ clusterId: 'c1', node, insist: false });
    call.resolve({ beforeBytes: 100, afterBytes: 20 });
    await settle();
  }
  await running;
  expect(states(model)).toEqual(['done', 'done', 'done', 'next']);

  const disarming = model.disarm();
  expect(model.disarming.isRunning).toBe(true);
  for (const memberId of ['id-n1', 'id-n2']) {
    const call = fake.lastCall('storage.disarm');
    expect(call.input).toEqual({ clusterId: 'c1', memberId, type: 'NOSPACE', requiresAll: true });
    call.resolve({});
    await settle();
  }
  expect(await disarming).toBe(true);
  fake.lastStream('storage.follow').push(view({ alarms: [] }));
  expect(model.steps).toBeNull();
  // The next alarm restarts the steps, because the earlier work frees no space for it.
  fake.lastStream('storage.follow').push(view());
  expect(states(model)).toEqual(['next', 'later', 'later', 'later']);
});

test('a failed compaction does not complete its step', async () => {
  const { fake, model } = following();
  const compacting = model.compact(45, false);
  fake.lastCall('storage.compact').reject(new ContractCallError('NoLeader', 'no leader'));
  await expect(compacting).rejects.toThrow('no leader');
  expect(states(model)?.[1]).toBe('next');
});

test('a failed disarm reports its error', async () => {
  const { fake, model } = following();
  const disarming = model.disarm();
  const failure = new ContractCallError('NoLeader', 'no leader');
  fake.lastCall('storage.disarm').reject(failure);
  expect(await disarming).toBe(false);
  expect([model.disarming.error, model.disarming.isRunning]).toEqual([failure, false]);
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
