import { expect, it, onTestFinished, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { WorkspaceStore } from './workspace.svelte.ts';

function setup(earlier: Record<string, string> = {}) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  const local = new Map(Object.entries(earlier));
  const browser = {
    getItem: (name: string) => local.get(name) ?? null,
    setItem: (name: string, value: string) => void local.set(name, value),
    removeItem: (name: string) => void local.delete(name),
  };
  const onError = vi.fn();
  const workspace = new WorkspaceStore(fake.client, browser, onError);
  const send = (...entries: object[]) => fake.lastStream('workspace.follow').push(entries);
  send();
  return { fake, local, onError, send, workspace, dev: workspace.of(summary({ id: 'dev' })) };
}

const stars = (value: string) => ({
  clusterId: 'dev',
  storageId: 'dev',
  name: 'stars',
  base: null,
  value,
});

it('migrates an entry from the browser, and deletes it there only after it is saved', async () => {
  const { fake, local, dev } = setup({ stars: 'old' });
  expect(dev.getItem('stars')).toBe('old');
  expect(fake.lastCall('workspace.set').input).toEqual(stars('old'));
  expect(local.size).toBe(1);
  fake.lastCall('workspace.set').resolve({});
  await vi.runAllTimersAsync();
  expect([local.size, dev.getItem('stars')]).toEqual([0, 'old']);
});

it('shows the changes of another window, unless its own change is still being saved', () => {
  const { send, dev } = setup();
  send(stars('theirs'));
  expect(dev.getItem('stars')).toBe('theirs');
  dev.setItem('stars', 'mine');
  send(stars('theirs'));
  expect(dev.getItem('stars')).toBe('mine');
});

it('saves a change again after a lost connection', async () => {
  const { fake, send, dev, onError } = setup();
  const lost = new ContractCallError('Unavailable', 'lost');
  dev.setItem('stars', 'mine');
  fake.lastCall('workspace.set').reject(lost);
  fake.lastStream('workspace.follow').end(lost);
  await vi.advanceTimersByTimeAsync(REOPEN_MS);
  send();
  expect(fake.calls.map(({ input }) => input)).toEqual([stars('mine'), stars('mine')]);
  expect(onError).not.toHaveBeenCalled();
});

it('reports a full disk once, and keeps the change in memory', async () => {
  const { fake, dev, onError } = setup();
  fake.answer('workspace.set', () => Promise.reject(new ContractCallError('DataDir', 'full')));
  for (const value of ['a', 'b']) dev.setItem('stars', value);
  await vi.runAllTimersAsync();
  expect([onError.mock.calls.length, dev.getItem('stars')]).toEqual([1, 'b']);
});

it('keeps the entries of a test cluster out of the data folder', () => {
  const { fake, local, workspace } = setup();
  workspace.of(summary({ kind: 'test' })).setItem('stars', 'x');
  expect([fake.calls.length, local.size]).toEqual([0, 1]);
});

it("does not show a removed cluster's unconfirmed change in a new cluster of the same name", () => {
  const { dev, workspace } = setup();
  dev.setItem('stars', 'old');
  expect(workspace.of(summary({ id: 'dev', storageId: 'dev@02' })).getItem('stars')).toBeNull();
});
